%% When one link is cut, a mirrored queue can have two leaders. The leader on the pausing broker deletes the queue's
%% replication group, which stops the other leader too. RabbitMQ would start that leader only with its broker's next boot.
-module(stopped_leaders).
-export([step/1]).

%% Listing the queues is expensive, so it happens only for 30 rounds after a broker has stopped or started.
%% A queue must be unchanged since the last round, because its supervisor may be restarting it.
step({RunningBefore, RoundsLeft, StoppedBefore}) ->
    case lists:sort(mnesia:system_info(running_db_nodes)) of
        RunningBefore when RoundsLeft =:= 0 -> {RunningBefore, 0, []};
        RunningBefore ->
            [try restart(Queue) catch _:Reason:Stack -> watchdog_log:failed(stopped_leaders, Reason, Stack, 1) end
             || Queue <- StoppedBefore, is_stopped(Queue), rabbit_amqqueue:lookup(amqqueue:get_name(Queue)) =:= {ok, Queue}],
            {RunningBefore, RoundsLeft - 1, stopped()};
        Running -> {Running, 30, stopped()}
    end.

stopped() ->
    [Queue || Name <- rabbit_amqqueue:list_local_mirrored_classic_names(),
              {ok, Queue} <- [rabbit_amqqueue:lookup(Name)], is_stopped(Queue)].

is_stopped(Queue) ->
    not is_process_alive(amqqueue:get_pid(Queue))
        andalso rabbit_vhost_sup_sup:is_vhost_alive(amqqueue:get_vhost(Queue))
        andalso not lists:any(fun(Mirror) -> rabbit_misc:is_process_alive(Mirror) end, successors(Queue)).

%% The mirrors that may take over. A mirror that has started after the leader left the group is empty, and waits forever.
successors(Queue) ->
    case lists:keymember(amqqueue:get_pid(Queue), 2, amqqueue:get_gm_pids(Queue)) of
        true -> amqqueue:get_slave_pids(Queue);
        false -> amqqueue:get_sync_slave_pids(Queue)
    end.

%% Recovers the leader from its files, as RabbitMQ does after a crash. The last call waits, so that no second leader starts.
restart(Queue) ->
    Name = amqqueue:get_name(Queue),
    watchdog_log:add("restarting the stopped leader of the mirrored ~ts", [rabbit_misc:rs(Name)]),
    [drop(Mirror) || Mirror <- amqqueue:get_slave_pids(Queue)],
    gm:forget_group(Name),
    Leader = rabbit_amqqueue_sup_sup:start_queue_process(node(), amqqueue:reset_mirroring_and_decorators(Queue), recovery),
    gen_server2:cast(Leader, init),
    gen_server2:call(Leader, stat, infinity).

drop(Mirror) ->
    Monitor = monitor(process, Mirror),
    exit(Mirror, {shutdown, dropped}),
    receive {'DOWN', Monitor, _, _, _} -> ok after 10000 -> error(mirror_not_stopped) end.
