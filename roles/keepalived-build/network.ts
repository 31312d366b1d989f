import { isIPv4 } from 'node:net';
import { defineFact, type Fact, type HostView, PlayError, sh } from '../../lib/index.ts';
import { failedError } from '../domain/errors.ts';
import { type Address, parseAddresses, parseDefaultRoute } from '../domain/keepalived/addresses.ts';

/** Network facts of a host. */
export interface Network {
  readonly addresses: readonly Address[];
  /** The interface of the default route. */
  readonly defaultRoute?: string | undefined;
  /** The addresses that each host name resolves to on this host. */
  readonly names: ReadonlyMap<string, readonly string[]>;
}

/** The addresses and the default route of a host, and how it resolves the names. */
export function networkFact(names: readonly string[]): Fact<Network> {
  return defineFact({
    name: 'network',
    script: sh`ip -o -4 addr show
echo route
ip -o -4 route show default
for name in ${names.filter((name) => !isIPv4(name))}; do
  printf 'name %s\n' "$name"
  getent ahostsv4 "$name"
done`,
    parse: ({ stdout }) => parseNetwork(stdout),
  });
}

/** Parses the output of {@link networkFact}. */
export function parseNetwork(stdout: string): Network {
  const [links = '', ...resolutions] = stdout.split(/^name /m);
  const [addressRows = '', routeRows = ''] = links.split(/^route$/m);
  const names = new Map(
    resolutions.map((text) => {
      const [name = '', ...rows] = text.split('\n');
      // Some systems resolve their own name to 127.0.1.1.
      const found = rows.flatMap((row) => /^(?!127\.)([0-9.]+)\s+STREAM\b/.exec(row)?.[1] ?? []);
      return [name, found] as const;
    }),
  );
  const addresses = parseAddresses(addressRows);
  if (addresses.length === 0) throw new Error('the host reported no IPv4 address: is iproute2 installed?');
  return { addresses, defaultRoute: parseDefaultRoute(routeRows), names };
}

/**
 * The interface with the host's address, otherwise the interface of its default route.
 * @param source the address from which it sends unicast advertisements
 * @throws PlayError `failed` when both are missing
 */
export function interfaceOf({ name, address }: HostView, network: Network, source?: string): string {
  const own = [...resolved(address, network), source];
  const carrier = network.addresses.find((each) => own.includes(each.address))?.interface;
  const found = carrier === undefined || carrier === 'lo' ? network.defaultRoute : carrier;
  if (found !== undefined) return found;
  throw new PlayError({
    kind: 'failed',
    what: `no network interface of ${name} has the address ${address}, and there is no default route`,
    why: `it has ${network.addresses.map((each) => `${each.address} on ${each.interface}`).join(', ')}`,
    next: 'set keepalived_interface for this host',
  });
}

/**
 * The IPv4 address at which other hosts reach this host.
 * @throws PlayError `failed` when its name does not resolve, and there is no fallback
 */
export function addressOf({ name, address }: HostView, network: Network, fallback?: string): string {
  const [first = fallback] = resolved(address, network);
  if (first !== undefined) return first;
  throw failedError(`no IPv4 address is known for ${name}`, {
    why: `${address} does not resolve`,
    next: 'set ansible_host to its IPv4 address, or set rabbit_cluster_network',
  });
}

function resolved(address: string, { names }: Network): readonly string[] {
  return isIPv4(address) ? [address] : (names.get(address) ?? []);
}
