import { isRunning, type Snapshot } from '../node/snapshot.ts';

/**
 * The state of a standalone node. `blank`: it was never started. `empty`: it runs and has no data. `data`: it has data.
 * `unknown`: it doesn't run, so its data can't be checked.
 */
export type StandaloneState = 'blank' | 'empty' | 'data' | 'unknown';

/**
 * Classifies a standalone node, which belongs to no cluster with others.
 * @param harmless users that don't count as data, because every cluster has them
 */
export function evaluateStandalone(
  node: Snapshot,
  harmless: readonly string[],
): { readonly standing: StandaloneState; readonly reason: string } {
  const { disk } = node;
  if (!isRunning(node)) {
    if (disk.neverBooted) return { standing: 'blank', reason: 'never finished its first boot' };
    if (disk.stored > 0)
      return { standing: 'data', reason: `not running, with ${disk.stored} queues on disk` };
    return disk.present || node.live
      ? { standing: 'unknown', reason: 'a standalone node that is not running' }
      : { standing: 'blank', reason: 'never started' };
  }
  const data = dataOf(node, harmless);
  return data === ''
    ? { standing: 'empty', reason: 'a standalone node without data' }
    : { standing: 'data', reason: `a standalone node with ${data}` };
}

/** The data that a join would destroy, in words; empty if there is none. What can't be counted is treated as data. */
function dataOf({ live }: Snapshot, harmless: readonly string[]): string {
  const users = live?.users?.filter(({ name }) => !harmless.includes(name));
  const vhosts = live?.vhosts?.filter((vhost) => vhost !== '/');
  return [
    counted(live?.queues, 'queues'),
    counted(live?.exchanges, 'exchanges'),
    counted(vhosts?.length, 'virtual hosts'),
    counted(users?.length, 'users'),
    counted(live?.policies?.length, 'policies'),
    counted(live?.parameters, 'parameters'),
  ]
    .filter(Boolean)
    .join(', ');
}

function counted(count: number | null | undefined, what: string): string {
  if (count === null || count === undefined) return `${what} that could not be counted`;
  if (count === 1) return `1 ${what === 'policies' ? 'policy' : what.slice(0, -1)}`;
  return count === 0 ? '' : `${count} ${what}`;
}
