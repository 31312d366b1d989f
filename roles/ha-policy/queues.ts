import { defineFact, type Fact } from '../../lib/index.ts';
import { erlangData, erlangProbe, parseAnswer } from '../domain/rabbitmq/erlang/ask-erlang.ts';
import type { Compiled } from './definition.ts';

/** A queue that matches the pattern but is not replicated as wanted, with the properties that can cause this. */
export interface UnreplicatedQueue {
  readonly name: string;
  /** As in `rabbit_classic_queue`. */
  readonly type: string;
  readonly durable: boolean;
  readonly exclusive: boolean;
  readonly autoDelete: boolean;
  /** The number of members of a quorum queue; 0 for other types. */
  readonly members: number;
  /** The policy that applies to it. */
  readonly policy: string | null;
}

export interface UnreplicatedQueues {
  readonly total: number;
  /** The first queues by name. */
  readonly queues: readonly UnreplicatedQueue[];
  /** Policies of the same priority with another pattern that matches some of the same queues, each with one of them. */
  readonly rivals: readonly { readonly name: string; readonly queue: string }[];
}

/** The maximum number of queues that are listed. The others are only counted. */
const MAX_LISTED = 200;

/**
 * The queues that match the pattern but are not replicated as wanted; undefined if the broker can't list them. The broker
 * filters the queues itself, so that thousands of correct queues are not transferred.
 */
export function unreplicatedQueues({
  kind,
  policy,
  members = 0,
}: Compiled): Fact<UnreplicatedQueues | undefined> {
  const { vhost, name, pattern, priority, applyTo } = policy;
  const wanted = erlangData({
    ...{ vhost, name, pattern, priority, applyTo },
    ...{ quorum: kind === 'quorum', members, shown: MAX_LISTED },
  });
  return defineFact({
    name: 'queues that the policy does not replicate',
    ...erlangProbe(`W = ${wanted},${LOOK}`),
    parse: (reply) => parseAnswer<UnreplicatedQueues>(reply),
  });
}

/** Uses the same regular expression engine as the broker. */
const LOOK = `
#{<<"vhost">> := V, <<"name">> := N, <<"pattern">> := P, <<"priority">> := Priority, <<"applyTo">> := To, <<"quorum">> := Quorum, <<"members">> := Wanted, <<"shown">> := Shown} = W,
{ok, RE} = re:compile(P),
Right = fun
  (rabbit_classic_queue, Exclusive, _, Ours) -> not Quorum andalso not Exclusive andalso Ours;
  (rabbit_quorum_queue, _, Members, _) -> not Quorum orelse Members >= Wanted;
  (_, _, _, _) -> true
end,
Applied = fun(Q) -> case amqqueue:get_policy(Q) of L when is_list(L) -> proplists:get_value(name, L, null); _ -> null end end,
Look = fun(Q) ->
  Name = element(4, amqqueue:get_name(Q)),
  Type = amqqueue:get_type(Q),
  Exclusive = amqqueue:get_exclusive_owner(Q) =/= none,
  Members = case Type of rabbit_quorum_queue -> length(rabbit_amqqueue:get_quorum_nodes(Q)); _ -> 0 end,
  Policy = Applied(Q),
  case Right(Type, Exclusive, Members, Policy =:= N) orelse re:run(Name, RE, [{capture, none}]) =/= match of
    true -> [];
    false -> [#{name => Name, type => atom_to_binary(Type, utf8), durable => amqqueue:is_durable(Q), exclusive => Exclusive, autoDelete => amqqueue:is_auto_delete(Q), members => Members, policy => Policy}]
  end
end,
Includes = fun
  (<<"classic_queues">>, Q) -> amqqueue:get_type(Q) =:= rabbit_classic_queue;
  (<<"quorum_queues">>, Q) -> amqqueue:get_type(Q) =:= rabbit_quorum_queue;
  (<<"streams">>, Q) -> amqqueue:get_type(Q) =:= rabbit_stream_queue;
  (Kind, _) -> Kind =/= <<"exchanges">>
end,
Matches = fun(Q, Kind, Pattern) -> Includes(Kind, Q) andalso re:run(element(4, amqqueue:get_name(Q)), Pattern, [{capture, none}]) =:= match end,
Queues = rabbit_amqqueue:list(V),
Ours = [Q || Q <- Queues, Matches(Q, To, RE)],
Get = fun(K, L) -> proplists:get_value(K, L) end,
Rivals = [#{name => Get(name, L), queue => hd(Both)} || L <- rabbit_policy:list(V), Get(name, L) =/= N, Get(priority, L) =:= Priority, Get(pattern, L) =/= P,
  {ok, Other} <- [re:compile(Get(pattern, L))], Kind <- [Get('apply-to', L)], Both <- [lists:sort([element(4, amqqueue:get_name(Q)) || Q <- Ours, lists:member(Applied(Q), [N, Get(name, L)]), Matches(Q, Kind, Other)])], Both =/= []],
Found = lists:sort(fun(#{name := X}, #{name := Y}) -> X =< Y end, lists:append([Look(Q) || Q <- Queues])),
J = #{total => length(Found), queues => lists:sublist(Found, Shown), rivals => Rivals},`;
