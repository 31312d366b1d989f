import { type RoleHost, type Step, type StepContext, step, type Task } from '../../../../lib/index.ts';
import { failedError } from '../../errors.ts';
import { isRunning, type Live, type Snapshot } from '../node/snapshot.ts';
import { foundingOf } from './founding.ts';
import { actingHost, brokersOf } from './founding-node.ts';

/** A cluster, and the host that reads and changes what belongs to all of it. */
export interface Cluster<H> {
  /** The acting host: the founding host, else a running member. */
  readonly host: H;
  /** What its broker says. */
  readonly live: Live | undefined;
  /** The brokers of all hosts of the play, by host. */
  readonly nodes: ReadonlyMap<string, Snapshot>;
}

/**
 * Reads the brokers and chooses the acting host; undefined if no member runs. For gates; steps use {@link clusterStep}.
 * @param among the hosts that may act. Without any, nothing is read.
 * @param ifNoneRuns may throw, or return a host that acts all the same
 */
export async function clusterOf<H extends { readonly name: string }>(
  context: Parameters<typeof brokersOf>[0],
  among: readonly H[],
  ifNoneRuns?: () => H | undefined,
): Promise<Cluster<H> | undefined> {
  if (among.length === 0) return undefined;
  const nodes = await brokersOf(context);
  const names = among.map(({ name }) => name);
  const acting = actingHost(nodes, names, foundingOf(context.playHosts));
  const host = among.find(({ name }) => name === acting) ?? ifNoneRuns?.();
  return host && { host, live: nodes.get(host.name)?.live, nodes };
}

/** The acting host, then those of these hosts whose brokers run in its cluster. */
export function runningMembers(
  { host: acting, live, nodes }: Cluster<{ readonly name: string }>,
  hosts: readonly { readonly name: string }[],
): readonly string[] {
  const others = hosts.filter(({ name }) => {
    const node = nodes.get(name);
    return name !== acting.name && node !== undefined && isRunning(node) && live?.up?.includes(node.node);
  });
  return [acting, ...others].map(({ name }) => name);
}

interface ClusterStepOptions<V> {
  /** The hosts that may act. Default: all. Without any, the step reads nothing and does nothing. */
  among?(context: StepContext<V>): readonly RoleHost<V>[] | Promise<readonly RoleHost<V>[]>;
  /** Called if no member runs. It may throw, or return a host that acts all the same. Default: the step does nothing. */
  ifNoneRuns?(context: StepContext<V>, among: readonly RoleHost<V>[]): RoleHost<V> | undefined;
}

// biome-ignore lint/suspicious/noConfusingVoidType: a function without `return` has this type
type Tasks = readonly Task[] | void;

/** Returns the tasks of the acting host, or nothing. */
export type ClusterBody<V> = (
  cluster: Cluster<RoleHost<V>>,
  context: StepContext<V>,
) => Tasks | Promise<Tasks>;

/** A step for what belongs to the whole cluster. */
export function clusterStep<V>(
  name: string,
  body: ClusterBody<V>,
  options: ClusterStepOptions<V> = {},
): Step<V> {
  return step(name, async (context) => {
    const among = (await options.among?.(context)) ?? context.hosts;
    const cluster = await clusterOf(context, among, () => options.ifNoneRuns?.(context, among));
    const tasks = (cluster && (await body(cluster, context))) ?? [];
    return (host) => (host.name === cluster?.host.name ? tasks : []);
  });
}

/** For `ifNoneRuns`. In a run the first host acts, so its tasks say what is wrong. Check mode only warns. */
export function firstHostOr(warning: string) {
  return <H>({ check, warn }: Pick<StepContext<unknown>, 'check' | 'warn'>, among: readonly H[]) => {
    if (check) warn(warning);
    return check ? undefined : among[0];
  };
}

/** For work that needs a running member. @param more continues the sentence */
export function refuseStoppedCluster(more = ''): never {
  throw failedError(`no member of the cluster runs${more}`, {
    next: 'ts-play start-cluster.ts -i INVENTORY',
  });
}
