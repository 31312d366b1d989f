%% The definitions of a cluster in RabbitMQ's format, complete enough to restore an empty cluster.
%% `rabbitmqctl export_definitions` omits internal exchanges and exclusive queues but keeps their bindings,
%% writes some objects as lists of pairs, and on 3.10 fails for a federation upstream set.
-module(definitions).
-export([export/0]).

export() ->
    running = cluster:state(),
    Version = prelude:text(rabbit_misc:version()),
    Exchanges = rabbit_definitions:list_exchanges() ++ internal_exchanges(),
    Queues = rabbit_definitions:list_queues(),
    #{ts_play_export => 1, rabbit_version => Version, rabbitmq_version => Version,
      users => rabbit_definitions:list_users(),
      vhosts => rabbit_definitions:list_vhosts(),
      permissions => rabbit_definitions:list_permissions(),
      topic_permissions => rabbit_definitions:list_topic_permissions(),
      parameters => entities:plain([Pairs || Pairs <- rabbit_runtime_parameters:list(), is_list(Pairs),
                                             prelude:field(component, Pairs) =/= <<"exchange-delete-in-progress">>]),
      global_parameters => entities:plain([Pairs || Pairs <- rabbit_runtime_parameters:list_global(),
                                                    not is_internal(prelude:field(name, Pairs))]),
      policies => entities:plain(rabbit_definitions:list_policies()),
      exchanges => Exchanges, queues => Queues, bindings => bindings(Exchanges, Queues)}.

is_internal(Parameter) -> lists:member(Parameter, [internal_cluster_id, imported_definition_hash_value]).

%% Federation links mark their exchanges with x-internal-purpose, and declare them again.
internal_exchanges() ->
    [#{<<"vhost">> => Vhost, <<"name">> => Name, <<"type">> => Type, <<"durable">> => Durable,
       <<"auto_delete">> => AutoDelete, <<"internal">> => true, <<"arguments">> => rabbit_misc:amqp_table(Args)}
     || Exchange <- rabbit_exchange:list(),
        Info <- [rabbit_exchange:info(Exchange, [internal, name, type, durable, auto_delete, arguments])],
        #{internal := true, name := {resource, Vhost, _, Name}, type := Type, durable := Durable,
          auto_delete := AutoDelete, arguments := Args} <- [maps:from_list(Info)],
        not prelude:has_prefix(Name, <<"amq.">>), not lists:keymember(<<"x-internal-purpose">>, 1, Args)].

%% Only bindings whose source and destination are exported or predeclared.
bindings(Exchanges, Queues) ->
    Known = maps:from_list([{{Kind, Vhost, Name}, true} || {Kind, All} <- [{exchange, Exchanges}, {queue, Queues}],
                                                          #{<<"vhost">> := Vhost, <<"name">> := Name} <- All]),
    [Binding || #{<<"vhost">> := Vhost, <<"source">> := Source, <<"destination">> := Destination,
                  <<"destination_type">> := Kind} = Binding <- rabbit_definitions:list_bindings(),
                is_known({exchange, Vhost, Source}, Known), is_known({Kind, Vhost, Destination}, Known)].

is_known({exchange, _, <<"amq.", _/binary>>}, _) -> true;
is_known(Resource, Known) -> is_map_key(Resource, Known).
