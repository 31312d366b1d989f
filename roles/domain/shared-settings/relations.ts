import type { HostView } from '../../../lib/index.ts';
import { virtualAddresses } from '../keepalived/instances.ts';
import { uniqueHosts } from '../per-host.ts';
import { askBroker, knownMembers } from '../rabbitmq/node/snapshot.ts';
import {
  BROKER_CONFIG,
  COOKIE,
  ENTITIES,
  HAPROXY,
  JOIN,
  KEEPALIVED,
  type Part,
  statusOf,
} from '../role-parts.ts';
import { backendsOf, managesHaproxy } from '../settings/haproxy.ts';
import { configSettings } from '../settings/rabbitmq/config.ts';
import { type Context, factOf, type Pair, type Relation, type Site } from './model.ts';
import { deployedKeepalived } from './sides/keepalived.ts';

/** The brokers and proxies of the playbook, and the other hosts of their groups. */
export function siteOf({ group }: Context): Site {
  const having = (...parts: readonly Part[]) =>
    group('all').filter((host) => parts.some((part) => statusOf(host, part) !== 'absent'));
  const [brokers, ownProxies] = [having(COOKIE, BROKER_CONFIG, JOIN, ENTITIES), having(HAPROXY, KEEPALIVED)];
  const proxies = uniqueHosts([
    ...ownProxies,
    ...[...brokers, ...ownProxies].flatMap(({ setting }) =>
      group(setting(configSettings, 'rabbit_config_proxy_group')),
    ),
  ]);
  return {
    proxies,
    brokers: uniqueHosts([...brokers, ...proxies.flatMap((proxy) => backendsOf(proxy, { group }))]),
  };
}

function pairsOf(hosts: readonly HostView[]): readonly Pair[] {
  return hosts.flatMap((first, index) => hosts.slice(index + 1).map((second): Pair => [first, second]));
}

/** Two programs on one proxy. */
export const sameProxy: Relation = { candidates: ({ proxies }) => proxies.map((proxy) => [proxy, proxy]) };

/** Two proxies that share a virtual IP, now or according to the inventory. */
export const partnerProxies: Relation = {
  candidates: ({ proxies }) => pairsOf(proxies),
  async holds([first, second], context) {
    const vipsOf = async (host: HostView) => [
      ...virtualAddresses([host]),
      ...((await deployedKeepalived(host, context))?.vips ?? []),
    ];
    const [ours, theirs] = await Promise.all([vipsOf(first), vipsOf(second)]);
    return ours.some((vip) => theirs.includes(vip));
  },
};

/** A proxy, and a broker behind it. */
export const proxyAndBroker: Relation = {
  candidates: ({ proxies }, context) =>
    proxies
      .filter(managesHaproxy)
      .flatMap((proxy) => backendsOf(proxy, context).map((broker): Pair => [proxy, broker])),
};

/** Two members of one cluster. */
export const clusterMembers: Relation = {
  candidates: ({ brokers }) => pairsOf(brokers),
  async holds(pair, context) {
    const [first, second] = await Promise.all(pair.map((host) => factOf(host, context, askBroker)));
    if (first === undefined || second === undefined) return false;
    // A standalone broker is about to join the cluster that the other one belongs to.
    const isJoining = pair.some((host, index) => {
      const [own, other] = index === 0 ? [first, second] : [second, first];
      return (
        statusOf(host, JOIN) === 'selected' && knownMembers(own).length < 2 && knownMembers(other).length > 1
      );
    });
    return (
      isJoining || knownMembers(first).includes(second.node) || knownMembers(second).includes(first.node)
    );
  },
};

/** The number of running brokers that these hosts report, including brokers that the controller cannot reach. */
export async function countRunningBrokers(hosts: readonly HostView[], { query }: Context): Promise<number> {
  const snapshots = [...(await query(hosts, askBroker)).values()];
  return new Set(snapshots.flatMap(({ live }) => live?.up ?? [])).size;
}

/** The same pairs in both orders. */
export function bothWays(relation: Relation): Relation {
  return {
    ...relation,
    candidates: (site, context) =>
      relation.candidates(site, context).flatMap(([a, b]): Pair[] => [
        [a, b],
        [b, a],
      ]),
  };
}
