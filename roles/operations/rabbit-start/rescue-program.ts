import { CLOSE_TO_CLIENTS } from '../../domain/rabbitmq/erlang/close-to-clients.ts';

/** Erlang for `runActions` that keeps all clients away from a broker until it restarts. */
export const FENCE = `Do = fun(_) -> ${CLOSE_TO_CLIENTS} end`;

/**
 * Erlang for `runActions` on a stale node, whose action is a node of the side that is kept. It empties each queue that this node
 * leads and whose content its restart would discard: the other side has another leader for it, or does not have it. A message is
 * acknowledged here only after its confirm there, so an interrupted move can be repeated.
 *
 * Both connections are direct ones, which need no port and no password. The header CC is removed, because the default exchange
 * would route by it again.
 */
export const RESCUE = `
Fail = fun(Parts) -> error(unicode:characters_to_list(Parts)) end,
Title = fun(Q) -> {resource, V, queue, N} = amqqueue:get_name(Q), [N, " (vhost ", V, ")"] end,
Leader = fun(Q) -> case amqqueue:get_pid(Q) of {_, N} -> N; none -> none; P -> node(P) end end,
IsClassic = fun(Q) -> amqqueue:get_type(Q) =:= rabbit_classic_queue end,
Theirs = fun(Kept, Name) ->
  case erpc:call(Kept, rabbit_amqqueue, lookup, [Name]) of
    {ok, Q} -> Q;
    _ -> case erpc:call(Kept, rabbit_amqqueue, not_found_or_absent_dirty, [Name]) of
      {absent, Q, _} -> Q;
      not_found -> none
    end
  end
end,
Survives = fun(none) -> false; (Q) ->
  case IsClassic(Q) of
    true -> Leader(Q) =:= node();
    false -> lists:member(node(), case maps:get(nodes, amqqueue:get_type_state(Q)) of
      M when is_map(M) -> maps:keys(M);
      L -> L
    end)
  end
end,
Size = fun(Node, Q, Item) ->
  case erpc:call(Node, rabbit_amqqueue, info, [Q, [Item]]) of [{_, N}] when is_integer(N) -> N; _ -> 0 end
end,
RefuseOverflow = fun(Kept, Ours, Target) ->
  [Fail(["the messages of ", Title(Ours), " would exceed its ", Key, ": consume some, or raise the limit"])
   || {Key, Item} <- [{<<"max-length">>, messages}, {<<"max-length-bytes">>, message_bytes}],
      Argument <- [rabbit_misc:table_lookup(amqqueue:get_arguments(Target), <<"x-", Key/binary>>)],
      Limit <- [rabbit_policy:get(Key, Target) | [N || {_, N} <- [Argument]]], is_integer(Limit),
      Size(node(), Ours, Item) + Size(Kept, Target, Item) > Limit]
end,
Target = fun(Kept, Q) ->
  Name = amqqueue:get_name(Q),
  Theirs(Kept, Name) =:= none andalso erpc:call(Kept, rabbit_amqqueue, declare,
    [Name, amqqueue:is_durable(Q), amqqueue:is_auto_delete(Q), amqqueue:get_arguments(Q), none, <<"ts-play">>]),
  Found = Theirs(Kept, Name),
  (Found =:= none orelse Survives(Found)) andalso Fail(["the other side can't declare ", Title(Q)]),
  Found
end,
WithChannel = fun(Node, Vhost, Use) ->
  {ok, Local} = amqp_uri:parse("amqp://"),
  case amqp_connection:start(setelement(5, setelement(4, Local, Vhost), Node)) of
    {ok, Connection} ->
      try {ok, Channel} = amqp_connection:open_channel(Connection), Use(Channel)
      after catch amqp_connection:close(Connection, 5000) end;
    _ -> Fail([atom_to_list(Node), " does not serve the vhost ", Vhost, ": rabbitmqctl add_vhost creates it"])
  end
end,
Get = fun Again(_, _, 0) -> []; Again(From, Name, Left) ->
  case amqp_channel:call(From, {'basic.get', 0, Name, false}) of
    {'basic.get_empty', _} -> [];
    {Ok, Message} -> [{element(2, Ok), Message} | Again(From, Name, Left - 1)]
  end
end,
WithoutCopies = fun({amqp_msg, Properties, Body}) when is_list(element(4, Properties)) ->
  {amqp_msg, setelement(4, Properties, lists:keydelete(<<"CC">>, 1, element(4, Properties))), Body};
  (Message) -> Message
end,
Pump = fun Again([], _, _, _) -> 0; Again(Batch, From, To, Q) ->
  {resource, _, queue, Name} = amqqueue:get_name(Q),
  [ok = amqp_channel:call(To, {'basic.publish', 0, <<>>, Name, true, false}, WithoutCopies(M)) || {_, M} <- Batch],
  IsConfirmed = amqp_channel:wait_for_confirms(To, 120) =:= true,
  IsReturned = receive {{'basic.return', _, _, _, _}, _} -> true after 0 -> false end,
  (IsReturned orelse not IsConfirmed) andalso Fail(["the other side did not take the messages of ", Title(Q)]),
  ok = amqp_channel:call(From, {'basic.ack', element(1, lists:last(Batch)), true}),
  length(Batch) + Again(Get(From, Name, 100), From, To, Q)
end,
Move = fun(Kept, Q) ->
  {resource, Vhost, queue, Name} = amqqueue:get_name(Q),
  WithChannel(node(), Vhost, fun(From) ->
    case Get(From, Name, 100) of
      [] -> ok;
      First -> WithChannel(Kept, Vhost, fun(To) ->
        RefuseOverflow(Kept, Q, Target(Kept, Q)),
        amqp_channel:call(To, {'confirm.select', false}),
        amqp_channel:register_return_handler(To, self()),
        Count = Pump(First, From, To, Q),
        logger:warning("ts-play: moved ~b messages of ~ts to ~s", [Count, Title(Q), Kept])
      end)
    end
  end)
end,
Do = fun(Node) ->
  Kept = binary_to_atom(Node, utf8),
  net_adm:ping(Kept) =:= pong orelse Fail(["no connection to ", Node, ": repair the network first"]),
  [{ok, _} = erpc:call(N, application, ensure_all_started, [amqp_client]) || N <- [node(), Kept]],
  [Move(Kept, Q) || Q <- rabbit_amqqueue:list(), Leader(Q) =:= node(),
    amqqueue:get_exclusive_owner(Q) =:= none, not Survives(Theirs(Kept, amqqueue:get_name(Q)))]
end`;
