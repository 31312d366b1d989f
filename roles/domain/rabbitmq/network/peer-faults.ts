import { isIP } from 'node:net';
import type { HostView } from '../../../../lib/index.ts';
import { joinSettings } from '../../settings/rabbitmq/join.ts';
import { hostOfNode } from '../node/names.ts';
import type { Snapshot } from '../node/snapshot.ts';
import type { Peer, PeerView } from './peers.ts';

/**
 * The brokers as their peers reach them. A name that the role rabbit-join will write into /etc/hosts is not looked up: the
 * address stands for it.
 * @param written whether that role is going to run
 */
export function peersOf(
  hosts: readonly HostView[],
  nodes: ReadonlyMap<string, Snapshot>,
  written: boolean,
): readonly Peer[] {
  return hosts.flatMap((host) => {
    const node = nodes.get(host.name);
    if (node === undefined) return [];
    const hasEntry = written && host.setting(joinSettings, 'rabbit_hosts_entries');
    return [
      {
        host: host.name,
        hostname: hasEntry ? host.address : hostOfNode(node.node),
        ports: node.live?.ports ?? [],
      },
    ];
  });
}

/**
 * Why nodes can't connect to each other, one sentence for all hosts with the same fault. Each node has to find every other one,
 * because any of them may be the one that starts later. Erlang looks up only names, so addresses need no names.
 * @param matters whether a pair of hosts is of interest
 */
export function peerFaults(
  views: ReadonlyMap<string, PeerView>,
  peers: readonly Peer[],
  matters: (one: string, other: string) => boolean = () => true,
): readonly string[] {
  const found = new Map<string, string[]>();
  for (const [host, view] of views) {
    for (const peer of peers) {
      if (peer.host === host || !matters(host, peer.host)) continue;
      const fault = nameFault(peer, view, host, views) ?? portFault(peer, view);
      if (fault !== undefined) found.getOrInsert(fault, []).push(host);
    }
  }
  return [...found].map(([fault, hosts]) => `${hosts.join(', ')} ${fault}`);
}

/**
 * Why nodes that join can't be members because of their names: Erlang connects either nodes with short host names or nodes with full
 * ones.
 * @param members node names
 * @param joining node names by host
 */
export function nameKindFaults(
  members: readonly string[],
  joining: ReadonlyMap<string, string>,
): readonly string[] {
  const isLong = (node: string) => hostOfNode(node).includes('.');
  const [member] = members;
  if (member === undefined) return [];
  return [...joining].flatMap(([host, node]) =>
    isLong(node) === isLong(member)
      ? []
      : [
          `${host}: its node ${node} can't join ${member}, because Erlang does not connect short and long node names: set rabbit_long_names: ${isLong(member)} for all brokers`,
        ],
  );
}

/** An address that belongs to nobody here is accepted: it may be translated on the way. */
function nameFault(
  { host, hostname }: Peer,
  { resolved }: PeerView,
  asking: string,
  views: ReadonlyMap<string, PeerView>,
): string | undefined {
  const addresses = resolved.get(hostname) ?? [];
  if (addresses.length === 0) {
    return `can't resolve ${hostname}, the host name of the broker on ${host}: add it to DNS, or set rabbit_hosts_entries: true`;
  }
  const owner = (address: string) =>
    isLoopback(address) ? asking : [...views].find(([, view]) => view.addresses.includes(address))?.[0];
  const owners = addresses.map(owner);
  const [other] = owners;
  if (other === undefined || owners.some((each) => each === undefined || each === host)) return undefined;
  const cause = isIP(hostname)
    ? `${hostname} belongs to ${other}; correct its cluster address`
    : `its host name ${hostname} resolves to ${addresses.join(', ')}, which is ${other}; correct /etc/hosts or DNS`;
  return `can't find the broker on ${host}: ${cause}`;
}

function portFault({ host, hostname }: Peer, { closed }: PeerView): string | undefined {
  const ports = closed.filter((each) => each.hostname === hostname);
  const [first] = ports;
  if (first === undefined) return undefined;
  const numbers = ports.map(({ port }) => port).sort((one, other) => one - other);
  const check = isIP(hostname) ? `check that ${hostname} is its cluster address, and ` : '';
  return `can't connect to port${numbers.length > 1 ? 's' : ''} ${numbers.join(' and ')} of ${host} (${first.why}): ${check}open the ports of the brokers between their hosts, also in firewalls`;
}

function isLoopback(address: string): boolean {
  return address.startsWith('127.') || address === '::1';
}
