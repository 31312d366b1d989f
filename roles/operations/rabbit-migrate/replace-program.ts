/**
 * Erlang that replaces the classic queues of a closed virtual host. It binds `TryArguments`, `Replace`, `Refill` and `Restore`.
 *
 * Arguments and bindings are in the record of the virtual host before a queue is deleted. Only an empty queue without consumers is
 * deleted, which the queue checks itself. While queues are missing:
 * - other queues with a dead-letter exchange are suspended, because the broker drops dead letters without a route;
 * - auto-delete exchanges are bound to one of ours, because they would go with their last binding.
 */
export const REPLACE_PROGRAM = `
TryArguments = fun(V, Queues) ->
  Kinds = maps:from_list([{lists:sort([Key || {Key, _, _} <- Args]), {Name, Args}} || [Name, Dropped] <- Queues, IsClassic(V, Name),
    Args <- [Without(amqqueue:get_arguments(Find(V, Name)), [<<"x-queue-type">> | Dropped])], Args =/= []]),
  Each(fun({Name, Args}) ->
    Trial = <<"ts-play.trial.", (Hex(Name))/binary>>,
    try Declare(Staging(V), Trial, Args) catch throw:{said, Words} -> Fail([Called(V, Name), " can't be a quorum queue with its arguments: ", Words]) end,
    case Find(Staging(V), Trial) of none -> ok; Q -> rabbit_amqqueue:delete(Q, false, false, Me) end
  end, maps:values(Kinds))
end,
Keeper = <<"ts-play.keeper">>,
Keep = fun(V) ->
  Ways = maps:from_list([{Source, {Key, Args}} || {_, _, _, Bindings} <- Saved(V), {Source, Key, Args} <- Bindings]),
  [Bind(Source, Key, Fanout(V, Keeper), Args) || {Source, {Key, Args}} <- maps:to_list(Ways),
    {ok, X} <- [rabbit_exchange:lookup(Source)], [{auto_delete, true}] <- [rabbit_exchange:info(X, [auto_delete])]]
end,
% A process beside each queue resumes it, also if this node dies.
Suspend = fun(V, Except) ->
  Job = self(),
  Others = [NameOf(Q) || Q <- rabbit_amqqueue:list(V), amqqueue:get_type(Q) =/= rabbit_stream_queue, DeadLetters(Q)] -- Except,
  [begin
    Process = amqqueue:get_pid(Q),
    {Guard, Ref} = spawn_monitor(amqqueue:qnode(Q), fun() ->
      Watch = monitor(process, Job),
      catch sys:suspend(Process, 10000),
      Job ! {suspended, self()},
      receive resume -> ok; {'DOWN', Watch, _, _, _} -> ok end,
      catch sys:resume(Process, 10000)
    end),
    receive {suspended, Guard} -> ok after 15000 -> ok end,
    {Guard, Ref}
  end || Name <- Filled(V, Others), Q <- [Find(V, Name)], Q =/= none]
end,
Resume = fun(Guards) -> [begin Guard ! resume, receive {'DOWN', Ref, _, _, _} -> ok end end || {Guard, Ref} <- Guards] end,
Restore = fun(Id, V) ->
  Surround(V, fun() ->
    Each(fun(One) -> Recreate(V, One, AnyType(Id)) end, Saved(V)),
    rabbit_exchange:delete(rabbit_misc:r(V, exchange, Keeper), false, Me)
  end)
end,
% Queues that expire are filled last. Asking an empty one for a message counts as a use.
Refill = fun(Id, V) ->
  {Expiring, Lasting} = ByExpiry(V, [Name || {Name, _, _, _} <- Saved(V)]),
  Surround(V, fun() -> ok end),
  MoveBack(Id, V, Lasting),
  Surround(V, fun() -> [begin
    Recreate(V, One, AsQuorum),
    Count(V, Name) =:= 0 andalso (catch Call(Local, V, {'basic.get', 0, Name, false})),
    Disconnect()
  end || {Name, _, _, _} = One <- Saved(V), lists:member(Name, Expiring)] end),
  Return(Id, V)
end,
Replace = fun Again(Id, V, Tries) ->
  Names = [Name || {Name, _, _, _} <- Saved(V), IsClassic(V, Name)],
  Empty = fun() -> case Filled(V, Names) of [] -> ok; Some -> Unseal(V), MoveOut(Id, V, Some) end, Seal(V) end,
  Empty(),
  Keep(V),
  Guards = Suspend(V, Names),
  % Dead letters came until now. A queue that still has messages could dead-letter one to a missing queue.
  try Guards =:= [] orelse Empty(),
  Filled(V, Names) =:= [] andalso Each(fun({Name, _, _, _} = One) ->
    IsClassic(V, Name) andalso rabbit_amqqueue:delete(Find(V, Name), true, true, Me),
    Recreate(V, One, AsQuorum)
  end, Saved(V))
  after Resume(Guards) end,
  case [Name || Name <- Names, IsClassic(V, Name)] of
    [] -> rabbit_exchange:delete(rabbit_misc:r(V, exchange, Keeper), false, Me);
    [Name | _] = Left when Tries =:= 1 -> Fail([Called(V, hd(Filled(V, Left) ++ [Name])), " keeps getting messages or consumers, although its virtual host is closed"]);
    _ -> Again(Id, V, Tries - 1)
  end
end`;
