%% Makes the same call as `rabbitmq-upgrade drain`, without the start of another Erlang VM.
-module(maintenance).
-export([drain/0]).

drain() -> ok = rabbit_maintenance:drain().
