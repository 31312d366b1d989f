import { sentenceOf } from './explain.ts';
import { type Playbook, reactionOf } from './reactions.ts';
import type { Broker, Brokers } from './state.ts';

/** The row of the table for each host; undefined for a host that does not count. */
export type RowOf = (host: string) => Playbook | undefined;

/**
 * The brokers in a state that the playbook refuses, one sentence each. The peers' view decides about a broker that gives no answer:
 * it may serve clients although ts-play can't ask it.
 */
export function stateRefusals(brokers: Brokers, rowOf: RowOf): readonly string[] {
  const isSeenUp = ({ snapshot }: Broker) =>
    brokers.values().some((each) => each.snapshot?.live?.up?.includes(snapshot?.node ?? ''));
  return [...brokers].flatMap(([host, broker]) => {
    const [row, { state }] = [rowOf(host), broker];
    const isUnknown = state === 'unreachable' || (state === 'silent' && isSeenUp(broker));
    return row && !isUnknown && reactionOf(row, state) === 'refuses' ? sentenceOf(host, broker) : [];
  });
}
