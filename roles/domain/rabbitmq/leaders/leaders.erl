%% Who leads the quorum queues and the mirrored queues: `Leaders` of plan.ts. And moves of these leaders.
-module(leaders).
-export([read/0, move_all/1]).

read() ->
    case cluster:state() of
        running ->
            Up = cluster:up(),
            CutOff = try rabbit_node_monitor:partitions() catch _:_ -> [] end,
            #{members => cluster:members(),
              serving => [Node || Node <- Up -- CutOff,
                                  (catch cluster:is_drained(Node)) =/= true],
              deadLetters => dead_letter_routes:read(),
              queues => [#{vhost => Vhost, name => Name, type => Type, leader => replicas:leader(Queue),
                           candidates => Candidates}
                         || Queue <- rabbit_amqqueue:list(),
                            {Type, Candidates} <- candidates(replicas:type(Queue), Queue, Up),
                            {resource, Vhost, _, Name} <- [amqqueue:get_name(Queue)]]};
        _ -> null
    end.

%% A move replaces the mirrors, so they must synchronise by themselves. With `exactly`, a broker that has
%% restarted has no mirrors at all.
candidates(quorum, Queue, _) -> [{quorum, replicas:members(Queue)}];
candidates(stream, _, _) -> [];
candidates(classic, Queue, Up) ->
    IsMovable = rabbit_policy:get(<<"ha-sync-mode">>, Queue) =:= <<"automatic">>
        andalso not amqqueue:is_auto_delete(Queue),
    case {replicas:mirrors(Queue), rabbit_policy:get(<<"ha-mode">>, Queue)} of
        {[], _} -> [];
        _ when not IsMovable -> [{mirrored, []}];
        {Mirrors, <<"nodes">>} -> [{mirrored, Mirrors}];
        _ -> [{mirrored, Up}]
    end.

%% Skips a queue whose copies are not in sync after the first minute. Ends after ten minutes, and as soon as a
%% queue does not get its mirrors back.
move_all(Moves) ->
    [Patience, End] = [in(60), in(600)],
    lists:all(fun(#{<<"vhost">> := Vhost, <<"name">> := Name, <<"type">> := Type, <<"to">> := To}) ->
        in(0) < End andalso
            (catch move(Type, rabbit_misc:r(Vhost, queue, Name), binary_to_atom(To, utf8), Patience)) =/= false
    end, Moves),
    Mirrored = [rabbit_misc:r(Vhost, queue, Name)
                || #{<<"vhost">> := Vhost, <<"name">> := Name, <<"type">> := <<"mirrored">>} <- Moves],
    Mirrored =:= [] orelse timer:sleep(1000),
    [catch trim(Id) || Id <- Mirrored].

%% With `exactly`, both the new leader and RabbitMQ's transfer start a mirror, each on a node of its choice.
%% The broker drops either of them, so both must be in sync.
trim(Id) ->
    IsInSync = fun() -> Queue = queue(Id), replicas:mirrors(Queue) -- replicas:synchronised(Queue) =:= [] end,
    length(replicas:mirrors(queue(Id))) > wanted_mirrors(Id) andalso await(IsInSync, in(10))
        andalso rabbit_mirror_queue_misc:update_mirrors(queue(Id)).

wanted_mirrors(Id) -> length(element(2, rabbit_mirror_queue_misc:suggested_queue_nodes(queue(Id)))).

%% A member that is behind would lose the election, and the queue would wait for that.
move(<<"quorum">>, {resource, Vhost, _, Name} = Id, To, Patience) ->
    true = await(fun() ->
        growth:has_caught_up(quorum, Vhost, Name, replicas:leader(queue(Id)), To)
    end, Patience),
    rabbit_quorum_queue:transfer_leadership(queue(Id), To),
    await(fun() -> replicas:leader(queue(Id)) =:= To end, in(5)),
    true;
%% RabbitMQ's transfer drops all other copies without a look at the one that stays. The queue is blocked while
%% the new mirrors synchronise, so a long one is not moved.
move(<<"mirrored">>, Id, To, Patience) ->
    Wanted = wanted_mirrors(Id),
    IsWhole = fun() ->
        Queue = queue(Id),
        Mirrors = replicas:mirrors(Queue),
        length(Mirrors) >= Wanted andalso Mirrors -- replicas:synchronised(Queue) =:= []
    end,
    true = await(IsWhole, Patience) andalso replicas:leader(queue(Id)) =/= To,
    [{messages, Count}, {message_bytes, Bytes}] =
        rpc:call(node(), rabbit_amqqueue, info, [queue(Id), [messages, message_bytes]], 15000),
    true = Count =< 10000 andalso Bytes =< 16777216,
    rabbit_mirror_queue_misc:add_mirrors(Id, [To] -- replicas:mirrors(queue(Id)), sync),
    await(fun() -> lists:member(To, replicas:synchronised(queue(Id))) end, in(30))
        andalso (catch rabbit_mirror_queue_misc:transfer_leadership(queue(Id), To)),
    Repaired = fun() -> rabbit_mirror_queue_misc:update_mirrors(queue(Id)), await(IsWhole, in(30)) end,
    (replicas:leader(queue(Id)) =:= To andalso await(IsWhole, in(10))) orelse Repaired().

queue(Id) ->
    {ok, Queue} = rabbit_amqqueue:lookup(Id),
    Queue.

await(Holds, Until) ->
    Holds() orelse (in(0) < Until andalso timer:sleep(50) =:= ok andalso await(Holds, Until)).

in(Seconds) -> erlang:monotonic_time(millisecond) + Seconds * 1000.
