import type { HostView, PlayError, StepContext } from '../../lib/index.ts';
import { failedError } from '../domain/errors.ts';
import {
  type Cluster,
  clustersOf,
  foundingCluster,
  matchUnreachable,
  undecided,
} from '../domain/rabbitmq/membership/clusters.ts';
import { foundingOf } from '../domain/rabbitmq/membership/founding.ts';
import { ordered, preferred } from '../domain/rabbitmq/membership/founding-node.ts';
import { askBroker, type Snapshot } from '../domain/rabbitmq/node/snapshot.ts';
import type { HaproxyVars } from '../domain/settings/haproxy.ts';

type Nodes = ReadonlyMap<string, Snapshot>;

/** The hosts of a group that get clients. */
export interface Backends {
  readonly hosts: readonly HostView[];
  /** Warnings about the other hosts, one sentence each. */
  readonly warnings: readonly string[];
}

/** The backends of each proxy. A group that several proxies share is queried once. */
export async function backendsOf(
  context: StepContext<HaproxyVars>,
): Promise<(vars: HaproxyVars) => readonly HostView[]> {
  const byMembers = context.hosts.filter(({ vars }) => vars.haproxy_backend_hosts === 'members');
  const groups = [...new Set(byMembers.map(({ vars }) => vars.haproxy_backend_group))];
  const found = new Map(
    await Promise.all(
      groups.map(async (name): Promise<[string, readonly HostView[]]> => {
        const group = context.group(name);
        const { hosts, warnings } = membersOf(
          name,
          group,
          await context.query(group, askBroker),
          context.check,
        );
        for (const text of warnings) context.warn(text);
        return [name, hosts];
      }),
    ),
  );
  return (vars) => {
    const all = context.group(vars.haproxy_backend_group);
    return vars.haproxy_backend_hosts === 'members' ? (found.get(vars.haproxy_backend_group) ?? []) : all;
  };
}

/**
 * The hosts of a group that are members of its cluster. A stopped member stays a backend: HAProxy's own check takes it
 * out and brings it back without a change to the configuration. So does a member that only ts-play can't reach.
 * @param check in check mode, hosts that a run would join to the cluster count as well
 * @throws PlayError `failed` when there is no cluster, or more than one
 */
export function membersOf(name: string, group: readonly HostView[], nodes: Nodes, check: boolean): Backends {
  const founding = foundingOf(group);
  const clusters = clustersOf(ordered(preferred(group), nodes), founding);
  const rivals = undecided(clusters, founding);
  if (rivals.length > 0) throw severalClusters(name, rivals);
  const cluster = foundingCluster(clusters, founding);
  if (cluster === undefined) throw noCluster(name, 'no host of the group answered');
  const exists = cluster.running || cluster.holds === 'members';
  if (!exists && !check) throw noCluster(name, 'no broker of the group runs or is a member of a cluster');
  const answered = new Set([...nodes.values()].map(({ node }) => node));
  const unknown = cluster.members.filter((node) => !answered.has(node));
  const unreachable = group.map((host) => host.name).filter((host) => !nodes.has(host));
  const members = new Set([...cluster.hosts, ...matchUnreachable(unknown, unreachable).members]);
  // A run joins the brokers that have no data of their own.
  const joining = clusters
    .filter((each) => each !== cluster && (each.holds === 'nothing' || each.holds === 'unknown'))
    .flatMap(({ hosts }) => hosts);
  const predicted = check ? joining : [];
  const excluded = group.filter((host) => !members.has(host.name) && !predicted.includes(host.name));
  const [founder] = cluster.hosts;
  return {
    hosts: group.filter((host) => members.has(host.name) || predicted.includes(host.name)),
    warnings: [
      ...(predicted.length > 0
        ? [`backends only after they join the cluster of ${founder}: ${predicted.join(', ')}`]
        : []),
      ...(excluded.length > 0
        ? [`no clients for ${excluded.map((host) => host.name).join(', ')}: not in the cluster of ${founder}`]
        : []),
    ],
  };
}

function severalClusters(name: string, rivals: readonly Cluster[]): PlayError {
  const each = rivals.map(({ hosts, what }) => `${hosts.join(', ')} (${what})`);
  return failedError(`the hosts of the group ${name} are not one cluster: ${each.join('; ')}`, {
    why: 'a client would find its queues with one connection and miss them with the next',
    next: 'run ts-play site.ts to see the options; rabbit_seed: HOST selects the cluster that gets the clients',
  });
}

function noCluster(name: string, why: string): PlayError {
  return failedError(`the group ${name} has no cluster to send clients to`, {
    why,
    next: 'first start the brokers (ts-play start-cluster.ts) or build the cluster (site.ts); haproxy_backend_hosts: all makes every host of the group a backend without a check',
  });
}
