%% With Khepri, RabbitMQ keeps the exclusive queues of a lost node, and rejects every message that is routed to one.
%% This loop deletes them, as RabbitMQ does with Mnesia. An exclusive queue ends with its connection, and that connection
%% is closed at the latest when its node returns. All other queues stay, because their messages survive a partition.
-module(stranded).
-export([watch/0, step/1, delete_through/1]).

watch() -> loop({#{}, []}).

loop({_, Owners} = State) ->
    timer:sleep(1000),
    loop(try step(State) catch _:_ -> {#{}, Owners} end).

%% Counts has the number of consecutive rounds in which each node was lost. Owners are the connections of deleted queues.
%% A frozen node can return with these connections, whose consumers would then wait forever, so they are closed.
step({Counts, Owners}) ->
    {Back, Away} = lists:partition(fun(Owner) -> lists:member(node(Owner), nodes()) end, Owners),
    [exit(Owner, kill) || Owner <- Back],
    Next = maps:from_list([{Node, maps:get(Node, Counts, 0) + 1} || Node <- lost()]),
    {Next, lists:usort(Away ++ [Owner || {Node, Count} <- maps:to_list(Next), Count rem 10 =:= 0, Owner <- delete_on(Node)])}.

%% The members to which no node of this majority is connected. A single cut link therefore deletes nothing.
lost() ->
    true = erlang:module_loaded(rabbit_khepri) andalso rabbit:is_running() andalso rabbit_khepri:is_enabled(),
    Members = rabbit_khepri:locally_known_nodes(),
    case Members -- [node() | nodes()] of
        [] -> [];
        Missing ->
            {Views, []} = rpc:multicall(Members -- Missing, erlang, nodes, [], 2000),
            [Node || 2 * length(Views) > length(Members), Node <- Missing -- lists:append(Views)]
    end.

%% A deletion that times out may still succeed later, so its owner is returned too.
delete_on(Node) ->
    [begin
         logger:warning("ts-play: deleting the exclusive ~ts of the lost node ~ts", [rabbit_misc:rs(Name), Node]),
         catch rabbit_amqqueue:internal_delete(Queue, prelude:actor()),
         Owner
     end
     || Queue <- rabbit_amqqueue:list(), Owner <- [amqqueue:get_exclusive_owner(Queue)], is_pid(Owner),
        node(Owner) =:= Node, Name <- [amqqueue:get_name(Queue)], rabbit_amqqueue:lookup(Name) =:= {ok, Queue}].

%% A node that cannot reach Khepri's leader cannot delete the exclusive queues of its closed connections, so a peer does it.
delete_through(Peer) ->
    [rpc:call(Peer, rabbit_amqqueue, internal_delete, [Queue, prelude:actor()], 1000)
     || Queue <- rabbit_amqqueue:list(), Owner <- [amqqueue:get_exclusive_owner(Queue)], is_pid(Owner),
        node(Owner) =:= node(), not is_process_alive(Owner),
        rpc:call(Peer, rabbit_amqqueue, lookup, [amqqueue:get_name(Queue)], 1000) =:= {ok, Queue}].
