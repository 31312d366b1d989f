%% A broker that was frozen reconnects before it notices that it was alone, so pause_minority does not pause
%% it, and its mirrored queues confirm messages that its next restart discards. This job does what that
%% setting does in any other partition.
-module(rejoin_loop).
-export([step/1, has_majority/3, is_sync_stuck/1]).

%% A change of the connections begins the next round at once.
step(_) ->
    put(is_subscribed, true) =:= true orelse net_kernel:monitor_nodes(true),
    cluster:partition_handling() =:= pause_minority andalso look().

%% It also closes the broker to clients when RabbitMQ pauses the node. In a partial partition, that node would
%% confirm until it has stopped. The ports are opened afterwards, in case the node had already started again
%% when they were closed.
look() ->
    case whereis(rabbit_outside_app_process) of
        undefined ->
            rabbit:is_running() andalso mnesia:system_info(is_running) =:= yes andalso is_left_out() andalso rabbit:is_running()
                andalso spawn(fun() -> rabbit_node_monitor:run_outside_applications(fun rejoin/0, false) end);
        Pause ->
            Ref = monitor(process, Pause),
            clients:close(),
            watchdog_log:add("closing this broker to clients while RabbitMQ pauses it", []),
            await_pause(Ref),
            rabbit:is_running() andalso resume(),
            {rabbit_boot_state:get(), element(1, init:get_status())} =:= {stopped, started} andalso start_again()
    end.

%% The boot after a pause waits until Erlang's `global` has synchronized with all peers. If a first attempt to
%% reconnect has timed out, that may never happen. Mnesia is connected by then, so only a new VM is safe.
await_pause(Ref) ->
    receive {'DOWN', Ref, _, _, _} -> ok
    after 5000 ->
        _ = (catch rabbit_boot_state:get() =:= booting andalso is_sync_stuck(20000) andalso halt_for_restart()),
        await_pause(Ref)
    end.

is_sync_stuck(Timeout) ->
    {Sync, Ref} = spawn_monitor(fun() -> global:sync() end),
    receive {'DOWN', Ref, _, _, _} -> false
    after Timeout -> demonitor(Ref, [flush]), exit(Sync, kill), true
    end.

%% The start has ended maintenance mode without systemd, so the drop-in file of drain.ts had no effect.
resume() ->
    case filelib:is_regular("/etc/systemd/system/rabbitmq-server.service.d/ts-play-drained.conf") of
        true -> watchdog_log:add("draining this broker again after its pause", []), rabbit_maintenance:drain();
        false -> rabbit_maintenance:resume_all_client_listeners()
    end.

%% Only if a majority runs without this node, so that never all nodes restart. It asks only nodes that are
%% connected but have left this node's Mnesia: none in a healthy cluster. Nodes that still
%% boot don't count: two of them may have met each other before they meet this one.
is_left_out() ->
    Members = mnesia:system_info(db_nodes),
    Running = mnesia:system_info(running_db_nodes),
    Apart = [Node || Node <- Members -- Running, lists:member(Node, nodes())],
    Booted = [Node || Node <- Apart, rpc:call(Node, rabbit, is_running, [], 2000) =:= true],
    {Views, _} = rpc:multicall(Booted, mnesia, system_info, [running_db_nodes], 2000),
    [] =/= [View || View <- Views, is_list(View), has_majority(View, Running, Members)].

%% Whether the nodes that another node sees are a majority apart from those that this one sees. A node that
%% thaws drops its peers one by one, so for a moment it still counts a peer that is on this node's side.
has_majority(View, Running, Members) ->
    not lists:member(node(), View) andalso 2 * length(View -- Running) > length(Members).

%% A stop alone would close the broker to clients only after the plugins have stopped.
rejoin() ->
    clients:close(),
    watchdog_log:add("the majority has continued without this node, which restarts to join it again", []),
    rabbit:stop(),
    rabbit:start().

%% After a pause, RabbitMQ tries once to start. If that fails, the application may never start again in this VM.
start_again() ->
    halt_for_restart() orelse rabbit:start().

%% An orderly stop of such a VM hangs, so it is halted, after a second for the log. Returns false if systemd
%% would not start it again.
halt_for_restart() ->
    watchdog_log:add("the broker did not start after its pause, and starts again", []),
    Unit = string:lexemes(os:cmd("systemctl show -p Restart,ActiveState rabbitmq-server"), "\n"),
    Restarts = lists:member("Restart=on-failure", Unit) orelse lists:member("Restart=always", Unit),
    Restarts andalso lists:member("ActiveState=active", Unit) andalso begin timer:sleep(1000), halt(1) end.
