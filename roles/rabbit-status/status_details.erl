%% What only the status needs from one running broker: `Details` of details.ts.
-module(status_details).
-export([read/0]).

read() ->
    case cluster:state() of
        running -> #{drained => drained(), expiring => expiring()};
        _ -> null
    end.

%% The cluster remembers a node's maintenance mode until that node starts again.
drained() ->
    [Node || Node <- cluster:members() -- cluster:up(),
             (catch rabbit_maintenance:is_being_drained_local_read(Node)) =:= true].

expiring() ->
    [#{vhost => Vhost, name => Name, consumers => consumers(Queue)}
     || Queue <- rabbit_amqqueue:list(), amqqueue:get_type(Queue) =:= rabbit_quorum_queue,
        lists:keymember(<<"x-expires">>, 1, amqqueue:get_arguments(Queue))
            orelse is_integer(rabbit_policy:get(<<"expires">>, Queue)),
        {resource, Vhost, _, Name} <- [amqqueue:get_name(Queue)]].

%% From the leader's metrics, so that a queue without a majority blocks nothing. A new queue has no metrics yet.
consumers(Queue) ->
    Leader = replicas:leader(Queue),
    case lists:member(Leader, [node() | nodes()])
        andalso rpc:call(Leader, ets, lookup, [queue_metrics, amqqueue:get_name(Queue)], 1000) of
        [Row] -> proplists:get_value(consumers, element(2, Row), 0);
        [] -> 0;
        _ -> null
    end.
