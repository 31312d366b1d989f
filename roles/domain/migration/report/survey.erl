%% What a cluster holds and who uses it, from RabbitMQ 3.10 on. It reads no message.
-module(survey).
-export([full/0, topology/0, said/2, protocol/1, channel_infos/1]).
-import(prelude, [attempt/2, field/2, has_prefix/2]).

full() -> survey(true).

%% Leaves out what takes time: counts, sizes, clients, available plugins and disks.
topology() -> survey(false).

survey(IsFull) ->
    case cluster:state() of
        running -> of_cluster(IsFull, [Node || IsFull, Node <- cluster:up()], terms:vhosts());
        _ -> null
    end.

of_cluster(IsFull, Up, Vhosts) ->
    Of = fun(All) -> [Policy || #{vhost := Vhost} = Policy <- All, lists:member(Vhost, Vhosts)] end,
    {Policies, Operator} = {Of(cluster:policies()), Of(cluster:operator_policies())},
    Consuming = rows(Up, consumer_created),
    Indexes = indexes(Up),
    #{version => text(rabbit_misc:version()),
      maxMessageSize => application:get_env(rabbit, max_message_size, 134217728),
      permitted => application:get_env(rabbit, permit_deprecated_features, #{}),
      plugins => plugins(IsFull),
      disks => [#{node => Node, free => Free, limit => Limit}
                || Node <- Up, Free <- [ask(Node, rabbit_disk_monitor, get_disk_free, [])], is_integer(Free),
                   Limit <- [ask(Node, rabbit_disk_monitor, get_disk_free_limit, [])], is_integer(Limit)],
      listeners => lists:usort([element(3, One) || IsFull, One <- rabbit_networking:active_listeners()]),
      vhosts => [#{name => Vhost, largest => largest(Up, Indexes, Vhost), defaultType => default_type(Vhost)}
                 || Vhost <- Vhosts],
      queues => queues(IsFull, Up, Vhosts, Policies ++ Operator, Consuming),
      exchanges => lists:flatmap(fun exchanges/1, Vhosts), bindings => lists:flatmap(fun bindings/1, Vhosts),
      policies => Policies, operatorPolicies => Operator, links => lists:flatmap(fun links/1, Vhosts),
      clients => clients(Up, Vhosts, Consuming)}.

plugins(IsFull) ->
    Enabled = fun() -> rabbit_plugins:read_enabled(rabbit_plugins:enabled_plugins_file()) end,
    All = fun() -> [element(2, One) || IsFull, One <- rabbit_plugins:list(rabbit_plugins:plugins_dir())] end,
    #{enabled => attempt(Enabled, []), available => attempt(All, [])}.

default_type(Vhost) -> try queue_types:own(Vhost) catch _:_ -> null end.

exchanges(Vhost) ->
    [#{vhost => Vhost, name => text(Name), type => Type, durable => Durable, auto_delete => AutoDelete,
       internal => Internal, arguments => arguments(Args)}
     || {{resource, _, _, Name}, Type, Durable, AutoDelete, Internal, Args} <- terms:exchanges(Vhost),
        is_users(Name)].

bindings(Vhost) ->
    [#{vhost => Vhost, source => text(Source), destination => text(To), destination_type => Kind,
       routing_key => text(Key), arguments => arguments(Args)}
     || {binding, {resource, _, _, Source}, Key, {resource, _, Kind, To}, Args} <- rabbit_binding:list(Vhost),
        is_users(Source)].

is_users(Exchange) -> Exchange =/= <<>> andalso not has_prefix(Exchange, <<"ts-play.moved.">>).

links(Vhost) ->
    [#{vhost => Vhost, component => Component, name => field(name, One),
       isUnverified => rejections:is_unverified(One)}
     || One <- rabbit_runtime_parameters:list(Vhost), Component <- [<<"shovel">>, <<"federation-upstream">>],
        field(component, One) =:= Component, not has_prefix(field(name, One), <<"ts-play">>)].

