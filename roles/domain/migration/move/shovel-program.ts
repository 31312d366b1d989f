import { INLET_PREFIX, MAX_NAME, SHOVEL_PREFIX } from './names.ts';

/** How many queues are moved at the same time. */
const SHOVELS = 8;
/** After this time without a moved message, the move fails. */
const STALL_SECONDS = 60;
const WHY_STUCK = 'the destination may be full, have an alarm, or refuse a message for its size';
/** The most that one shovel holds in memory. */
const PREFETCH = { messages: 500, bytes: 32 * 1024 * 1024 };

/**
 * Erlang for a job, from RabbitMQ 3.10 on. It binds:
 * - `Count(Vhost, Queue)`: the exact number of ready and unacknowledged messages; 0 if there is no such queue.
 * - `Move(Id, Bases, [{Vhost, Queue, ToVhost, ToQueue, MoreKeysOfTheShovel}])`: empties each queue once, and returns how many had messages. `Bases` are
 *   `{Uri, Query}` of the destination, without a virtual host. The counts are kept under `Id`.
 *   A queue that the destination refuses does not keep the others from moving; the move fails at its end.
 * - `StopShovels()`: removes the shovels that an earlier job has left.
 * - `AddInlet(Bases, Vhost, Queue)`: declares the exchange through which messages reach a queue.
 *
 * A shovel acknowledges a message only when the destination has confirmed it. It publishes to a fanout exchange of the queue, so that
 * the routing key stays, on which dead-lettering depends, and the header CC makes no copies. That exchange goes with its binding:
 * if the queue disappears, the shovel fails, where the default exchange would confirm and drop the messages. Otherwise it stays,
 * because consumers such as Celery publish to the exchange of a delivery.
 *
 * An auto-delete queue would go with the shovel, its last consumer, even if that has not emptied it. `Carry` fetches its messages instead.
 *
 * One process adds and removes all shovels, because their supervisor crashes if two do it at once. The counts of quorum queues in
 * the broker's statistics are seconds old, so their leaders are asked.
 */
