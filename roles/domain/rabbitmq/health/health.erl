%% The health of a cluster as one of its nodes sees it: `Health` of health.ts. It asks no queue's process:
%% leaders, mirrors and their synchronisation are in tables. What a version doesn't support is null or empty.
%% Code that runs for each queue creates no `fun`: the interpreter analyses each one anew, which costs more
%% than all the rest.
-module(health).
-export([all/0, replicated/0]).
-import(prelude, [text/1, texts/1]).

%% The durable queues include those that are down. list_down would read all queues once for each virtual host.
all() ->
    with_queues(fun() ->
        try rabbit_db_queue:get_all_durable()
        catch _:_ -> try ets:tab2list(rabbit_durable_queue) catch _:_ -> [] end
        end ++ rabbit_amqqueue:list()
    end).

%% Without classic queues and those that are down, which saves time if there are thousands.
replicated() ->
    with_queues(fun() ->
        All = rabbit_amqqueue:list(),
        ByType = lists:zip(lists:map(fun amqqueue:get_type/1, All), All),
        [Queue || {_, Queue} <- proplists:delete(rabbit_classic_queue, ByType)]
    end).

with_queues(List) ->
    State = cluster:state(),
    {IsUp, Runs} = {State =/= booting, State =:= running},
    Up = try cluster:up() catch _:_ -> [] end,
    Store = try true = Runs andalso rabbit_khepri:is_enabled(), khepri catch _:_ -> mnesia end,
    Alive = raft:registered([Node || IsUp, Node <- Up]),
    Lists = prelude:query_lists(State, [
        {members, fun() -> [_ | _] = texts(cluster:members()) end},
        {partitions, fun() -> true = IsUp, partitions(Store) end},
        {alarms, fun() -> true = IsUp, lists:map(fun alarm/1, rabbit_alarm:get_alarms()) end},
        {draining, fun() -> true = Runs, draining(Up) end},
        {groups, fun() -> true = Runs, raft:groups(Store, Alive) end},
        {flags, fun() -> [#{name => Flag, enabled => rabbit_feature_flags:is_enabled(Flag)}
                          || Runs, Flag <- maps:keys(rabbit_feature_flags:list(all))] end}]),
    Lists#{
      node => node(),
      version => try text(rabbit_misc:version()) catch _:_ -> null end,
      erlang => text(erlang:system_info(otp_release)),
      running => Runs,
      clusterName => try true = IsUp, text(rabbit_nodes:cluster_name()) catch _:_ -> null end,
      up => Up,
      unresponsive => [Node || IsUp, Node <- Up, not is_map_key(Node, Alive)],
      ram => cluster:ram(),
      store => Store,
      certificate => try text(proplists:get_value(certfile, application:get_env(rabbit, ssl_options, []), null))
      catch _:_ -> null end,
      queues => try
          true = IsUp,
          Listed = List(),
          ByName = maps:from_list(lists:zip(lists:map(fun amqqueue:get_name/1, Listed), Listed)),
          [queue(Queue, Alive) || Queue <- maps:values(ByName)]
      catch _:_ -> null end}.

%% Only Mnesia stays partitioned. RabbitMQ 4.3 has neither Mnesia nor this function.
partitions(Store) ->
    try texts(rabbit_node_monitor:partitions()) catch error:undef when Store =:= khepri -> [] end.

%% Early releases of 3.8 have no maintenance mode.
draining(Up) ->
    try [Node || Node <- Up, cluster:is_drained(Node)]
    catch error:undef -> true = lists:prefix("3.8.", rabbit_misc:version()), []
    end.

alarm({{resource_limit, What, Node}, _}) -> #{what => What, node => Node};
alarm(What) when is_atom(What) -> #{what => What, node => null};
alarm(_) -> #{what => other, node => null}.

queue(Queue, Alive) ->
    {resource, Vhost, queue, Name} = amqqueue:get_name(Queue),
    Type = replicas:type(Queue),
    {Leader, Members, InSync} = placement(Type, Queue, Alive),
    #{name => Name, vhost => Vhost, type => Type, leader => Leader, members => Members,
      online => [Node || Node <- InSync, is_map_key(Node, Alive)],
      durable => try amqqueue:is_durable(Queue) catch _:_ -> true end,
      exclusive => try amqqueue:get_exclusive_owner(Queue) =/= none catch _:_ -> false end,
      policy => try rabbit_policy:name(Queue) of none -> null; Policy -> text(Policy) catch _:_ -> null end,
      target => case targets(Type, Queue) of [] -> null; Sizes -> lists:max(Sizes) end,
      limited => by_policy(Queue, <<"max-length">>) ++ by_policy(Queue, <<"max-length-bytes">>)
          ++ by_argument(Queue, <<"x-max-length">>) ++ by_argument(Queue, <<"x-max-length-bytes">>) =/= []}.

placement(quorum, Queue, Alive) ->
    Members = replicas:members(Queue),
    Process = case amqqueue:get_pid(Queue) of {Registered, _} -> Registered; _ -> none end,
    {replicas:leader(Queue), Members, [Node || Node <- Members, is_map_key(Process, maps:get(Node, Alive, #{}))]};
placement(stream, Queue, _) ->
    Leader = case catch amqqueue:get_type_state(Queue) of #{leader_node := Node} -> text(Node); _ -> null end,
    {Leader, replicas:members(Queue), replicas:members(Queue)};
placement(classic, Queue, _) ->
    Leader = replicas:leader(Queue),
    First = [Leader] -- [null],
    {Leader, First ++ (replicas:mirrors(Queue) -- First), First ++ (replicas:synchronised(Queue) -- First)}.

targets(quorum, Queue) ->
    case by_policy(Queue, <<"target-group-size">>) ++ by_argument(Queue, <<"x-quorum-target-group-size">>) of
        [] -> by_argument(Queue, <<"x-quorum-initial-group-size">>);
        Sizes -> Sizes
    end;
targets(stream, Queue) ->
    case by_argument(Queue, <<"x-initial-cluster-size">>) of
        [] -> by_policy(Queue, <<"initial-cluster-size">>);
        Sizes -> Sizes
    end;
targets(classic, _) -> [].

by_policy(Queue, Key) ->
    case catch rabbit_policy:get(Key, Queue) of Size when is_integer(Size), Size > 0 -> [Size]; _ -> [] end.

by_argument(Queue, Key) ->
    case catch rabbit_misc:table_lookup(amqqueue:get_arguments(Queue), Key) of
        {_, Size} when is_integer(Size), Size > 0 -> [Size];
        _ -> []
    end.
