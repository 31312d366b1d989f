import { defineFact, defineHandoff } from '../../../../lib/index.ts';
import { erlangProbe, parseAnswer } from '../erlang/ask-erlang.ts';

/** What the role ha-policy manages. */
export interface Replication {
  /** The `ha_policy_vhost` of its first use. Only the policies of that one are copied to other virtual hosts. */
  readonly main: string;
  /** The virtual hosts that have such a copy. */
  readonly others: readonly string[];
  /** The names of its claims. */
  readonly claimed: readonly string[];
}

export const replication = defineHandoff<Replication | undefined>({
  name: 'replication',
  from: 'the role ha-policy',
  scope: 'play',
});

/** The names of virtual hosts. */
interface Occupied {
  /** Those with queues. */
  readonly used: readonly string[];
  /** Those with durable classic queues that no policy mirrors. */
  readonly unreplicated: readonly string[];
}

/** Undefined when the broker does not answer. */
export const askOccupied = defineFact<Occupied | undefined>({
  name: 'virtual hosts with queues',
  ...erlangProbe(`
true = rabbit:is_running(),
Queues = rabbit_amqqueue:list(),
Vhosts = fun(L) -> lists:usort(lists:map(fun amqqueue:get_vhost/1, L)) end,
Mirrors = rabbit_misc:version() < "4",
J = #{used => Vhosts(Queues), unreplicated => Vhosts([Q || Q <- lists:filter(fun amqqueue:is_durable/1, Queues), not Mirrors orelse rabbit_policy:get(<<"ha-mode">>, Q) =:= undefined,
  amqqueue:get_type(Q) =:= rabbit_classic_queue, amqqueue:get_exclusive_owner(Q) =:= none])},`),
  parse: (reply) => parseAnswer<Occupied>(reply),
});
