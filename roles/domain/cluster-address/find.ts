import type { HostView } from '../../../lib/index.ts';
import { addressFact } from '../keepalived/vip.ts';
import { uniqueHosts } from '../per-host.ts';
import { hostOfNode } from '../rabbitmq/node/names.ts';
import { askBroker, knownMembers } from '../rabbitmq/node/snapshot.ts';
import { joinSettings } from '../settings/rabbitmq/join.ts';
import { givenAddress, isDerived } from './choose.ts';
import { declared, derive, type Found, recorded, type Survey, usableAddresses } from './derive.ts';
import { brokersAmong, type Context, wholeCluster } from './hosts.ts';
import { askResolved } from './lookups.ts';
import { askRecorded } from './record.ts';

/**
 * Finds the addresses of the hosts without `rabbit_cluster_address`, by host name. A host is missing if its address is unclear.
 * The rest of the cluster is asked only if these hosts do not settle it.
 */
export async function findAddresses(
  context: Context,
  all: readonly HostView[],
): Promise<ReadonlyMap<string, Found>> {
  const hosts = uniqueHosts(all).filter((host) => givenAddress(host) === undefined);
  if (hosts.length === 0) return new Map();
  const near = await survey(context, hosts);
  const settled = byName(hosts, (host) => declared(host, near) ?? recorded(host, near));
  if (settled.size === hosts.length && hosts.every(({ name }) => near.seen.has(name))) return settled;

  const cluster = wholeCluster(context, [...hosts, ...(context.playHosts ?? [])]);
  const isAvailable = ({ name }: HostView) =>
    near.seen.has(name) || hosts.every((host) => host.name !== name);
  const brokers = brokersAmong(context, cluster);
  const witnesses = hosts.every(isAvailable) ? uniqueHosts([...hosts, ...brokers]) : cluster;
  const wide = await survey(context, witnesses.filter(isAvailable));
  const answering = brokers.filter(({ name }) => wide.seen.has(name));
  const open = answering.filter(
    (host) =>
      isDerived(host) &&
      (declared(host, wide) ?? recorded(host, wide)) === undefined &&
      usableAddresses(host, wide.seen.get(host.name) ?? []).length > 1,
  );
  const reached = await reachedAddresses(context, open, answering);
  return byName(hosts, derive({ ...wide, cluster, brokers, reached }));
}

async function survey({ query }: Context, hosts: readonly HostView[]): Promise<Survey> {
  const [seen, records] = await Promise.all([query(hosts, addressFact), query(hosts, askRecorded)]);
  return { seen: new Map([...seen].filter(([, addresses]) => addresses.length > 0)), records };
}

function byName(
  hosts: readonly HostView[],
  find: (host: HostView) => Found | undefined,
): ReadonlyMap<string, Found> {
  return new Map(
    hosts.flatMap((host) => {
      const found = find(host);
      return found ? [[host.name, found] as const] : [];
    }),
  );
}

/**
 * By host: the addresses to which the other members resolve the host name in its node name. Without entries in /etc/hosts, the
 * name also decides for a broker that has not joined yet.
 */
async function reachedAddresses(
  { query }: Context,
  hosts: readonly HostView[],
  brokers: readonly HostView[],
): Promise<ReadonlyMap<string, readonly string[]>> {
  if (hosts.length === 0) return new Map();
  const nodes = await query(brokers, askBroker);
  const lookups = hosts.flatMap(({ name, setting }) => {
    const node = nodes.get(name)?.node;
    if (node === undefined) return [];
    const members = [...nodes].filter(([peer, own]) => peer !== name && knownMembers(own).includes(node));
    const peers = setting(joinSettings, 'rabbit_hosts_entries') ? members : [...nodes];
    return peers.length === 0 ? [] : { name, hostname: hostOfNode(node), peers: peers.map(([peer]) => peer) };
  });
  if (lookups.length === 0) return new Map();
  const views = await query(brokers, askResolved(lookups.map(({ hostname }) => hostname)));
  return new Map(
    lookups.map(({ name, hostname, peers }) => [
      name,
      peers.flatMap((peer) => views.get(peer)?.get(hostname) ?? []),
    ]),
  );
}
