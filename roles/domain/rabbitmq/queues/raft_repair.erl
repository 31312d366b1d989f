%% Gives Raft groups a running member wherever they should have one.
-module(raft_repair).
-export([repair/1, resize_coordinator/0]).

%% Takes a list of `MemberFault` of raft.ts.
repair(Repairs) ->
    [restore(Group, binary_to_atom(Node, utf8))
     || #{<<"fault">> := <<"stopped">>, <<"group">> := Group, <<"node">> := Node} <- Repairs],
    case [Repair || #{<<"group">> := #{<<"type">> := <<"coordinator">>}} = Repair <- Repairs] of
        [] -> ok;
        _ -> resize(150) orelse error(stream_coordinator_did_not_update_its_members)
    end.

%% After a node was forgotten. A failure is left to the next repair, and does not fail the removal.
resize_coordinator() ->
    catch resize(30).

%% A member without data can't restart. It is removed and added again, because it has forgotten its votes.
restore(#{<<"type">> := <<"khepri">>}, Node) ->
    restart(coordination, {rabbitmq_metadata, Node}) orelse error({khepri_does_not_start, Node});
restore(#{<<"type">> := <<"coordinator">>}, Node) ->
    Member = {rabbit_stream_coordinator, Node},
    restart(coordination, Member) orelse begin
        [#{online := Online}] = coordinator(),
        case ra:remove_member([{rabbit_stream_coordinator, Other} || Other <- Online], Member, 30000) of
            {ok, _, _} -> ok;
            {error, not_member} -> ok
        end
    end;
restore(#{<<"type">> := <<"quorum">>, <<"vhost">> := Vhost, <<"name">> := Name}, Node) ->
    [restart(quorum_queues, {Process, Node}) orelse (ok = rabbit_quorum_queue:delete_member(Vhost, Name, Node))
     || {ok, Queue} <- [rabbit_amqqueue:lookup(rabbit_misc:r(Vhost, queue, Name))],
        {Process, _} <- [amqqueue:get_pid(Queue)]].

%% False only if the node confirms that the member does not run. The member of a node that has become
%% unreachable may be intact, and must not be removed. RabbitMQ 3.8 has only one Ra system.
restart(System, {Process, Node} = Member) ->
    try ra:restart_server(System, Member) catch error:undef -> ra:restart_server(Member) end,
    rpc:call(Node, erlang, whereis, [Process], 5000) =/= undefined.

%% The coordinator's leader adds and removes members by itself, but only about once a minute.
resize(Tries) ->
    Outdated = [Online || #{members := Members, online := Online} <- coordinator(),
                          (cluster:up() -- Members) ++ (Members -- cluster:members()) =/= []],
    if
        Outdated =:= [] -> true;
        Tries =:= 0 -> false;
        true ->
            Tries rem 20 =:= 0 andalso delete_leftovers(),
            [ra:cast_aux_command({rabbit_stream_coordinator, Node}, maybe_resize_coordinator_cluster)
             || Node <- hd(Outdated)],
            timer:sleep(500),
            resize(Tries - 1)
    end.

%% The leader can't add a node that still has the coordinator of an earlier membership. This runs only after some attempts,
%% because the leader also starts a new member a moment before it adds that member.
delete_leftovers() ->
    case raft:opinions([{rabbit_stream_coordinator, Node} || Node <- cluster:up()]) of
        [{Least, _, Members} | Others] when -2 * Least > length(Members) ->
            [catch ra:force_delete_server(coordination, {rabbit_stream_coordinator, Node})
             || {Dissent, Node, _} <- Others, Dissent > Least, not lists:member(Node, Members)];
        _ -> []
    end.

coordinator() ->
    raft:group(coordinator, rabbit_stream_coordinator, raft:registered(cluster:up())).
