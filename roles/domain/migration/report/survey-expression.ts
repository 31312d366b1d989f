/**
 * Erlang that binds `J` to a `Survey`, or to null while the broker does not run. It reads no message: the index of the message
 * store has their sizes. Queues and channels are asked side by side, and those that don't answer in time are left without counts.
 * @param isFull false leaves out what takes time: counts, sizes, clients, plugins and disks
 */
export const surveyExpression = (isFull: boolean) => `
T = fun(F, D) -> try F() catch _:_ -> D end end,
B = fun(A) when is_atom(A) -> atom_to_binary(A, utf8); (X) when is_binary(X) -> case unicode:characters_to_binary(X) of X -> X; _ -> unicode:characters_to_binary(X, latin1) end; (L) -> unicode:characters_to_binary(L) end,
G = fun proplists:get_value/2,
Int = fun(K, L) -> case G(K, L) of I when is_integer(I) -> I; _ -> 0 end end,
N = fun F([{_, _} | _] = L) -> maps:from_list([{B(K), F(V)} || {K, V} <- L]); F(L) when is_list(L) -> [F(E) || E <- L]; F(M) when is_map(M) -> maps:from_list([{B(K), F(V)} || {K, V} <- maps:to_list(M)]); F(undefined) -> null; F(X) when is_binary(X) -> B(X); F(X) -> X end,
Table = fun(X) when X =:= []; X =:= undefined; X =:= '' -> #{}; (X) -> N(X) end,
% Values that JSON lacks stay distinct, for people to read. They can't be declared from this form.
Value = fun
  F(table, L) when is_list(L) -> maps:from_list([{B(K), F(Type, V)} || {K, Type, V} <- L]);
  F(array, L) when is_list(L) -> [F(Type, V) || {Type, V} <- L];
  F(decimal, {Scale, V}) -> #{decimal => B(io_lib:format("~we-~w", [V, Scale]))};
  F(_, V) when is_integer(V), abs(V) >= 1 bsl 53 -> integer_to_binary(V);
  F(_, V) when is_binary(V) -> case B(V) of V -> V; _ -> #{bytes => base64:encode(V)} end;
  F(_, V) when is_number(V); is_boolean(V) -> V;
  F(void, _) -> null;
  F(_, V) -> B(io_lib:format("~w", [V]))
end,
Args = fun(A) when is_list(A) -> Value(table, A); (_) -> #{} end,
Each = fun(M, F, Calls) ->
  Until = erlang:monotonic_time(millisecond) + 20000,
  Keys = [{K, rpc:async_call(node(), M, F, A)} || {K, A} <- Calls],
  maps:from_list([{K, I} || {K, Key} <- Keys, {value, I} <- [rpc:nb_yield(Key, max(0, Until - erlang:monotonic_time(millisecond)))], is_list(I)])
end,
Group = fun(Pairs) -> lists:foldr(fun({K, V}, M) -> M#{K => [V | maps:get(K, M, [])]} end, #{}, Pairs) end,
Survey = fun() ->
Up = [Node || ${isFull}, Node <- T(fun() -> rabbit_nodes:list_running() end, T(fun() -> rabbit_mnesia:cluster_nodes(running) end, [node()]))],
Rows = fun(Name) -> lists:append([L || Node <- Up, L <- [rpc:call(Node, ets, tab2list, [Name], 5000)], is_list(L)]) end,
Vhosts = [V || V <- rabbit_vhost:list_names(), binary:match(V, <<"ts-play-migration:">>) =/= {0, 18}],
Policy = fun(X) -> #{vhost => G(vhost, X), name => G(name, X), pattern => G(pattern, X), applyTo => B(G('apply-to', X)), priority => G(priority, X), definition => Table(G(definition, X))} end,
Policies = [Policy(X) || V <- Vhosts, X <- rabbit_policy:list(V)],
Operator = [Policy(X) || V <- Vhosts, X <- rabbit_policy:list_op(V)],
Patterns = Group([{V, {P, C}} || {V, P} <- lists:usort([{V, P} || #{vhost := V, pattern := P} <- Policies ++ Operator]), {ok, C} <- [re:compile(P)]]),
Listed = maps:values(maps:from_list([{amqqueue:get_name(X), X} || V <- Vhosts, X <- rabbit_amqqueue:list_down(V) ++ rabbit_amqqueue:list(V)])),
Counts = Each(rabbit_amqqueue, info, [{amqqueue:get_name(X), [X, [state, messages, message_bytes, messages_persistent, message_bytes_persistent]]} || ${isFull}, X <- Listed, amqqueue:get_type(X) =:= rabbit_classic_queue]),
Stats = Each(rabbit_amqqueue, info, [{amqqueue:get_name(X), [X, [state, messages]]} || ${isFull}, X <- Listed, amqqueue:get_type(X) =/= rabbit_classic_queue]),
Consuming = Rows(consumer_created),
Consumed = Group([{element(1, element(1, R)), one} || R <- Consuming]),
Metrics = maps:from_list([{element(1, R), element(2, R)} || R <- Rows(queue_metrics)]),
% The statistics of a quorum queue are seconds old, and would show messages that have left.
Exact = fun(X, Count) when Count > 0 -> try rabbit_quorum_queue = amqqueue:get_type(X), {ok, Total, _} = ra:consistent_query(amqqueue:get_pid(X), fun rabbit_fifo:query_messages_total/1, 2000), Total catch _:_ -> Count end; (_, Count) -> Count end,
Grants = maps:from_list([{V, [{G(user, P), G(read, P), G(write, P)} || P <- rabbit_auth_backend_internal:list_vhost_permissions(V)]}
  || ${isFull}, V <- Vhosts]),
Allows = fun(Pattern, Name) -> Pattern =/= <<>> andalso (catch re:run(Name, Pattern, [{capture, none}])) =:= match end,
Barred = fun(V, Name) -> [B(User) || {User, Read, Write} <- maps:get(V, Grants, []), Write =/= <<>>, Write =/= <<".*">>,
  Allows(Read, Name), not Allows(Write, <<"ts-play.moved.", Name/binary>>)] end,
Queue = fun(X) ->
  {resource, V, queue, Name} = R = amqqueue:get_name(X),
  I = maps:get(R, Counts, maps:get(R, Stats, [{state, down}]) ++ maps:get(R, Metrics, [])),
  #{vhost => V, name => B(Name), type => case amqqueue:get_type(X) of rabbit_classic_queue -> classic; rabbit_quorum_queue -> quorum; rabbit_stream_queue -> stream; Other -> Other end, durable => amqqueue:is_durable(X), autoDelete => amqqueue:is_auto_delete(X), exclusive => amqqueue:get_exclusive_owner(X) =/= none,
    arguments => Args(amqqueue:get_arguments(X)), effective => Table(rabbit_policy:effective_definition(X)),
    matches => [P || {P, C} <- maps:get(V, Patterns, []), re:run(Name, C, [{capture, none}]) =:= match],
    running => not lists:member(G(state, I), [down, crashed, stopped, minority, noproc, timeout]),
    consumers => length(maps:get(R, Consumed, [])), barredReaders => [User || Int(messages, I) > 0, User <- Barred(V, Name)],
    messages => Exact(X, Int(messages, I)), bytes => Int(message_bytes, I), persistentMessages => Int(messages_persistent, I), persistentBytes => Int(message_bytes_persistent, I)}
end,
Indexes = [{Node, rpc:call(Node, ets, info, [Tab, owner], 5000), Tab} || Node <- Up, Tabs <- [rpc:call(Node, ets, all, [], 5000)], is_list(Tabs), Tab <- Tabs, is_reference(Tab), rpc:call(Node, ets, info, [Tab, name], 5000) =:= rabbit_msg_store_ets_index],
Largest = fun(V) -> lists:max([0 | [Size || {Node, Owner, Tab} <- Indexes, Store <- [msg_store_persistent, msg_store_transient], rpc:call(Node, rabbit_vhost_msg_store, vhost_store_pid, [V, Store], 5000) =:= Owner,
  Sizes <- [rpc:call(Node, ets, select, [Tab, [{{msg_location, '_', '$1', '_', '_', '$2'}, [{'>', '$1', 0}, {'>', '$2', 65536}], ['$2']}]], 5000)], is_list(Sizes), Size <- Sizes, is_integer(Size)]]) end,
% MQTT and AMQP 1.0 consume without a channel, and their processes end if they are asked like one.
IsChannel = maps:from_list(Rows(channel_created)),
Channels = Each(rabbit_channel, info, [{C, [C, [connection, global_prefetch_count]]}
  || C <- lists:usort([element(2, element(1, R)) || R <- Consuming]), is_map_key(C, IsChannel)]),
Consumers = Group([{proplists:get_value(connection, I, C), #{queue => B(Name), exclusive => element(2, R) =:= true,
    globalQos => Int(global_prefetch_count, I) > 0, arguments => Args(element(7, R))}}
  || R <- Consuming, {{resource, _, _, Name}, C, _} <- [element(1, R)], I <- [maps:get(C, Channels, [])]]),
Said = fun(I, Keys) -> case [B(V) || L <- [G(client_properties, I)], is_list(L), K <- Keys, {_, longstr, V} <- [lists:keyfind(K, 1, L)]] of [] -> null; Words -> iolist_to_binary(lists:join(" ", Words)) end end,
Address = fun({0, 0, 0, 0, 0, 65535, _, _} = A) -> B(inet:ntoa(inet:ipv4_mapped_ipv6_address(A))); (A) when is_tuple(A) -> B(inet:ntoa(A)); (A) -> T(fun() -> B(A) end, <<"unknown">>) end,
Protocol = fun
  ({0, _, _}) -> <<"AMQP 0-9-1">>;
  (P) when P =:= {1, 0}; P =:= {1, 0, 0}; element(1, P) =:= 'AMQP' -> <<"AMQP 1.0">>;
  ({Name, _}) when is_atom(Name); is_binary(Name) -> B(Name);
  (P) when is_atom(P); is_binary(P) -> B(P);
  (P) -> B(io_lib:format("~w", [P]))
end,
IsOurs = fun(I) ->
  Label = Said(I, [<<"connection_name">>]),
  G(user, I) =:= <<"ts-play-mover">> orelse is_binary(Label) andalso
    Protocol(G(protocol, I)) =:= <<"Direct">> andalso re:run(Label, "^(Shovel )?ts-play") =/= nomatch
end,
Client = fun(Pid, I) -> #{vhost => G(vhost, I), user => B(G(user, I)), protocol => Protocol(G(protocol, I)), label => Said(I, [<<"connection_name">>]), product => Said(I, [<<"product">>, <<"version">>]), peer => Address(G(peer_host, I)), frameMax => case G(protocol, I) of {0, _, _} -> Int(frame_max, I); _ -> 0 end, consumers => maps:get(Pid, Consumers, [])} end,
IsOwn = fun(Name) -> binary:match(Name, <<"ts-play.moved.">>) =:= {0, 14} end,
#{
version => B(rabbit_misc:version()),
maxMessageSize => application:get_env(rabbit, max_message_size, 134217728),
permitted => application:get_env(rabbit, permit_deprecated_features, #{}),
plugins => #{enabled => T(fun() -> rabbit_plugins:read_enabled(rabbit_plugins:enabled_plugins_file()) end, []), available => T(fun() -> [element(2, P) || ${isFull}, P <- rabbit_plugins:list(rabbit_plugins:plugins_dir())] end, [])},
disks => [#{node => Node, free => Free, limit => Limit} || Node <- Up, Free <- [rpc:call(Node, rabbit_disk_monitor, get_disk_free, [], 5000)], is_integer(Free), Limit <- [rpc:call(Node, rabbit_disk_monitor, get_disk_free_limit, [], 5000)], is_integer(Limit)],
listeners => lists:usort([B(element(3, L)) || ${isFull}, L <- rabbit_networking:active_listeners()]),
vhosts => [#{name => V, largest => Largest(V),
  defaultType => T(fun() -> B(maps:get(default_queue_type, vhost:get_metadata(rabbit_vhost:lookup(V)))) end, null)} || V <- Vhosts],
queues => lists:map(Queue, Listed),
exchanges => [#{vhost => V, name => B(Name), type => B(G(type, I)), durable => G(durable, I), auto_delete => G(auto_delete, I), internal => G(internal, I), arguments => Args(G(arguments, I))} || V <- Vhosts, I <- rabbit_exchange:info_all(V, [name, type, durable, auto_delete, internal, arguments]), {resource, _, _, Name} <- [G(name, I)], Name =/= <<>>, not IsOwn(Name)],
bindings => [#{vhost => V, source => B(S), destination => B(D), destination_type => Kind, routing_key => B(K), arguments => Args(A)} || V <- Vhosts, {binding, {resource, _, _, S}, K, {resource, _, Kind, D}, A} <- rabbit_binding:list(V), S =/= <<>>, not IsOwn(S)],
policies => Policies,
operatorPolicies => Operator,
links => [#{vhost => V, component => C, name => Name} || V <- Vhosts, X <- rabbit_runtime_parameters:list(V), C <- [G(component, X)], C =:= <<"shovel">> orelse C =:= <<"federation-upstream">>, Name <- [G(name, X)], binary:match(Name, <<"ts-play">>) =/= {0, 7}],
clients => [Client(Pid, I) || {Pid, I} <- Rows(connection_created), not IsOurs(I), lists:member(G(vhost, I), Vhosts)]
}
end,
J = case T(fun() -> rabbit:is_running() andalso not rabbit:is_booting() end, false) of true -> Survey(); _ -> null end,`;
