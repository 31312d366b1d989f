%% A cluster's metadata: `Entities` of entities.ts. It has all entities of the kinds that are few, but only
%% the requested queues, exchanges and bindings. Null is what a version can't report.
-module(entities).
-export([read/1, plain/1]).
-import(prelude, [text/1, field/2]).

read(#{<<"queues">> := Queues, <<"exchanges">> := Exchanges, <<"bindings">> := Bindings,
       <<"defaultTypes">> := Types}) ->
    Runs = (catch rabbit:is_running()) =:= true,
    #{version => try text(rabbit_misc:version()) catch _:_ -> null end,
      running => Runs,
      can => [queueTypeOfNewVhost || erlang:function_exported(rabbit_vhost, put_vhost, 6)]
          ++ [queueTypeOfVhost || erlang:function_exported(rabbit_vhost, update_metadata, 3)],
      vhosts => try lists:map(fun vhost/1, rabbit_vhost:list_names()) catch _:_ -> null end,
      held => [queue_types:held(Vhost, Type) || #{<<"vhost">> := Vhost, <<"type">> := Type} <- Types,
                                                (catch rabbit_vhost:exists(Vhost)) =:= true],
      users => try true = Runs, lists:map(fun with_limits/1, cluster:users()) catch _:_ -> null end,
      permissions => try cluster:permissions() catch _:_ -> [] end,
      topicPermissions => try lists:map(fun maps:from_list/1, rabbit_auth_backend_internal:list_topic_permissions())
      catch _:_ -> [] end,
      parameters => try [#{vhost => field(vhost, P), component => field(component, P), name => field(name, P),
                           value => plain(field(value, P))} || P <- rabbit_runtime_parameters:list()]
      catch _:_ -> [] end,
      globalParameters => try [#{name => text(field(name, P)), value => plain(field(value, P))}
                               || P <- rabbit_runtime_parameters:list_global()]
      catch _:_ -> [] end,
      policies => try [maps:remove(applyTo, Policy#{'apply-to' => To, definition := plain(Definition)})
                       || #{applyTo := To, definition := Definition} = Policy <- cluster:policies()]
      catch _:_ -> [] end,
      exchanges => lists:flatmap(fun exchange/1, Exchanges),
      queues => queues(Queues),
      bindings => lists:flatmap(fun bindings/1, lists:usort(Bindings)),
      featureFlags => try [flag(Flag) || Runs, Flag <- maps:keys(rabbit_feature_flags:list(all))]
      catch _:_ -> [] end}.

vhost(Name) ->
    Metadata = try vhost:get_metadata(rabbit_vhost:lookup(Name)) catch _:_ -> #{} end,
    #{name => Name,
      description => text(maps:get(description, Metadata, <<>>)),
      tags => case maps:get(tags, Metadata, []) of
          Tags when is_list(Tags) -> prelude:texts(Tags);
          %% Some versions of rabbitmqctl store them as one text.
          Tags -> binary:split(text(Tags), <<",">>, [global, trim_all])
      end,
      defaultQueueType => try queue_types:own(Name) catch _:_ -> null end}.

with_limits(#{name := Name} = User) ->
    {ok, Record} = rabbit_auth_backend_internal:lookup_user(Name),
    User#{limits => try internal_user:get_limits(Record) catch _:_ -> #{} end}.

exchange(#{<<"vhost">> := Vhost, <<"name">> := Name}) ->
    [Info#{vhost => Vhost, name => Name, arguments := table(Arguments)}
     || {ok, Exchange} <- [catch rabbit_exchange:lookup({resource, Vhost, exchange, Name})],
        Pairs <- [rabbit_exchange:info(Exchange, [type, durable, auto_delete, internal, arguments])],
        #{arguments := Arguments} = Info <- [maps:from_list(Pairs)]].

%% There can be thousands, so each column is computed by compiled functions instead of the interpreter.
%% Encoding JSON is slow too, so properties that queues share are sent once: `QueueColumns` of entities.ts.
queues([]) -> [];
queues(Wanted) ->
    Names = [{resource, Vhost, queue, Name} || #{<<"vhost">> := Vhost, <<"name">> := Name} <- Wanted],
    Queues = try proplists:get_all_values(ok, lists:map(fun rabbit_amqqueue:lookup/1, Names)) catch _:_ -> [] end,
    Each = fun(Value) -> lists:duplicate(length(Queues), Value) end,
    Column = fun(Get) -> lists:map(Get, Queues) end,
    Kinds = lists:zip(lists:zip3(Column(fun amqqueue:get_type/1), Column(fun amqqueue:is_durable/1),
                                 Column(fun amqqueue:is_auto_delete/1)), Column(fun amqqueue:get_arguments/1)),
    Distinct = lists:usort(Kinds),
    Indexes = maps:from_list(lists:zip(Distinct, lists:seq(0, length(Distinct) - 1))),
    #{kinds => [#{type => Type, durable => Durable, auto_delete => AutoDelete, arguments => table(Table),
                  <<"name">> => null, <<"vhost">> => null} || {{Type, Durable, AutoDelete}, Table} <- Distinct],
      indexes => lists:zipwith(fun maps:get/2, Kinds, Each(Indexes)),
      vhosts => Column(fun amqqueue:get_vhost/1),
      names => lists:zipwith(fun erlang:element/2, Each(4), Column(fun amqqueue:get_name/1))}.

bindings(#{<<"vhost">> := Vhost, <<"source">> := Source, <<"destination">> := Name,
           <<"destination_type">> := Kind}) ->
    {From, To} = {{resource, Vhost, exchange, Source}, {resource, Vhost, binary_to_atom(Kind, utf8), Name}},
    [#{vhost => Vhost, source => Source, destination => Name, destination_type => Kind,
       routing_key => element(3, Binding), arguments => table(element(5, Binding))}
     || Binding <- try rabbit_binding:list_for_source_and_destination(From, To) catch _:_ -> [] end].

flag(Name) ->
    #{name => Name,
      stability => try text(rabbit_feature_flags:get_stability(Name)) catch _:_ -> null end,
      enabled => try rabbit_feature_flags:is_enabled(Name) catch _:_ -> false end,
      supported => try rabbit_feature_flags:is_supported(Name) catch _:_ -> null end}.

table([]) -> #{};
table(Arguments) -> plain(rabbit_misc:amqp_table(Arguments)).

%% A value for JSON: lists of pairs become objects.
plain([{_, _} | _] = Pairs) -> maps:from_list([{text(Key), plain(Value)} || {Key, Value} <- Pairs]);
plain(List) when is_list(List) ->
    case lists:all(fun erlang:is_binary/1, List) of true -> List; false -> [plain(Item) || Item <- List] end;
plain(Map) when is_map(Map) -> maps:from_list([{Key, plain(Value)} || {Key, Value} <- maps:to_list(Map)]);
plain(undefined) -> null;
plain(Other) -> Other.
