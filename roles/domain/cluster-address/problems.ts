import { defineFact, type GateContext, type HostView, sh } from '../../../lib/index.ts';
import { type Address, subnetOf } from '../keepalived/addresses.ts';
import { virtualAddresses } from '../keepalived/instances.ts';
import { addressFact } from '../keepalived/vip.ts';
import { candidatesIn, givenAddress, isDerived, networkOf } from './choose.ts';
import { usableAddresses } from './derive.ts';
import { findAddresses } from './find.ts';
import { wholeCluster } from './hosts.ts';

const askDownInterfaces = defineFact<readonly string[]>({
  name: 'interfaces that are down',
  script: sh`ip -o link show`,
  parse: ({ stdout }) => stdout.match(/(?<=^\d+: )[^:@]+(?=.* state \w*DOWN )/gm) ?? [],
});

/** The reasons why the cluster addresses cannot be used. */
export async function addressProblems(context: GateContext): Promise<readonly string[]> {
  return (await Promise.all([missingAddresses(context), sharedAddresses(context)])).flat();
}

/** Includes the hosts that are down or outside --limit, because the other hosts are configured with their addresses. */
async function sharedAddresses(context: GateContext): Promise<readonly string[]> {
  const hosts = wholeCluster(context, context.playHosts);
  const found = await findAddresses(context, hosts);
  const addressOf = (host: HostView) => givenAddress(host) ?? found.get(host.name)?.address;
  return [...new Set(hosts.flatMap((host) => addressOf(host) ?? []))].flatMap((address) => {
    const owners = hosts.filter((host) => addressOf(host) === address);
    const names = owners.map(({ name }) => name).sort();
    // An inventory may list one machine as a broker and, under another name, as a proxy.
    const isOneMachine =
      (owners.every(isDerived) || new Set(owners.map((host) => host.address)).size === 1) &&
      context.playHosts.filter(({ name }) => names.includes(name)).length <= 1;
    return isOneMachine
      ? []
      : `${names.join(' and ')} have the same cluster address ${address}: set rabbit_cluster_address to each host's own address`;
  });
}

async function missingAddresses(context: GateContext): Promise<readonly string[]> {
  const hosts = context.next;
  // A task of the user may still set up the network.
  if (context.followsOwnTasks?.()) return [];
  const [seen, down, found] = await Promise.all([
    context.query(hosts, addressFact),
    context.query(hosts, askDownInterfaces),
    findAddresses(context, hosts),
  ]);
  const unclear = hosts.filter((host) => isDerived(host) && seen.has(host.name) && !found.has(host.name));
  const problems = hosts.flatMap((host) => {
    if (unclear.includes(host)) return [];
    const all = seen.get(host.name)?.filter((each) => each.interface !== 'lo');
    const chosen = givenAddress(host) ?? found.get(host.name)?.address;
    const device = all?.find(({ address }) => address === chosen)?.interface;
    if (device && down.get(host.name)?.includes(device))
      return `${host.name} has its cluster address ${chosen} on ${device}, which is down: bring the interface up, or exclude the host with --limit`;
    return (all && problemOf(host, chosen, all)) ?? [];
  });
  return unclear.length === 0 ? problems : [...problems, unclearNetwork(unclear, seen)];
}

function unclearNetwork(hosts: readonly HostView[], seen: ReadonlyMap<string, readonly Address[]>): string {
  const own = hosts.map((host) => ({
    name: host.name,
    addresses: usableAddresses(host, seen.get(host.name) ?? []).map(
      (each) => `${each.address}/${each.prefix}`,
    ),
  }));
  const found = own.map(
    ({ name, addresses }) => `${name} has ${addresses.join(' and ') || 'no IPv4 address'}`,
  );
  const subnets = own.map(({ addresses }) => addresses.map(subnetOf).filter((each) => !each.endsWith('/32')));
  const shared = [...new Set(subnets.flat())].filter((each) => subnets.every((list) => list.includes(each)));
  const lines = (shared.length > 0 ? shared : ['SUBNET']).map((each) => `"rabbit_cluster_network: ${each}"`);
  return `it is unclear in which network the hosts should reach each other and open their administrative ports (${found.join('; ')}): add ${lines.join(' or ')} for all hosts, or set rabbit_cluster_address for each of these`;
}

function problemOf(host: HostView, chosen: string | undefined, all: readonly Address[]): string | undefined {
  const vips = virtualAddresses([host]);
  if (all.some(({ address }) => address === chosen && !vips.includes(address))) return undefined;
  const actual = all
    .map(
      (each) =>
        `${vips.includes(each.address) ? 'the virtual IP ' : ''}${each.address}/${each.prefix} on ${each.interface}`,
    )
    .join(', ');
  const network = networkOf(host);
  if (isDerived(host))
    return `${host.name} has lost its cluster address ${chosen} (it has ${actual}): connect it to that network again, or set rabbit_cluster_address to its new address`;
  if (network === undefined)
    return `${host.name} has ${actual}, so its rabbit_cluster_address cannot be ${chosen}: set it to a permanent address of this host`;
  return candidatesIn(network, host, all).length > 1
    ? `${host.name} has several addresses in the cluster network ${network} (it has ${actual}): choose one with rabbit_cluster_address for this host`
    : `${host.name} has no address in the cluster network ${network} (it has ${actual}): connect it to that network, correct rabbit_cluster_network, or set rabbit_cluster_address for this host`;
}
