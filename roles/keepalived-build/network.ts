import { defineFact, type HostView, sh } from '../../lib/index.ts';
import { failedError } from '../domain/errors.ts';
import { type Address, parseAddresses, parseDefaultRoute } from '../domain/keepalived/addresses.ts';

/** Network facts of a host. */
export interface Network {
  readonly addresses: readonly Address[];
  /** The interface of the default route. */
  readonly defaultRoute?: string | undefined;
}

/** The addresses and the default route of a host. */
export const networkFact = defineFact({
  name: 'network',
  script: sh`ip -o -4 addr show
echo route
ip -o -4 route show default`,
  parse: ({ stdout }) => parseNetwork(stdout),
});

/** Parses the output of {@link networkFact}. */
export function parseNetwork(stdout: string): Network {
  const [addressRows = '', routeRows = ''] = stdout.split(/^route$/m);
  const addresses = parseAddresses(addressRows);
  if (addresses.length === 0) throw new Error('the host reported no IPv4 address: is iproute2 installed?');
  return { addresses, defaultRoute: parseDefaultRoute(routeRows) };
}

/**
 * The interface with the host's address, otherwise the interface of its default route.
 * @param source the address from which it sends unicast advertisements
 * @throws PlayError `failed` when both are missing
 */
export function interfaceOf({ name, address }: HostView, network: Network, source?: string): string {
  const own = [address, source];
  const carrier = network.addresses.find((each) => own.includes(each.address))?.interface;
  const found = carrier === undefined || carrier === 'lo' ? network.defaultRoute : carrier;
  if (found !== undefined) return found;
  throw failedError(
    `no network interface of ${name} has the address ${address}, and there is no default route`,
    {
      why: `it has ${network.addresses.map((each) => `${each.address} on ${each.interface}`).join(', ')}`,
      next: 'set keepalived_interface for this host',
    },
  );
}
