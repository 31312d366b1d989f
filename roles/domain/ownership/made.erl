%% The record of what ts-play made in a cluster, as global parameters: see in-cluster.ts. RabbitMQ 4.4.1 limits each
%% to 128 KiB, so a large record continues in ts-play-made-1 and so on. The first parameter has their number as `parts`.
%% Earlier releases read only the first parameter, and therefore leave the other resources in place.
-module(made).
-export([record/0, change/4, bindings/1, feeders/0]).

%% To be merged into the state of a broker, which has no such field without a record.
record() ->
    try
        [First | Others] = parts(),
        #{made => lists:foldl(fun add/2, First, lists:flatmap(fun lists_of/1, Others))}
    catch _:_ -> #{}
    end.

%% Changes the list with this key: each inventory has its own. A record of another format stays as it is.
%% The first part is written last, so that an interruption loses none of the entries that move out of it.
change(Format, Added, Dropped, Key) ->
    Empty = #{<<"format">> => Format, <<"things">> => []},
    case case parts() of [] -> [Empty]; Found -> Found end of
        [#{<<"format">> := Format} | _] = Old ->
            New = lists:usort(Added) -- lists:append([Dropped | [maps:get(Key, Part, []) || Part <- Old]]),
            Kept = [(maps:merge(Empty, Part))#{Key => maps:get(Key, Part, []) -- Dropped} || Part <- Old],
            [First | Others] = fill(Kept, [{Key, New}], Empty),
            Count = length(Others),
            Parts = [case Count of 0 -> First; _ -> First#{<<"parts">> => Count} end | Others],
            [ok = rabbit_runtime_parameters:set_global(name(Index), Part, prelude:actor())
             || {Index, Part} <- lists:reverse(lists:zip(lists:seq(0, Count), Parts)), Part =/= part(Index)],
            ok;
        _ -> ok
    end.

%% Each part keeps its own entries and takes waiting ones, up to 48 kB, which JSON's escapes can at most double.
fill([], [], _) -> [];
fill([], Waiting, Empty) -> fill([Empty], Waiting, Empty);
fill([Part | Others], Waiting, Empty) ->
    Own = lists_of(Part),
    {Filled, Left} = take(Own ++ Waiting, 48000, maps:merge(Part, maps:from_list([{Key, []} || {Key, _} <- Own]))),
    [Filled | fill(Others, Left, Empty)].

take([], _, Part) -> {Part, []};
take([{Key, Entries} = List | Rest], Room, Part) ->
    case iolist_size(Entries) of
        Size when Size =< Room; Room =:= 48000, length(Entries) =:= 1 -> take(Rest, max(0, Room - Size), add(List, Part));
        _ when length(Entries) =:= 1 -> {Part, [List | Rest]};
        _ ->
            {Front, Back} = lists:split(length(Entries) div 2, Entries),
            take([{Key, Front}, {Key, Back} | Rest], Room, Part)
    end.

lists_of(Part) -> [List || {_, [_ | _]} = List <- maps:to_list(Part)].

add({Key, Entries}, Part) -> Part#{Key => lists:usort(maps:get(Key, Part, []) ++ Entries)}.

parts() ->
    First = part(0),
    [part(Index) || First =/= #{}, Index <- lists:seq(0, maps:get(<<"parts">>, First, 0))].

part(Index) ->
    case rabbit_runtime_parameters:value_global(name(Index)) of
        Value when is_list(Value); is_map(Value) -> prelude:as_map(Value);
        _ -> #{}
    end.

name(0) -> 'ts-play-made';
name(Index) -> list_to_atom("ts-play-made-" ++ integer_to_list(Index)).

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
