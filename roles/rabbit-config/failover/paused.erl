%% With Mnesia, pause_minority stops both ends of a single cut link until the link returns. Of three brokers, only one is
%% left then, and no quorum queue has a majority. This job starts the end with the first name again.
-module(paused).
-export([step/1]).

step(_) ->
    case is_pid(whereis(rabbit_outside_app_process)) andalso cluster:partition_handling() =:= pause_minority
        andalso rabbit_boot_state:get() of
        stopping -> end_deadlock();
        stopped -> is_needed() andalso resume(whereis(rabbit_outside_app_process));
        _ -> false
    end.

%% A peer may add a mirror while this broker stops. The mirror, which has no messages yet, then waits for its supervisor,
%% and the supervisor waits for the mirror. That blocks the stop, and the queue on all brokers, for minutes.
end_deadlock() ->
    [{watchdog_log:add("ending an empty mirror that blocks the pause of this broker", []), exit(Pid, kill)}
     || Pid <- processes(), is_in(Pid, rabbit_vhost_msg_store, vhost_store_pid), is_in(Pid, rabbit_mirror_queue_slave, handle_go)].

%% Whether this broker completes a majority, and a running peer confirms that all the others have stopped.
is_needed() ->
    Members = rabbit_mnesia:cluster_nodes(all),
    Running = [Node || Node <- Members, lists:member(Node, nodes()), rpc:call(Node, rabbit, is_running, [], 2000) =:= true],
    Running =/= [] andalso length(Running) =:= length(Members) div 2 andalso lists:all(fun(Other) ->
        node() < Other andalso not lists:member(Other, nodes())
            andalso rpc:call(hd(Running), rpc, call, [Other, mnesia, system_info, [is_running], 1000], 2000) =:= no
    end, Members -- [node() | Running]).

%% RabbitMQ's process must not start the broker too. When it ends, the job `rejoin` continues as after any pause.
resume(Pause) ->
    erlang:suspend_process(Pause),
    case is_in(Pause, rabbit_node_monitor, wait_for_cluster_recovery) of
        false -> erlang:resume_process(Pause);
        true ->
            watchdog_log:add("both ends of a cut link have paused, and this broker starts again", []),
            rpc:call(node(), rabbit, start, [], 3600000),
            exit(Pause, kill)
    end.

is_in(Pid, Module, Function) ->
    [] =/= [Call || {_, Stack} <- [process_info(Pid, current_stacktrace)], {M, F, _, _} = Call <- Stack,
                    M =:= Module, F =:= Function].
