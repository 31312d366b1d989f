import type { HostView, StepContext } from '../../../../lib/index.ts';
import { byHost } from '../../per-host.ts';
import { needsRestart, timesOf } from '../../rabbitmq/boot/restarted.ts';
import { askHealth } from '../../rabbitmq/health/health.ts';
import { lossOfRestart } from '../../rabbitmq/health/safety.ts';
import { askBroker, isAlone, isRunning, knownMembers, type Snapshot } from '../../rabbitmq/node/snapshot.ts';
import { missingMembers as missingQueueMembers } from '../../rabbitmq/queues/placement.ts';
import { askUnfinished } from '../../rabbitmq/rollback/previous-settings.ts';
import { POLICY, RESTARTS, statusOf } from '../../role-parts.ts';
import { namesOn } from '../../routes/links.ts';
import type { Baseline } from './baseline.ts';
import type { Wants } from './both-sides.ts';
import { beforeProxies } from './switching.ts';

/** The brokers that need a restart, in their order. */
export interface Due {
  readonly wants: Wants;
  readonly members: readonly HostView[];
  readonly singles: readonly HostView[];
  /** The brokers that an interrupted run has restarted, but not tested. */
  readonly untried: ReadonlySet<string>;
  /** The brokers that a later role adds to the cluster, or brings back. */
  readonly missing: readonly string[];
  /** A restart would stop a queue that gets its missing members from a later role. */
  readonly hasSmallQueue: boolean;
}

export async function dueOf<V>(context: StepContext<V>, wants: Wants, mayPostpone: boolean): Promise<Due> {
  const { hosts } = context;
  const [nodes, outdated, unfinished] = await Promise.all([
    context.query(hosts, askBroker),
    byHost(hosts, async ({ name }) => {
      const want = wants.get(name);
      const times =
        want && (await context.query([{ name }], timesOf(want.files, want.misplacedSince))).get(name);
      return want && times && needsRestart(times, want, context.pending(name));
    }),
    context.query(hosts, askUnfinished),
  ]);
  const missing = mayPostpone ? missingMembers(nodes) : [];
  // No further broker gets the settings before the one that has them has served clients.
  const untried = hosts.filter(
    ({ name }) =>
      wants.has(name) &&
      unfinished.get(name) === 'untried' &&
      (nodes.get(name)?.live?.running === true || missing.includes(name)),
  );
  const all = [...new Set([...untried, ...hosts.filter(({ name }) => outdated.get(name))])];
  const members = all.filter(({ name }) => !isStandalone(nodes.get(name)));
  const singles = all.filter((host) => !members.includes(host));
  const hasSmallQueue = mayPostpone && (await awaitsQueueMembers(context, members));
  return {
    wants,
    members,
    singles,
    untried: new Set(untried.map(({ name }) => name)),
    missing,
    hasSmallQueue,
  };
}

async function awaitsQueueMembers<V>(
  { query }: StepContext<V>,
  members: readonly HostView[],
): Promise<boolean> {
  const growing = members.filter((host) =>
    [POLICY, RESTARTS].every((part) => statusOf(host, part) === 'selected'),
  );
  return [...(await query(growing, askHealth)).values()].some((view) => {
    if (view === undefined) return false;
    const queues = missingQueueMembers(view).map(({ queue }) => queue);
    return queues.length > 0 && lossOfRestart({ ...view, queues }, [view.node]).length > 0;
  });
}

/**
 * The members that restart before and after the proxies change. Brokers that a proxy cannot use restart before the brokers that it
 * depends on. Drained brokers come last: no client can test their settings.
 */
export function orderOf(
  { members, untried }: Pick<Due, 'members' | 'untried'>,
  { routes, drained }: Pick<Baseline, 'routes' | 'drained'>,
): Record<'now' | 'later', readonly HostView[]> {
  const unusable = namesOn(
    'broker',
    routes.filter(({ fault }) => fault !== undefined),
  );
  const rank = ({ name }: HostView): number => {
    if (drained.get(name)) return 2;
    return untried.has(name) || unusable.includes(name) ? 0 : 1;
  };
  const ordered = members.toSorted((a, b) => rank(a) - rank(b));
  const first = beforeProxies(routes, ordered);
  const now = ordered.filter((host) => untried.has(host.name) || first.includes(host));
  return { now, later: ordered.filter((host) => !now.includes(host)) };
}

/**
 * The hosts of this run whose brokers are missing in their cluster: they are stopped, or have lost their disk. The role
 * rabbit-join brings them back, so to wait for them before that would be in vain. Two members have no majority while one
 * restarts, so they also miss the brokers that are about to join.
 */
function missingMembers(nodes: ReadonlyMap<string, Snapshot>): readonly string[] {
  const missing = new Set(
    [...nodes.values()].flatMap(({ live }) =>
      live?.running ? (live.members ?? []).filter((node) => !live.up?.includes(node)) : [],
    ),
  );
  const pair = nodes.values().find(({ live }) => live?.running && live.members?.length === 2)?.live?.members;
  return [...nodes].flatMap(([host, { node }]) =>
    missing.has(node) || pair?.includes(node) === false ? [host] : [],
  );
}

/** Whether no other node depends on this one. A broker that does not answer may be a member of a cluster. */
export function isStandalone(node: Snapshot | undefined): boolean {
  if (node === undefined) return false;
  return isAlone(node) && (isRunning(node) || knownMembers(node).length > 0);
}
