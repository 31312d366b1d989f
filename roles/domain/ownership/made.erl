%% The record of what ts-play made in a cluster, as a global parameter: see in-cluster.ts.
-module(made).
-export([record/0, change/4, bindings/1, feeders/0]).

%% To be merged into the state of a broker, which has no such field without a record.
record() ->
    try #{made => rabbit_data_coercion:to_map(rabbit_runtime_parameters:value_global('ts-play-made'))}
    catch _:_ -> #{}
    end.

%% Changes the list with this key: each inventory has its own. A record of another format stays as it is.
change(Format, Added, Dropped, Key) ->
    case maps:get(made, record(), #{<<"format">> => Format, <<"things">> => []}) of
        #{<<"format">> := Format} = Record ->
            Things = ordsets:subtract(lists:usort(maps:get(Key, Record, []) ++ Added), lists:usort(Dropped)),
            ok = rabbit_runtime_parameters:set_global('ts-play-made', Record#{Key => Things}, prelude:actor());
        _ -> ok
    end.

%% For each exchange, the number of bindings that would be deleted with it.
bindings(Exchanges) ->
    [length(lists:usort(rabbit_binding:list_for_source(X) ++ rabbit_binding:list_for_destination(X)))
     || #{<<"vhost">> := Vhost, <<"name">> := Name} <- Exchanges, X <- [{resource, Vhost, exchange, Name}]].

%% What names a dead-letter or alternate exchange: `Feeder` of routes.ts.
feeders() ->
    Declared = [{amqqueue:get_name(Queue), <<"x-dead-letter-exchange">>, amqqueue:get_arguments(Queue)}
                || Queue <- rabbit_amqqueue:list()]
        ++ [{element(2, X), <<"alternate-exchange">>, element(7, X)} || X <- rabbit_exchange:list()],
    [#{what => Kind, vhost => Vhost, name => Name, to => To}
     || {{resource, Vhost, Kind, Name}, Key, Table} <- Declared, {_, _, To} <- [lists:keyfind(Key, 1, Table)]]
    ++ [#{what => policy, vhost => Vhost, name => Name, to => To}
        || #{vhost := Vhost, name := Name, definition := Definition} <- cluster:policies(),
           Key <- [<<"dead-letter-exchange">>, <<"alternate-exchange">>],
           {ok, To} <- [maps:find(Key, Definition)]].
