import {
  type Change,
  defineTask,
  lines,
  type StepContext,
  sh,
  type Task,
  type TaskType,
} from '../../../../lib/index.ts';
import { resource } from '../../resources.ts';
import { BROKER_SERVICE, underLock } from '../node/commands.ts';
import { asideAt, moveAside } from '../node/data-folder.ts';
import { askBroker, isAlone, isRunning, type Snapshot } from '../node/snapshot.ts';
import { bootOver, defineBootChecks } from './boot.ts';

/**
 * Whether a node never finished its first boot, so that it has no data. Its disk proves that: everything that a booted
 * node has, or that is unknown, counts as data. Such a node may still be able to boot.
 */
export function isHalfMade(node: Snapshot): boolean {
  return !isRunning(node) && node.disk.neverBooted === true && isAlone(node);
}

/** Whether a node fails to boot although it doesn't wait for others: systemd keeps restarting it, or has given up. */
function isBroken(node: Snapshot): boolean {
  return node.failing !== undefined && !node.foreign && !isRunning(node) && isAlone(node);
}

interface BootsWant {
  /** The folder that incomplete data is moved to. */
  readonly aside: string;
}

/**
 * Makes a broker able to boot. One that was interrupted in its first boot starts again without its old data folder. One
 * with data is started again, and if that fails the error shows the reason.
 */
export const bootsType: TaskType<BootsWant, Snapshot> = {
  name: 'rabbit-boots',
  title: () => 'broker boots',
  resources: () => [resource('rabbitmq boot', 'possible')],
  fact: () => askBroker,
  diff(state, { aside }): readonly Change[] {
    if (!isBroken(state)) return [];
    if (isHalfMade(state))
      return [
        {
          what: 'data folder',
          from: `interrupted in the first boot: ${logExcerpt(state)}`,
          to: `moved to ${aside}`,
        },
      ];
    // It may have been left in this state on purpose.
    if (state.unit === 'failed') return [];
    return [{ what: 'broker', from: `can't boot: ${logExcerpt(state)}`, to: 'running' }];
  },
  apply: ({ aside }, _changes, state) =>
    lines(
      underLock,
      // The current attempt may be the one that succeeds.
      bootOver,
      sh`if systemctl is-active -q ${BROKER_SERVICE}; then exit 0; fi`,
      defineBootChecks,
      sh`systemctl stop ${BROKER_SERVICE}`,
      isHalfMade(state) &&
        sh`aside=${aside}
if never_booted && lone; then
  ${moveAside}
fi`,
      sh`systemctl reset-failed ${BROKER_SERVICE} 2>/dev/null || :
systemctl start ${BROKER_SERVICE} || { cannot_boot; exit 1; }`,
    ),
};

const boots = defineTask(bootsType);

/**
 * Returns the tasks that must run first on hosts whose broker can't boot; none for others. Warns about each broker that
 * gets a new data folder. It adds no round trip, because other steps use the same fact.
 */
export async function ableToBoot<V>({
  hosts,
  query,
  warn,
  check,
}: Pick<StepContext<V>, 'hosts' | 'query' | 'warn' | 'check'>): Promise<(host: string) => readonly Task[]> {
  const nodes = await query(hosts, askBroker);
  const aside = asideAt(new Date());
  for (const [name, node] of nodes)
    if (isBroken(node) && isHalfMade(node))
      warn(
        `${name}: ${node.node} was interrupted in its first boot and can't boot any more (${logExcerpt(node)}). Its data directory, which contains no data, ${check ? 'would be' : 'is'} moved to ${aside}`,
      );
  return (host) => {
    const node = nodes.get(host);
    return node !== undefined && isBroken(node) ? [boots({ aside })] : [];
  };
}

/** The errors from the log, in one short line. */
function logExcerpt({ failing = '' }: Snapshot): string {
  const line = failing.replaceAll(/\s+/g, ' ').trim();
  return (line.length > 200 ? `${line.slice(0, 200)}…` : line) || 'its log is empty';
}
