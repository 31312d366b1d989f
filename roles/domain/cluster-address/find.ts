import type { HostView } from '../../../lib/index.ts';
import { addressFact } from '../keepalived/vip.ts';
import { uniqueHosts } from '../per-host.ts';
import { givenAddress, isDerived } from './choose.ts';
import { declared, derive, type Found, recorded, type Survey, usableAddresses } from './derive.ts';
import { brokersAmong, type Context, wholeCluster } from './hosts.ts';
import { reachedAddresses } from './reached.ts';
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
