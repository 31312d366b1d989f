%% A node's replicas of the replicated queues: `Growth` of growth.ts. A member is ready when it has everything
%% that the leader had committed a moment before. Until then the queue is no safer than without it.
-module(growth).
-export([of_node/1, has_caught_up/5]).

of_node(Name) ->
    Node = binary_to_atom(Name, utf8),
    #{node => Node,
      up => try cluster:up() catch _:_ -> [] end,
      queues => lists:append([share(Queue, Node) || Queue <- rabbit_amqqueue:list()])}.

share(Queue, Node) ->
    {resource, Vhost, queue, Name} = amqqueue:get_name(Queue),
    Leader = case replicas:leader(Queue) of null -> none; Known -> Known end,
    Share = #{name => Name, vhost => Vhost, leader => Leader},
    case replicas:type(Queue) of
        classic -> [maps:merge(Share, Mirror) || Mirror <- mirror(Queue, Leader, Node)];
        Type ->
            IsMember = lists:member(Node, replicas:members(Queue)),
            IsReady = IsMember andalso has_caught_up(Type, Vhost, Name, Leader, Node),
            [Share#{type => Type, member => IsMember, ready => IsReady, waits => IsMember}]
    end.

mirror(Queue, Leader, Node) ->
    Mode = policy(<<"ha-mode">>, Queue),
    IsMember = lists:member(Node, [Leader | replicas:mirrors(Queue)]),
    [#{type => mirrored, member => IsMember,
       ready => lists:member(Node, [Leader | replicas:synchronised(Queue)]),
       waits => policy(<<"ha-sync-mode">>, Queue) =:= <<"automatic">> andalso (IsMember orelse Mode =:= <<"all">>)}
     || Mode =/= undefined, amqqueue:get_exclusive_owner(Queue) =:= none].

policy(Key, Queue) ->
    try rabbit_policy:get(Key, Queue) catch _:_ -> undefined end.

%% The names of the indexes depend on the version. From 3.12 on a new member votes only when it has caught up.
has_caught_up(quorum, Vhost, Name, Leader, Node) ->
    Committed = number([<<"Commit Index">>], row(rabbit_quorum_queue, Vhost, Name, {<<"Node Name">>, Leader})),
    Own = row(rabbit_quorum_queue, Vhost, Name, {<<"Node Name">>, Node}),
    is_at(Committed, number([<<"Last Written">>, <<"Last Log Index">>, <<"Log Index">>], Own))
        andalso not lists:member(proplists:get_value(<<"Membership">>, Own), [promotable, non_voter]);
has_caught_up(stream, Vhost, Name, _, Node) ->
    Committed = number([committed_offset], row(rabbit_stream_queue, Vhost, Name, {role, writer})),
    is_at(Committed, number([offset], row(rabbit_stream_queue, Vhost, Name, {node, Node}))).

is_at([Committed | _], [Own | _]) -> Own >= Committed;
is_at(_, _) -> false.

%% The row of the queue's status that has this pair.
row(Module, Vhost, Name, Pair) ->
    try hd([Row || Row <- Module:status(Vhost, Name), lists:member(Pair, Row)]) catch _:_ -> [] end.

number(Keys, Row) -> [Value || Key <- Keys, Value <- [proplists:get_value(Key, Row)], is_integer(Value)].
