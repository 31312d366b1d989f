%% Makes the same calls as `rabbitmqctl stop_app` and `start_app`, without the start of another Erlang VM.
-module(join_steps).
-export([stop/0, start/0]).

%% A boot polls for its own end, so it notices that up to 100 ms later than systemd. If the application stops in
%% between, the boot fails and ends the VM. The process rabbit_boot exists until the boot has returned.
stop() ->
    Boot = monitor(process, rabbit_boot),
    receive {'DOWN', Boot, _, _, _} -> ok after 10000 -> ok end,
    ok = rabbit:stop().

start() -> ok = rabbit:start().
