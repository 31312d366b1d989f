/**
 * Erlang that keeps the definitions of a virtual host in its record while queues are replaced, and declares them again. It binds:
 * - `Save`, `Saved`: the classic queues, each as `{Name, Arguments, Dropped, Bindings}`. `Save` also keeps what depends on their
 *   bindings: auto-delete exchanges, and the rings of consistent-hash exchanges.
 * - `Recreate(Vhost, Queue, Make)`: declares a missing one with `AsQuorum`, or with `AnyType(Id)`, which falls back to the classic
 *   queue. Then it binds it.
 * - `Surround(Vhost, Work)`: puts back the exchanges before `Work`, and their bindings and rings after it.
 * - `Retire`: from now on clients may change the definitions, so that only a queue with waiting messages is declared again.
 * - `Return(Id, Vhost)`: moves all waiting messages back.
 * - `MendInlets`: declares the exchanges of moved messages, which an earlier release deleted after each move.
 * - `Note(Id, Words)`: a warning for the end of the run.
 */
export const SAVED_PROGRAM = `
Note = fun(Id, Words) ->
  global:trans({ts_play_notes, self()}, fun() ->
    Earlier = application:get_env(ts_play, {notes, Id}, []),
    application:set_env(ts_play, {notes, Id}, lists:usort([iolist_to_binary(Words) | Earlier]))
  end, [node()])
end,
Reason = fun({said, Words}) -> Words; (Why) -> Term(Why) end,
IsClassic = fun(V, Name) -> TypeOf(V, Name) =:= rabbit_classic_queue end,
Without = fun(Args, Keys) -> [Arg || {Key, _, _} = Arg <- Args, not lists:member(Key, Keys)] end,
Stored = fun(V, Key) -> case Record(V) of #{Key := Packed} -> Unpack(Packed); _ -> [] end end,
Store = fun(V, Lists) ->
  Remember(V, maps:map(fun(_, List) -> base64:encode(term_to_binary(List, [compressed])) end, Lists))
end,
Saved = fun(V) -> Stored(V, <<"queues">>) end,
BindingsOf = fun(V, Name) ->
  [{Source, Key, Args} || {binding, {resource, _, _, From} = Source, Key, _, Args} <-
    rabbit_binding:list_for_destination(rabbit_misc:r(V, queue, Name)), From =/= <<>>]
end,
Around = fun(V) ->
  Fleeting = [One || {_, _, _, true, _, _} = One <- Exchanges(V)],
  [{exchange, One} || One <- Fleeting] ++
  [One || {Name, _, _, _, _, _} <- Fleeting, One <- rabbit_binding:list_for_destination(Name)] ++
  [{ring, One} || One <- Rings(V)]
end,
Save = fun(V, Queues) ->
  Earlier = Saved(V),
  Store(V, #{
    <<"queues">> => Earlier ++ [{Name, amqqueue:get_arguments(Find(V, Name)), Dropped, BindingsOf(V, Name)} ||
      [Name, Dropped] <- Queues, IsClassic(V, Name), not lists:keymember(Name, 1, Earlier)],
    <<"around">> => case Stored(V, <<"around">>) of [] -> Around(V); Known -> Known end})
end,
Retire = fun(V) ->
  Store(V, #{<<"queues">> => [], <<"around">> => [], <<"retired">> => Saved(V) ++ Stored(V, <<"retired">>)})
end,
AsQuorum = fun(V, {Name, Args, Dropped, _}) -> Declare(V, Name, Without(Args, Dropped)) end,
AsClassic = fun(V, Name, Args) ->
  Typed = rabbit_misc:set_table_value(Args, <<"x-queue-type">>, longstr, <<"classic">>),
  case catch rabbit_amqqueue:declare(rabbit_misc:r(V, queue, Name), true, false, Typed, none, Me) of
    {Made, _} when Made =:= new; Made =:= existing -> ok;
    Other -> Fail(["the broker refuses ", Called(V, Name), ", also as a classic queue: ", Term(Other)])
  end
end,
AnyType = fun(Id) -> fun(V, {Name, Args, Dropped, _} = One) ->
  try AsQuorum(V, One) catch _:Why ->
    try AsClassic(V, Name, Args) catch throw:_ -> AsClassic(V, Name, Without(Args, Dropped)) end,
    Note(Id, [Called(V, Name), " is a classic queue again, because it can't be a quorum queue: ", Reason(Why)])
  end
end end,
% A queue whose node is down has its bindings, and takes no new ones.
Recreate = fun(V, {Name, _, _, Bindings} = One, Make) ->
  Find(V, Name) =:= none andalso Make(V, One),
  [Bind(Source, Key, rabbit_misc:r(V, queue, Name), Args) ||
    {Source, Key, Args} <- Bindings -- BindingsOf(V, Name)]
end,
Surround = fun(V, Work) ->
  Known = Stored(V, <<"around">>),
  [AddExchange(One) || {exchange, One} <- Known],
  Work(),
  [Bind(Source, Key, To, Args) || {binding, Source, Key, To, Args} <- Known,
    element(1, rabbit_exchange:lookup(To)) =:= ok],
  [Arrange(One) || {ring, One} <- Known]
end,
Return = fun(Id, V) ->
  Known = Saved(V) ++ Stored(V, <<"retired">>),
  [Recreate(V, case lists:keyfind(Name, 1, Known) of false -> {Name, [], [], []}; One -> One end, AnyType(Id)) ||
    Name <- Staged(V), Find(V, Name) =:= none, Filled(Staging(V), [Name, Expired(Name)]) =/= []],
  MoveBack(Id, V, Staged(V))
end,
MendInlets = fun(V, Queues) ->
  Moved = [Name || [Name, _] <- Queues, not IsClassic(V, Name)] ++ Staged(V),
  Bare = [Name || Name <- lists:usort(Moved),
    {error, _} <- [rabbit_exchange:lookup(rabbit_misc:r(V, exchange, Inlet(Name)))]],
  [catch AddInlet(Local, V, Name) || Name <- Filled(V, Bare)],
  Disconnect()
end`;
