import { MAX_NAME, STAGING_PREFIX } from '../../domain/migration/move/names.ts';

/**
 * Erlang for the place where messages wait while their queue is replaced: a quorum queue of the same name in a virtual host of its own,
 * where no policy and no limit applies. It binds `Stage`, `MoveOut`, `MoveBack`, `Staged` and `Unstage`.
 *
 * A message with its own TTL can expire there. If its queue has a dead-letter exchange, it goes to a second queue, and returns with a
 * TTL of 1 ms, so that its own queue dead-letters it. Queues that expire when they are not used are emptied first.
 */
export const STAGING_PROGRAM = `
Staging = fun(V) -> case <<"${STAGING_PREFIX}", V/binary>> of Long when byte_size(Long) > ${MAX_NAME} -> <<"${STAGING_PREFIX}", (Hex(V))/binary>>; Short -> Short end end,
Expired = fun(Name) -> <<"ts-play.expired.", (Hex(Name))/binary>> end,
NameOf = fun(Q) -> element(4, amqqueue:get_name(Q)) end,
Find = fun(V, Name) -> case rabbit_amqqueue:lookup(rabbit_misc:r(V, queue, Name)) of {ok, Q} -> Q; {error, not_found} -> none end end,
TypeOf = fun(V, Name) -> case Find(V, Name) of none -> none; Q -> amqqueue:get_type(Q) end end,
Has = fun(_, none) -> false; (Key, Q) -> lists:keymember(<<"x-", Key/binary>>, 1, amqqueue:get_arguments(Q)) orelse rabbit_policy:get(Key, Q) =/= undefined end,
DeadLetters = fun(Q) -> Has(<<"dead-letter-exchange">>, Q) end,
% Those that can expire, and the others. One that is gone has expired.
ByExpiry = fun(V, Names) -> lists:partition(fun(Name) -> Find(V, Name) =:= none orelse Has(<<"expires">>, Find(V, Name)) end, Names) end,
% The node that declares a queue becomes its leader, unless a policy says otherwise. Each node sees the other's changes a moment later.
Declare = fun(V, Name, Args) ->
  Nodes = lists:sort(rabbit_maintenance:filter_out_drained_nodes_local_read(rabbit_nodes:list_running())),
  Node = lists:nth(1 + erlang:phash2(Name, length(Nodes)), Nodes),
  Typed = rabbit_misc:set_table_value(Args, <<"x-queue-type">>, longstr, <<"quorum">>),
  Retry(20, fun() -> case rpc:call(Node, rabbit_amqqueue, declare, [rabbit_misc:r(V, queue, Name), true, false, Typed, none, Me]) of
    {Made, _} when Made =:= new; Made =:= existing -> Find(V, Name) =:= none andalso timer:sleep(30), rabbit_quorum_queue = TypeOf(V, Name);
    {protocol_error, _, Format, Values} -> Fail(["the broker refuses ", Called(V, Name), ": ", unicode:characters_to_binary(io_lib:format(Format, Values))]);
    Other -> error({Name, Other})
  end end)
end,
Fanout = fun(V, Name) -> rabbit_exchange:declare(rabbit_misc:r(V, exchange, Name), fanout, true, false, false, [], Me), rabbit_misc:r(V, exchange, Name) end,
Bind = fun(Source, Key, Destination, Args) -> case rabbit_binding:add({binding, Source, Key, Destination, Args}, Me) of
  {error, {resources_missing, [{not_found, Source}]}} -> ok;
  Answer -> ok = Answer
end end,
Stage = fun(V, Names) ->
  S = Staging(V),
  rabbit_vhost:exists(S) orelse rabbit_vhost:add(S, Me),
  % rabbitmq.conf can give each new virtual host limits, policies and users.
  SetLimits(S, #{}),
  [rabbit_policy:delete_op(S, proplists:get_value(name, P), Me) || P <- rabbit_policy:list_op(S)],
  Unlimited = [{<<"x-delivery-limit">>, long, -1} || rabbit_misc:version() >= "4"],
  Each(fun(Name) ->
    Catch = DeadLetters(Find(V, Name)),
    Catch andalso begin
      Declare(S, Expired(Name), Unlimited),
      Bind(Fanout(S, Expired(Name)), <<>>, rabbit_misc:r(S, queue, Expired(Name)), [])
    end,
    Declare(S, Name, Unlimited ++ [{<<"x-dead-letter-exchange">>, longstr, Expired(Name)} || Catch])
  end, [Name || Name <- Names, Find(S, Name) =:= none])
end,
Filled = fun(V, Names) -> [Name || {Name, N} <- Each(fun(Name) -> {Name, Count(V, Name)} end, Names), N > 0] end,
Staged = fun(V) -> [Name || Q <- rabbit_amqqueue:list(Staging(V)), Name <- [NameOf(Q)], not HasPrefix(Name, <<"ts-play.expired.">>)] end,
IsStaging = fun(V) -> Filled(Staging(V), lists:map(NameOf, rabbit_amqqueue:list(Staging(V)))) =/= [] end,
MoveOut = fun(Id, V, Names) ->
  Stage(V, Names),
  [Move(<<Id/binary, " out">>, Local, [{V, Name, Staging(V), Name, []} || Name <- Part]) || Part <- tuple_to_list(ByExpiry(V, Names))]
end,
MoveBack = fun Again(Id, V, Names) ->
  Back = <<Id/binary, " back">>,
  Soon = [{<<"dest-publish-properties">>, [{<<"expiration">>, <<"1">>}]}],
  Late = Move(Back, Local, [{Staging(V), Expired(Name), V, Name, Soon} || Name <- Names]),
  Late + Move(Back, Local, [{Staging(V), Name, V, Name, []} || Name <- Names]) =:= 0 orelse Again(Id, V, Names)
end,
Unstage = fun(V) ->
  IsStaging(V) andalso Fail(["the virtual host ", Staging(V), " still has messages; if their queues are gone for good, delete it"]),
  rabbit_vhost:exists(Staging(V)) andalso begin
    Each(fun(Q) -> rabbit_amqqueue:delete(Q, false, false, Me) end, rabbit_amqqueue:list(Staging(V))),
    rabbit_vhost:delete(Staging(V), Me)
  end
end`;
