import { defineFact } from '../../../../lib/index.ts';
import { erlangProbe, parseAnswer } from '../erlang/ask-erlang.ts';

/** A durable queue that dead-letters at most once: it forgets a message without waiting for the queue that gets it. */
export interface Source {
  readonly vhost: string;
  readonly name: string;
  readonly exchange: string;
  /** Null if dead letters keep their own routing keys. */
  readonly key: string | null;
  /** Only for the default exchange: the keys of the queue's bindings, with which messages arrive. */
  readonly boundKeys?: readonly string[];
  /** Whether the queue has a message TTL. */
  readonly hasTtl: boolean;
}

/** An exchange that dead letters can reach. */
export interface Exchange {
  readonly vhost: string;
  readonly name: string;
  readonly type: string;
  readonly alternate: string | null;
  readonly bindings: readonly { readonly kind: string; readonly to: string; readonly key: string }[];
}

/** Where unconfirmed dead letters come from, and where they can go. */
export interface DeadLetters {
  readonly sources: readonly Source[];
  readonly exchanges: readonly Exchange[];
  /** The quorum queues that this node leads and that can elect another leader without it. Empty without sources. */
  readonly led: readonly { readonly vhost: string; readonly name: string }[];
}

/** An argument has priority over a policy, except for `overflow`. Confirms for dead letters need 3.10 and its flag `stream_queue`. */
const EXPRESSION = `
Arg = fun(K, L) -> case lists:keyfind(K, 1, L) of {_, _, V} -> V; _ -> undefined end end,
Or = fun(undefined, D) -> D; (V, _) -> V end,
Set = fun(K, Q) -> Or(Arg(<<"x-", K/binary>>, amqqueue:get_arguments(Q)), rabbit_policy:get(K, Q)) end,
Confirms = case rabbit_misc:version() of
  "3." ++ _ -> code:which(rabbit_fifo_dlx) =/= non_existing andalso rabbit_feature_flags:is_enabled(stream_queue);
  _ -> true
end,
IsSafe = fun(Q) ->
  Overflow = Or(rabbit_policy:get(<<"overflow">>, Q), Set(<<"overflow">>, Q)),
  case {amqqueue:get_type(Q), Set(<<"dead-letter-strategy">>, Q), Overflow} of
    {rabbit_quorum_queue, <<"at-least-once">>, <<"reject-publish">>} -> Confirms;
    {Type, _, _} -> Type =:= rabbit_stream_queue
  end
end,
All = rabbit_amqqueue:list(),
Sources = [#{vhost => V, name => N, exchange => X, key => Or(Set(<<"dead-letter-routing-key">>, Q), null),
    hasTtl => Set(<<"message-ttl">>, Q) =/= undefined,
    boundKeys => [K || X =:= <<>>, {binding, _, K, _, _} <- rabbit_binding:list_for_destination(amqqueue:get_name(Q))]}
  || Q <- All, X <- [Set(<<"dead-letter-exchange">>, Q)], is_binary(X), amqqueue:is_durable(Q), not IsSafe(Q),
    {resource, V, _, N} <- [amqqueue:get_name(Q)]],
Reach = fun
  F([], Seen) -> maps:values(Seen);
  F([{V, N} = Id | Rest], Seen) ->
    Name = rabbit_misc:r(V, exchange, N),
    case N =/= <<>> andalso not maps:is_key(Id, Seen) andalso rabbit_exchange:lookup(Name) of
      {ok, X} ->
        AE = <<"alternate-exchange">>,
        Other = Or(Arg(AE, element(7, X)), Or(rabbit_policy:get(AE, X), null)),
        Bs = [#{kind => Kind, to => To, key => Key}
          || {binding, _, Key, {resource, _, Kind, To}, _} <- rabbit_binding:list_for_source(Name)],
        Next = [{V, To} || #{kind := exchange, to := To} <- Bs] ++ [{V, Other} || is_binary(Other)],
        F(Next ++ Rest, Seen#{Id => #{vhost => V, name => N, type => element(3, X), alternate => Other, bindings => Bs}});
      _ -> F(Rest, Seen)
    end
end,
Led = [#{vhost => V, name => N} || Sources =/= [], Q <- All, {_, Leader} <- [amqqueue:get_pid(Q)], Leader =:= node(),
  #{nodes := Ms} <- [amqqueue:get_type_state(Q)], (if is_map(Ms) -> map_size(Ms); true -> length(Ms) end) > 2,
  {resource, V, _, N} <- [amqqueue:get_name(Q)]],
#{sources => Sources, led => Led,
  exchanges => Reach(lists:usort([{V, X} || #{vhost := V, exchange := X} <- Sources]), #{})}`;

/** Reads only tables. Undefined if the broker does not run. */
export const askDeadLetters = defineFact<DeadLetters | undefined>({
  name: 'routes of dead letters',
  fresh: true,
  ...erlangProbe(`Read = fun() -> ${EXPRESSION} end,
J = case rabbit:is_running() of true -> Read(); false -> null end,`),
  parse: (reply) => parseAnswer<DeadLetters | null>(reply) ?? undefined,
});
