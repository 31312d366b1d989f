import { defineHandoff, type HostView, type StepContext } from '../../../../lib/index.ts';
import { joinSettings } from '../../settings/rabbitmq/join.ts';
import { askBroker, isRunning, knownMembers, type Snapshot } from '../node/snapshot.ts';
import { clustersOf, foundingCluster } from './clusters.ts';
import { type Founding, foundingOf } from './founding.ts';

/** The founding node's view of its cluster. */
export interface FounderView {
  readonly node: string;
  /** Node names of its cluster, itself included; undefined when it doesn't run. */
  readonly members: readonly string[] | undefined;
  /** The ports that other nodes connect to; missing when they are unknown. */
  readonly ports?: readonly number[];
}

/** The host whose cluster the others join, and the state of its broker. */
export interface Founder {
  readonly host: string;
  readonly node: Snapshot;
}

/**
 * Chooses the host whose cluster the others join: a host of the {@link foundingCluster}, if possible a running one. So
 * a host that lost its disk joins its cluster again, and a blank host never replaces one with data.
 * @param nodes the answers by host, the preferred host first
 * @returns undefined when no node answered
 */
export function chooseFounder(
  nodes: ReadonlyMap<string, Snapshot>,
  founding: Founding = foundingOf([]),
): Founder | undefined {
  const hosts = foundingCluster(clustersOf(nodes, founding), founding)?.hosts ?? [];
  const founders = hosts.flatMap((host) => {
    const node = nodes.get(host);
    return node === undefined ? [] : [{ host, node }];
  });
  return founders.find(({ node }) => isRunning(node)) ?? founders[0];
}

/**
 * The host that the others joined in a play. Until the end of the play, changes to the whole cluster are made through
 * it, so that a run does what check mode predicts.
 */
export const foundingHost = defineHandoff<string | undefined>({
  name: 'founding host',
  from: 'the role rabbit-join',
  scope: 'play',
});

/** The play's hosts in the order of {@link preferred}. The host that the others joined in this play comes first. */
export async function preferredHosts({
  playHosts,
  received,
}: Pick<StepContext<unknown>, 'playHosts' | 'received'>): Promise<readonly HostView[]> {
  // The default is usually the host that is handed on, so that the look-ahead reads the same value, and its tasks are reused.
  return preferred(playHosts, await received(foundingHost, () => preferred(playHosts)[0]?.name));
}

/**
 * Sorts the hosts by how suitable they are to found the cluster: the host in `rabbit_seed`, then disc nodes, then ram
 * nodes.
 * @param joined the host that the others have joined; it comes first
 */
export function preferred(hosts: readonly HostView[], joined?: string): readonly HostView[] {
  const { seed } = foundingOf(hosts);
  const rank = (host: HostView) => {
    if (host.name === joined) return -1;
    return host.name === seed ? 0 : host.setting(joinSettings, 'rabbit_node_type') === 'ram' ? 2 : 1;
  };
  return [...hosts].sort((a, b) => rank(a) - rank(b));
}

/** The founding node's view, taken from its snapshot. */
export function founderView({ node, live }: Snapshot): FounderView {
  return {
    node,
    members: live?.running ? (live.members ?? undefined) : undefined,
    ...(live?.ports ? { ports: live.ports } : {}),
  };
}

/**
 * The host through which settings of the whole cluster are read and changed: the founding host, else a running member.
 * @param nodes the answers by host, the preferred host first
 * @param among hosts that may be chosen
 */
export function actingHost(
  nodes: ReadonlyMap<string, Snapshot>,
  among: readonly string[],
  founding?: Founding,
): string | undefined {
  const founder = chooseFounder(nodes, founding);
  if (founder === undefined) return undefined;
  return [...among.filter((host) => host === founder.host), ...among].find((host) => {
    const node = nodes.get(host);
    return node !== undefined && isRunning(node) && knownMembers(node).includes(founder.node.node);
  });
}

/** Sorts answers in the order of the hosts. That order decides between equal candidates. */
export function ordered<T>(
  hosts: readonly { readonly name: string }[],
  answers: ReadonlyMap<string, T>,
): ReadonlyMap<string, T> {
  return new Map(
    hosts.flatMap(({ name }) => {
      const answer = answers.get(name);
      return answer === undefined ? [] : [[name, answer] as const];
    }),
  );
}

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
