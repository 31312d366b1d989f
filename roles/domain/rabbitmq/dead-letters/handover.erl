%% Moves the leaders of queues that get dead letters off this node, without losing one.
-module(handover).
-export([move_all/1]).

move_all(#{<<"routes">> := Routes, <<"moves">> := Moves}) ->
    [move(Vhost, Name, Id, [Process || Source <- lists:usort(lists:append([lists:nth(I + 1, Routes) || I <- Own])),
                                       Source =/= Name, Process <- process_on(node(), Vhost, Source)])
     || #{<<"vhost">> := Vhost, <<"name">> := Name, <<"routes">> := Own} <- Moves,
        {_, Leader} = Id <- process_on(node(), Vhost, Name), Leader =:= node()].

%% The queues that dead-letter to this one are suspended meanwhile. A timer on the node of each resumes it,
%% also if this node fails. The empty settlement changes nothing: it waits behind the dead letters that the
%% leader has got, so they are committed when it is. The member is stopped as in maintenance mode, and comes
%% back as a follower.
move(Vhost, Name, Id, Sources) ->
    Timers = [{P, rpc:call(node_of(P), timer, apply_after, [60000, sys, resume, [P]], 5000)} || P <- Sources],
    try
        lists:foreach(fun suspend/1, Sources),
        ra:pipeline_command(Id, rabbit_fifo:make_settle({prelude:actor(), self()}, []), make_ref(), low),
        receive
            {'$gen_cast', {queue_event, _, _}} -> ok;
            {ra_event, _, _} -> ok
        after 15000 -> error(no_commit)
        end,
        member(stop_server, Id),
        await_leader(lists:usort([node() | lists:map(fun node_of/1, Sources)]), Vhost, Name, Id, 1500)
    catch error:Why -> error({Why, Vhost, Name})
    after
        [begin catch sys:resume(P, 5000), rpc:call(node_of(P), timer, cancel, [Timer], 5000) end
         || {P, {ok, Timer}} <- Timers],
        whereis(element(1, Id)) =:= undefined andalso member(restart_server, Id)
    end.

%% Until the tables of these nodes no longer name the old leader.
await_leader(Nodes, Vhost, Name, Old, Tries) ->
    case [Node || Node <- Nodes, process_on(Node, Vhost, Name) =:= [Old]] of
        [] -> ok;
        _ when Tries > 0 -> timer:sleep(20), await_leader(Nodes, Vhost, Name, Old, Tries - 1);
        _ -> error(no_new_leader)
    end.

suspend(Process) ->
    try sys:suspend(Process, 15000)
    catch exit:{timeout, _} -> error({queue_is_busy, Process}); exit:_ -> not_running
    end.

member(Function, Id) ->
    case erlang:function_exported(rabbit_quorum_queue, Function, 1) of
        true -> rabbit_quorum_queue:Function(Id);
        false -> ra:Function(Id)
    end.

process_on(Node, Vhost, Name) ->
    [Process || {ok, Queue} <- [rpc:call(Node, rabbit_amqqueue, lookup, [rabbit_misc:r(Vhost, queue, Name)], 5000)],
                Process <- [amqqueue:get_pid(Queue)], is_pid(Process) orelse is_tuple(Process)].

node_of({_, Node}) -> Node;
node_of(Pid) -> node(Pid).