queues(IsFull, Up, Vhosts, Policies, Consuming) ->
    Queues = lists:flatmap(fun cluster:queues/1, Vhosts),
    Infos = infos(rabbit_amqqueue, [{amqqueue:get_name(One), [One, items(One)]} || IsFull, One <- Queues]),
    Metrics = maps:from_list([{element(1, Row), element(2, Row)} || Row <- rows(Up, queue_metrics)]),
    Consumers = group([{element(1, element(1, Row)), one} || Row <- Consuming]),
    Grants = group([{Vhost, Grant} || IsFull, #{vhost := Vhost} = Grant <- cluster:permissions()]),
    Patterns = group([{Vhost, {Pattern, Compiled}}
                      || {Vhost, Pattern} <- lists:usort([{V, P} || #{vhost := V, pattern := P} <- Policies]),
                         {ok, Compiled} <- [re:compile(Pattern)]]),
    [begin
         {resource, Vhost, queue, Name} = Key = amqqueue:get_name(Queue),
         Info = maps:get(Key, Infos, [{state, down}]) ++ maps:get(Key, Metrics, []),
         (queue(Queue, Info))#{
             vhost => Vhost, name => text(Name), consumers => length(maps:get(Key, Consumers, [])),
             matches => [Pattern || {Pattern, Compiled} <- maps:get(Vhost, Patterns, []),
                                    matches(Name, Compiled)],
             barredReaders => [text(User) || number(messages, Info) > 0,
                                             #{user := User} = Grant <- maps:get(Vhost, Grants, []),
                                             is_barred(Grant, Name)]}
     end || Queue <- Queues].

%% The sizes of the other types are in the metrics.
items(Queue) ->
    case amqqueue:get_type(Queue) of
        rabbit_classic_queue ->
            [state, messages, message_bytes, messages_persistent, message_bytes_persistent];
        _ -> [state, messages]
    end.

queue(Queue, Info) ->
    Effective = case rabbit_policy:effective_definition(Queue) of undefined -> []; Pairs -> Pairs end,
    #{type => terms:queue_type(Queue), durable => amqqueue:is_durable(Queue),
      autoDelete => amqqueue:is_auto_delete(Queue), exclusive => amqqueue:get_exclusive_owner(Queue) =/= none,
      arguments => arguments(amqqueue:get_arguments(Queue)), effective => prelude:as_map(Effective),
      running => not lists:member(field(state, Info), [down, crashed, stopped, minority, noproc, timeout]),
      messages => exact(Queue, number(messages, Info)), bytes => number(message_bytes, Info),
      persistentMessages => number(messages_persistent, Info),
      persistentBytes => number(message_bytes_persistent, Info)}.

%% The statistics of a quorum queue are seconds old, and would show messages that have left.
exact(_, 0) -> 0;
exact(Queue, Count) ->
    try rabbit_quorum_queue = amqqueue:get_type(Queue),
        Query = {rabbit_fifo, query_messages_total, []},
        {ok, Total, _} = ra:consistent_query(amqqueue:get_pid(Queue), Query, 2000),
        Total
    catch _:_ -> Count
    end.

%% The user reads the queue and publishes, but may not publish to the exchange of its moved messages.
is_barred(#{write := Write}, _) when Write =:= <<>>; Write =:= <<".*">> -> false;
is_barred(#{read := Read, write := Write}, Name) ->
    Read =/= <<>> andalso matches(Name, Read) andalso not matches(<<"ts-play.moved.", Name/binary>>, Write).

matches(Name, Pattern) -> (catch re:run(Name, Pattern, [{capture, none}])) =:= match.

%% The indexes of the message stores, by their owners. They have the sizes of the messages.
indexes(Up) ->
    group([{ask(Node, ets, info, [Table, owner]), Table}
           || Node <- Up, Table <- listed(ask(Node, ets, all, [])), is_reference(Table),
              ask(Node, ets, info, [Table, name]) =:= rabbit_msg_store_ets_index]).

largest(Up, Indexes, Vhost) ->
    Large = [{{msg_location, '_', '$1', '_', '_', '$2'}, [{'>', '$1', 0}, {'>', '$2', 65536}], ['$2']}],
    Sizes = [Size || Node <- Up, Store <- [msg_store_persistent, msg_store_transient],
                     Owner <- [ask(Node, rabbit_vhost_msg_store, vhost_store_pid, [Vhost, Store])],
                     Table <- maps:get(Owner, Indexes, []),
                     Size <- listed(ask(Node, ets, select, [Table, Large])), is_integer(Size)],
    lists:max([0 | Sizes]).

clients(Up, Vhosts, Consuming) ->
    % MQTT and AMQP 1.0 consume without a channel, and their processes end if they are asked like one.
    IsChannel = maps:from_list(rows(Up, channel_created)),
    Pids = lists:usort([element(2, element(1, Row)) || Row <- Consuming]),
    Channels = channel_infos([Pid || Pid <- Pids, is_map_key(Pid, IsChannel)]),
    Consumers = group([{proplists:get_value(connection, Info, Pid),
                        #{queue => text(Name), exclusive => element(2, Row) =:= true,
                          globalQos => number(global_prefetch_count, Info) > 0,
                          arguments => arguments(element(7, Row))}}
                       || Row <- Consuming, {{resource, _, _, Name}, Pid, _} <- [element(1, Row)],
                          Info <- [maps:get(Pid, Channels, [])]]),
    [Client#{consumers => maps:get(Pid, Consumers, [])}
     || {Pid, Info} <- rows(Up, connection_created), lists:member(field(vhost, Info), Vhosts),
        Client <- [client(Info)], not is_ours(Client)].

%% A channel rejects the whole query if its version has no global prefetch count.
channel_infos(Pids) ->
    Full = infos(rabbit_channel, [{Pid, [Pid, [connection, global_prefetch_count]]} || Pid <- Pids]),
    maps:merge(Full, infos(rabbit_channel, [{Pid, [Pid, [connection]]} || map_size(Full) =:= 0, Pid <- Pids])).

client(Info) ->
    Words = fun(Keys) ->
        case said(Info, Keys) of [] -> null; Said -> iolist_to_binary(lists:join(" ", Said)) end
    end,
    Protocol = proplists:get_value(protocol, Info),
    #{vhost => field(vhost, Info), user => text(field(user, Info)), protocol => protocol(Protocol),
      label => Words([<<"connection_name">>]), product => Words([<<"product">>, <<"version">>]),
      peer => address(proplists:get_value(peer_host, Info)),
      frameMax => case Protocol of {0, _, _} -> number(frame_max, Info); _ -> 0 end}.

%% What a client has said about itself.
said(Info, Keys) ->
    [text(Value) || Key <- Keys,
                    {_, longstr, Value} <- [lists:keyfind(Key, 1, listed(field(client_properties, Info)))]].

is_ours(#{user := User}) when User =:= <<"ts-play-mover">>; User =:= <<"ts-play-haproxy">> -> true;
is_ours(#{protocol := <<"Direct">>, label := Label}) -> matches(Label, "^(Shovel )?ts-play");
is_ours(_) -> false.

protocol({0, _, _}) -> <<"AMQP 0-9-1">>;
protocol(Any) when Any =:= {1, 0}; Any =:= {1, 0, 0}; element(1, Any) =:= 'AMQP' -> <<"AMQP 1.0">>;
protocol({Name, _}) when is_atom(Name); is_binary(Name) -> text(Name);
protocol(Name) when is_atom(Name); is_binary(Name) -> text(Name);
protocol(Other) -> text(io_lib:format("~w", [Other])).

address({0, 0, 0, 0, 0, 65535, _, _} = Mapped) -> text(inet:ntoa(inet:ipv4_mapped_ipv6_address(Mapped)));
address(Address) when is_tuple(Address) -> text(inet:ntoa(Address));
address(Other) -> attempt(fun() -> text(Other) end, <<"unknown">>).

arguments(Table) -> value(table, listed(Table)).

%% Values that JSON lacks stay distinct, for people to read. They can't be declared from this form.
value(table, Table) when is_list(Table) ->
    maps:from_list([{text(K), value(Type, V)} || {K, Type, V} <- Table]);
value(array, Array) when is_list(Array) -> [value(Type, Value) || {Type, Value} <- Array];
value(decimal, {Scale, Digits}) -> #{decimal => text(io_lib:format("~we-~w", [Digits, Scale]))};
value(_, Large) when is_integer(Large), abs(Large) >= 1 bsl 53 -> integer_to_binary(Large);
value(_, Bytes) when is_binary(Bytes) ->
    case text(Bytes) of Bytes -> Bytes; _ -> #{bytes => base64:encode(Bytes)} end;
value(_, Plain) when is_number(Plain); is_boolean(Plain) -> Plain;
value(void, _) -> null;
value(_, Other) -> text(io_lib:format("~w", [Other])).

%% Bytes that are not UTF-8 are read as Latin-1.
text(Bytes) when is_binary(Bytes) ->
    case unicode:characters_to_binary(Bytes) of
        Bytes -> Bytes;
        _ -> unicode:characters_to_binary(Bytes, latin1)
    end;
text(Other) when is_atom(Other); is_list(Other) -> prelude:text(Other).

%% Calls Module:info side by side. Those that don't answer within 20 s, and 20 ms for each, are left out.
infos(Module, Calls) ->
    Until = job:now_ms() + 20000 + 20 * length(Calls),
    Asked = [{Key, rpc:async_call(node(), Module, info, Args)} || {Key, Args} <- Calls],
    Answers = [{Key, rpc:nb_yield(Call, max(0, Until - job:now_ms()))} || {Key, Call} <- Asked],
    maps:from_list([{Key, Info} || {Key, {value, Info}} <- Answers, is_list(Info)]).

rows(Up, Table) -> [Row || Node <- Up, Row <- listed(ask(Node, ets, tab2list, [Table]))].

ask(Node, Module, Function, Args) -> rpc:call(Node, Module, Function, Args, 5000).

listed(List) when is_list(List) -> List;
listed(_) -> [].

number(Key, Info) -> case field(Key, Info) of Number when is_integer(Number) -> Number; _ -> 0 end.

group(Pairs) ->
    lists:foldr(fun({Key, One}, All) -> All#{Key => [One | maps:get(Key, All, [])]} end, #{}, Pairs).
