%% Whether clients may declare a quorum queue as a classic one.
-module(relaxed).
-export([is_on/0, turn_on/0]).

is_on() -> application:get_env(rabbit, quorum_relaxed_checks_on_redeclaration, false).

turn_on() -> application:set_env(rabbit, quorum_relaxed_checks_on_redeclaration, true).
