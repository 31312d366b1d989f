%% What only the status needs from one running broker: `Details` of details.ts.
-module(status_details).
-export([read/0, dropping/0, unlimited/0]).
-import(queue_settings, [values/2]).

read() ->
    case cluster:state() of
        running -> #{drained => drained(), expiring => expiring(), stranded => stranded(), waiting => waiting(),
                     dropping => dropping(), unlimited => unlimited(), parked => protection:parked(),
                     special => maps:get(queues, protection:read(false))};
        _ -> null
    end.

%% The cluster remembers a node's maintenance mode until that node starts again.
drained() ->
    [Node || Node <- cluster:members() -- cluster:up(),
             (catch rabbit_maintenance:is_being_drained_local_read(Node)) =:= true].

stranded() ->
    [#{vhost => Vhost, name => Name, node => Node, durable => amqqueue:is_durable(Queue), exchanges => Exchanges}
     || Node <- cluster:members() -- cluster:up(), Queue <- rabbit_amqqueue:list(),
        amqqueue:get_type(Queue) =:= rabbit_classic_queue, replicas:leader(Queue) =:= Node, replicas:mirrors(Queue) =:= [],
        {resource, Vhost, _, Name} = Id <- [amqqueue:get_name(Queue)],
        [_ | _] = Exchanges <- [[Source || {binding, {resource, _, _, Source}, _, _, _} <- rabbit_binding:list_for_destination(Id),
                                           Source =/= <<>>]]].

%% A queue forwards only so many dead letters at a time. If that many are unconfirmed, all others wait behind them.
%% Fewer count only if they have no target, as in a cycle of queues.
waiting() ->
    Prefetch = application:get_env(rabbit, dead_letter_worker_consumer_prefetch, 32),
    {Tables, _} = rpc:multicall(cluster:up(), ets, tab2list, [queue_metrics], 2000),
    Counts = [{Queue, Count} || Rows <- Tables, is_list(Rows), {Queue, Metrics, 0} <- Rows,
                                {_, Count} <- [lists:keyfind(messages_dlx, 1, Metrics)], is_integer(Count), Count > 0],
    Idle = case Counts of [] -> []; _ -> dead_letter_workers:idle_queues(cluster:up()) end,
    lists:usort([#{vhost => Vhost, name => Name}
                 || {{resource, Vhost, _, Name} = Queue, Count} <- Counts, Count >= Prefetch orelse lists:member(Queue, Idle)]).

%% RabbitMQ 4 has a limit by default. A negative limit means none, unless the policy or the argument sets another one.
%% No message reaches 1000000000.
dropping() ->
    HasDefault = not lists:prefix("3.", rabbit_misc:version()),
    [#{vhost => Vhost, name => Name}
     || Queue <- rabbit_amqqueue:list(), amqqueue:get_type(Queue) =:= rabbit_quorum_queue,
        case values(<<"delivery-limit">>, Queue) of [] -> HasDefault; Limits -> [N || N <- Limits, N >= 0, N < 1000000000] =/= [] end,
        values(<<"dead-letter-exchange">>, Queue) =:= [], {resource, Vhost, _, Name} <- [amqqueue:get_name(Queue)],
        Name =/= <<"ts-play.discarded">>].

unlimited() ->
    [#{vhost => Vhost, name => Name}
     || Queue <- rabbit_amqqueue:list(), amqqueue:get_type(Queue) =:= rabbit_quorum_queue,
        [_ | _] = Limits <- [values(<<"delivery-limit">>, Queue)], lists:max(Limits) < 0,
        {resource, Vhost, _, Name} <- [amqqueue:get_name(Queue)]].

expiring() ->
    [#{vhost => Vhost, name => Name, consumers => consumers(Queue), messages => messages(Queue),
       isDelay => delay_queues:expiry(Queue) =/= none, isRenewed => is_renewed(replicas:leader(Queue))}
     || Queue <- rabbit_amqqueue:list(), amqqueue:get_type(Queue) =:= rabbit_quorum_queue,
        values(<<"expires">>, Queue) =/= [], {resource, Vhost, _, Name} <- [amqqueue:get_name(Queue)]].

is_renewed(Node) ->
    lists:member(Node, [node() | nodes()]) andalso is_pid(rpc:call(Node, erlang, whereis, [ts_play_delay_queues], 1000)).

messages(Queue) ->
    case replicas:messages(Queue, 1000) of unknown -> 0; Count -> Count end.

%% From the leader's metrics, so that a queue without a majority blocks nothing. A new queue has no metrics yet.
consumers(Queue) ->
    Leader = replicas:leader(Queue),
    case lists:member(Leader, [node() | nodes()])
        andalso rpc:call(Leader, ets, lookup, [queue_metrics, amqqueue:get_name(Queue)], 1000) of
        [Row] -> proplists:get_value(consumers, element(2, Row), 0);
        [] -> 0;
        _ -> null
    end.
