%% Makes the same calls as `rabbitmqctl stop_app` and `start_app`, without the start of another Erlang VM.
-module(join_steps).
-export([stop/0, start/0]).

stop() -> ok = rabbit:stop().

start() -> ok = rabbit:start().
