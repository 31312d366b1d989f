import type { StepContext } from '../../../../lib/index.ts';
import { askBroker, type Snapshot } from '../node/snapshot.ts';
import { preferredHosts } from './founding-node.ts';

/**
 * The brokers of all hosts of a play, by host, with the preferred founding host first. Hosts that don't answer are
 * missing.
 * @param fresh query again even if nothing has changed
 */
export async function brokersOf(
  context: Pick<StepContext<unknown>, 'playHosts' | 'query' | 'received'>,
  fresh = false,
): Promise<ReadonlyMap<string, Snapshot>> {
  return context.query(await preferredHosts(context), { ...askBroker, fresh });
}
