/**
 * Erlang, from RabbitMQ 3.10 on, that binds these functions:
 * - `Pack`: a term as text that is the same in all versions of Erlang. `Unpack` reverses it.
 * - `Exchanges(Vhost)`: each as `{Name, Type, Durable, AutoDelete, Internal, Arguments}`.
 * - `Ring(Name)`: the bindings of a consistent-hash exchange, in the order in which they make its ring.
 *   Of several bindings to one destination, only the first has a weight. `Rings(Vhost)` has all rings.
 */
export const READ_TERMS = `
Pack = fun(Any) -> base64:encode(term_to_binary(Any, [{minor_version, 2}])) end,
Unpack = fun(Packed) -> binary_to_term(base64:decode(Packed)) end,
Exchanges = fun(V) ->
  [{Name, rabbit_data_coercion:to_binary(Type), Durable, AutoDelete, Internal, Args} ||
    Info <- rabbit_exchange:info_all(V, [name, type, durable, auto_delete, internal, arguments]),
    [{_, Name}, {_, Type}, {_, Durable}, {_, AutoDelete}, {_, Internal}, {_, Args}] <- [Info]]
end,
Ring = fun({resource, V, exchange, Name} = Source) ->
  Buckets = case catch rabbit_exchange_type_consistent_hash:ring_state(V, Name) of
    {ok, State} -> lists:sort(maps:to_list(element(3, State)));
    _ -> []
  end,
  Shares = lists:foldl(fun({Bucket, To}, Known) ->
    {First, Weight} = maps:get(To, Known, {Bucket, 0}),
    Known#{To => {First, Weight + 1}}
  end, #{}, Buckets),
  [Binding || {_, _, _, Binding} <- lists:sort([{First, To, Key =/= integer_to_binary(Weight), One} ||
    {binding, _, Key, To, _} = One <- rabbit_binding:list_for_source(Source),
    {First, Weight} <- [maps:get(To, Shares, {last, 0})]])]
end,
Rings = fun(V) -> [Ring(Name) || {Name, <<"x-consistent-hash">>, _, _, _, _} <- Exchanges(V)] end`;

/**
 * Erlang that needs {@link READ_TERMS} and `Me`. It binds:
 * - `AddExchange`: declares one of `Exchanges` unless it exists.
 * - `Arrange(Bindings)`: gives a consistent-hash exchange these bindings, in this order, as far as their
 *   destinations exist. Each destination is unbound and bound again, which puts it at the end of the ring.
 */
export const WRITE_TERMS = `
AddExchange = fun({Name, Type, Durable, AutoDelete, Internal, Args}) ->
  element(1, rabbit_exchange:lookup(Name)) =:= ok orelse
    rabbit_exchange:declare(Name, rabbit_exchange:check_type(Type), Durable, AutoDelete, Internal, Args, Me),
  {ok, _} = rabbit_exchange:lookup(Name)
end,
Arrange = fun([]) -> ok; ([{binding, Source, _, _, _} | _] = Bindings) ->
  Bound = [One || One <- Bindings, rabbit_binding:add(One, Me) =:= ok],
  Order = fun(List) -> lists:foldr(fun({binding, _, _, To, _}, Later) -> [To | Later -- [To]] end, [], List) end,
  Wanted = Order(Bound),
  [begin
    Own = [One || {binding, _, _, End, _} = One <- Bound, End =:= To],
    [ok = rabbit_binding:remove(One, Me) || One <- Own],
    [ok = rabbit_binding:add(One, Me) || One <- Own]
  end || [To || To <- Order(Ring(Source)), lists:member(To, Wanted)] =/= Wanted, To <- Wanted]
end`;
