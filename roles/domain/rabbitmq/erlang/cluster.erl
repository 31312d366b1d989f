%% The one place that reads a cluster's members, users and policies. Works from RabbitMQ 3.8 on.
-module(cluster).
-export([members/0, up/0, ram/0, state/0, users/0, permissions/0, policies/0, operator_policies/0,
         queues/1, partition_handling/0, connections/0, is_drained/1, own_alarms/0]).
-import(prelude, [field/2]).

members() ->
    try rabbit_nodes:list_members() catch _:_ -> rabbit_mnesia:cluster_nodes(all) end.

up() ->
    try rabbit_nodes:list_running() catch _:_ -> rabbit_mnesia:cluster_nodes(running) end.

ram() ->
    try rabbit_mnesia:cluster_nodes(ram) catch _:_ -> [] end.

%% Of this node's application. `idle`: only its Erlang VM runs, as after stop_app. `paused`: RabbitMQ has
%% stopped it in a partition, and the process that waits for the peers will start it again. Ask a node that
%% boots for no queues and users: they need the feature flags, and up to 3.10 a query of those can wait for
%% the boot while the boot waits for the query.
state() ->
    case {catch rabbit:is_booting(), catch rabbit:is_running()} of
        {true, _} -> booting;
        {_, true} -> running;
        _ -> case whereis(rabbit_outside_app_process) of undefined -> idle; _ -> paused end
    end.

%% With Khepri, a consistent read waits for a minute on a node that cannot reach the leader.
is_drained(Node) ->
    case rpc:call(node(), rabbit_maintenance, is_being_drained_consistent_read, [Node], 2000) of
        {badrpc, _} -> rabbit_maintenance:is_being_drained_local_read(Node);
        IsDrained -> IsDrained
    end.

own_alarms() ->
    [What || {{resource_limit, What, Node}, _} <- rabbit_alarm:get_alarms(), Node =:= node()].

partition_handling() ->
    case application:get_env(rabbit, cluster_partition_handling, null) of
        Handling when is_tuple(Handling) -> element(1, Handling);
        Handling -> Handling
    end.

%% The members, and the nodes that this one is connected to. Null unless the application runs.
connections() ->
    case state() of
        running -> #{members => prelude:within(5000, fun members/0, []), connected => [node() | nodes()]};
        _ -> null
    end.

users() ->
    [#{name => element(2, User), tags => prelude:texts(element(4, User)),
       hash => base64:encode(element(3, User)), algorithm => prelude:text(element(5, User))}
     || Listed <- rabbit_auth_backend_internal:list_users(),
        {ok, User} <- [rabbit_auth_backend_internal:lookup_user(field(user, Listed))]].

permissions() ->
    lists:map(fun maps:from_list/1, rabbit_auth_backend_internal:list_permissions()).

policies() -> lists:map(fun policy/1, rabbit_policy:list()).

operator_policies() -> lists:map(fun policy/1, rabbit_policy:list_op()).

policy(Pairs) ->
    #{vhost := Vhost, name := Name, pattern := Pattern, 'apply-to' := ApplyTo, priority := Priority,
      definition := Definition} = maps:from_list(Pairs),
    #{vhost => Vhost, name => Name, pattern => Pattern, applyTo => prelude:text(ApplyTo),
      priority => Priority, definition => prelude:as_map(Definition)}.

%% The records of a virtual host's queues, each once, also of those whose nodes are down.
queues(Vhost) ->
    maps:values(maps:from_list([{amqqueue:get_name(Queue), Queue}
                                || Queue <- rabbit_amqqueue:list_down(Vhost) ++ rabbit_amqqueue:list(Vhost)])).