export const SHOVEL_PROGRAM = `
Called = fun(V, Name) -> ["the queue ", Name, " on ", V] end,
Total = fun(Leader) -> {ok, N, _} = ra:consistent_query(Leader, {rabbit_fifo, query_messages_total, []}, 10000), N end,
Count = fun(V, Name) ->
  Ask = fun() -> case rabbit_amqqueue:lookup(rabbit_misc:r(V, queue, Name)) of
    {error, not_found} -> 0;
    {ok, Q} ->
      N = case amqqueue:get_type(Q) of rabbit_quorum_queue -> Total(amqqueue:get_pid(Q)); _ -> proplists:get_value(messages, rabbit_amqqueue:info(Q, [messages])) end,
      true = is_integer(N), N
  end end,
  try Retry(20, Ask) catch _:Why -> Fail([Called(V, Name), " does not answer: ", Term(Why)]) end
end,
Prefetch = fun(V, Name, N) ->
  try {ok, Q} = rabbit_amqqueue:lookup(rabbit_misc:r(V, queue, Name)), [{_, Bytes}] = rabbit_amqqueue:info(Q, [message_bytes]),
    max(1, min(${PREFETCH.messages}, ${PREFETCH.bytes} * N div max(1, Bytes + 0)))
  catch _:_ -> ${PREFETCH.messages} end
end,
Local = [{<<"amqp://">>, <<>>}],
Uris = fun(Bases, V) -> [iolist_to_binary([Base, "/", [io_lib:format("%~2.16.0B", [Byte]) || <<Byte>> <= V], Query]) || {Base, Query} <- Bases] end,
Inlet = fun(Name) -> case <<"${INLET_PREFIX}", Name/binary>> of Long when byte_size(Long) > ${MAX_NAME} -> <<"${INLET_PREFIX}", (Hex(Name))/binary>>; Short -> Short end end,
ShovelName = fun(Name) -> <<"${SHOVEL_PREFIX}", (Hex(Name))/binary>> end,
StopShovels = fun() ->
  [rabbit_runtime_parameters:clear(proplists:get_value(vhost, P), <<"shovel">>, Name, Me) || P <- rabbit_runtime_parameters:list_component(<<"shovel">>),
    Name <- [proplists:get_value(name, P)], HasPrefix(Name, <<"${SHOVEL_PREFIX}">>)]
end,
Connect = fun Next([Uri | Others], V) ->
  {ok, Params} = amqp_uri:parse(binary_to_list(Uri)),
  case catch amqp_connection:start(Params, Me) of
    {ok, Connection} -> link(Connection), {ok, Channel} = amqp_connection:open_channel(Connection), {Connection, Channel};
    _ when Others =/= [] -> Next(Others, V);
    Why -> Fail(["can't connect to the virtual host ", V, " at ", amqp_uri:remove_credentials(binary_to_list(Uri)), ": ", Term(case Why of {error, Reason} -> Reason; _ -> failed end)])
  end
end,
ChannelTo = fun(Bases, V) ->
  Key = {destination, {Bases, V}},
  get(Key) =:= undefined andalso put(Key, Connect(Uris(Bases, V), V)),
  element(2, get(Key))
end,
Call = fun(Bases, V, Method) ->
  try amqp_channel:call(ChannelTo(Bases, V), Method)
  catch exit:{{shutdown, {server_initiated_close, _, Text}}, _} -> Fail(["the destination answers: ", Text]) end
end,
Disconnect = fun() -> [begin erase(Key), unlink(Connection), catch amqp_connection:close(Connection, 5000) end || {{destination, _} = Key, {Connection, _}} <- get()] end,
Held = fun(Bases, V, Name) -> {_, _, Ready, Consumers} = Call(Bases, V, {'queue.declare', 0, Name, true, false, false, false, false, []}), {Ready, Consumers} end,
AddInlet = fun(Bases, V, Name) ->
  Call(Bases, V, {'exchange.declare', 0, Inlet(Name), <<"fanout">>, false, true, true, false, false, []}),
  Call(Bases, V, {'queue.bind', 0, Name, Inlet(Name), <<>>, false, []})
end,
IsAutoDelete = fun(V, Name) -> case rabbit_amqqueue:lookup(rabbit_misc:r(V, queue, Name)) of
  {ok, Q} -> amqqueue:is_auto_delete(Q);
  _ -> false
end end,
% wait_for_confirms overlooks a refusal that came before it was called.
IsConfirmed = fun(Channel) ->
  Flush = fun Next(Seen) ->
    receive {'basic.ack', _, _} -> Next(Seen); {'basic.nack', _, _, _} -> Next(false) after 0 -> Seen end
  end,
  Flush((catch amqp_channel:wait_for_confirms(Channel, {${STALL_SECONDS}, second})) =:= true)
end,
Carry = fun(Bases, {V, Name, ToV, To, _}, Batch) ->
  Call(Bases, ToV, {'confirm.select', false}),
  Channel = ChannelTo(Bases, ToV),
  amqp_channel:register_confirm_handler(Channel, self()),
  Fetch = fun Next(0, Last) -> Last; Next(Left, Last) -> case Call(Local, V, {'basic.get', 0, Name, false}) of
    {{'basic.get_ok', Tag, _, _, Key, _}, Message} ->
      amqp_channel:cast(Channel, {'basic.publish', 0, Inlet(To), Key, false, false}, Message),
      Next(Left - 1, Tag);
    _ -> Last
  end end,
  Fetched = Fetch(Batch, none),
  case {Fetched, IsConfirmed(Channel)} of
    {none, _} -> ok;
    {Last, true} -> Call(Local, V, {'basic.ack', Last, true});
    _ -> Fail(["the messages of ", Called(V, Name), " are not confirmed: ${WHY_STUCK}"])
  end
end,
Begin = fun(Bases, {{V, Name, ToV, To, More} = Item, N}) ->
  {Before, _} = Held(Bases, ToV, To),
  AddInlet(Bases, ToV, To),
  Taken = max(N, Count(V, Name)),
  Batch = Prefetch(V, Name, N),
  IsCarried = IsAutoDelete(V, Name),
  IsCarried orelse (ok = rabbit_runtime_parameters:set(V, <<"shovel">>, ShovelName(Name), [
    {<<"src-protocol">>, <<"amqp091">>}, {<<"src-uri">>, Uris(Local, V)}, {<<"src-queue">>, Name}, {<<"src-prefetch-count">>, Batch},
    {<<"dest-protocol">>, <<"amqp091">>}, {<<"dest-uri">>, Uris(Bases, ToV)}, {<<"dest-exchange">>, Inlet(To)},
    {<<"ack-mode">>, <<"on-confirm">>}, {<<"reconnect-delay">>, 1} | More], none)),
  #{item => Item, taken => Taken, before => Before, left => Taken, carried => IsCarried, batch => Batch}
end,
Begun = fun(Bases, One) ->
  try [Begin(Bases, One)] catch throw:{said, <<"the destination answers", _/binary>> = Words} ->
    put(refusals, [Words | get(refusals)]), Disconnect(), []
  end
end,
Finish = fun(Id, Bases, #{item := {V, Name, ToV, To, _}, taken := Taken, before := Before, left := Left}) ->
  rabbit_runtime_parameters:clear(V, <<"shovel">>, ShovelName(Name), Me),
  % A busy quorum queue says 0 instead of answering late.
  {After, Consumers} = case Held(Bases, ToV, To) of {0, 0} -> timer:sleep(200), Held(Bases, ToV, To); Answer -> Answer end,
  Moved = #{vhost => ToV, name => To, taken => Taken - Left, arrived => After - Before, consumed => Consumers > 0},
  application:set_env(ts_play, {moved, Id}, [Moved | application:get_env(ts_play, {moved, Id}, [])])
end,
Stuck = fun(#{item := {V, Name, _, _, _}, left := Left}) ->
  State = case catch rabbit_shovel_status:lookup({V, ShovelName(Name)}) of
    Info when is_list(Info) -> case proplists:get_value(info, Info) of {terminated, Why} -> Term(Why); {running, More} -> Term(proplists:get_value(blocked_status, More, running)); Other -> Term(Other) end;
    _ -> "can't connect"
  end,
  [" ", Called(V, Name), " still has ", integer_to_list(Left), " (shovel: ", State, ");"]
end,
Pump = fun
  Loop(_, _, [], [], _) -> ok;
  Loop(Id, Bases, [First | Waiting], Active, _) when length(Active) < ${SHOVELS} -> Loop(Id, Bases, Waiting, Begun(Bases, First) ++ Active, Now());
  Loop(Id, Bases, Waiting, Active, Since) ->
    [Carry(Bases, Item, Batch) || #{carried := true, item := Item, batch := Batch} <- Active],
    Seen = [One#{left := Count(V, Name)} || #{item := {V, Name, _, _, _}} = One <- Active],
    {Empty, Busy} = lists:partition(fun(#{left := Left}) -> Left =:= 0 end, Seen),
    [Finish(Id, Bases, One) || One <- Empty],
    Empty =:= [] andalso timer:sleep(50),
    case {Seen =:= Active, Now() - Since > ${STALL_SECONDS * 1000}} of
      {false, _} -> Loop(Id, Bases, Waiting, Busy, Now());
      {true, false} -> Loop(Id, Bases, Waiting, Busy, Since);
      {true, true} ->
        Words = lists:map(Stuck, Busy),
        [catch Finish(Id, Bases, One) || One <- Busy],
        Fail(["no message has moved for ${STALL_SECONDS} s:", Words, " ${WHY_STUCK}"])
    end
end,
Move = fun(Id, Bases, Items) ->
  StopShovels(),
  Work = [Pair || {_, N} = Pair <- Each(fun({V, Name, _, _, _} = Item) -> {Item, Count(V, Name)} end, Items), N > 0],
  put(refusals, []),
  try Pump(Id, Bases, lists:reverse(lists:keysort(2, Work)), [], Now()) after catch StopShovels(), Disconnect() end,
  get(refusals) =:= [] orelse Fail(lists:join("; ", lists:sublist(get(refusals), 5))),
  length(Work)
end`;
