import type { HostView } from '../../../lib/index.ts';
import { type Address, sharesNetwork } from '../keepalived/addresses.ts';
import { virtualAddresses } from '../keepalived/instances.ts';
import { joinSettings } from '../settings/rabbitmq/join.ts';

export const givenAddress = ({ setting }: HostView): string | undefined =>
  setting(joinSettings, 'rabbit_cluster_address');

/** The network in which the host's cluster address has to be found. Undefined if the inventory names the address, or no network. */
export function networkOf(host: HostView): string | undefined {
  const network = host.setting(joinSettings, 'rabbit_cluster_network');
  return network === undefined || givenAddress(host) !== undefined ? undefined : network;
}

/** Whether the inventory leaves the host's cluster address to ts-play. */
export function isDerived(host: HostView): boolean {
  return (givenAddress(host) ?? networkOf(host)) === undefined;
}

/** Stands for every IPv4 network. */
export const ANY_NETWORK = '0.0.0.0/0';

/** A host's addresses in a network, without virtual IPs. If the network has no prefix, the prefix of each address applies. */
export function addressesIn(network: string, host: HostView, all: readonly Address[]): readonly Address[] {
  const vips = virtualAddresses([host]);
  return all.filter(
    (each) =>
      each.interface !== 'lo' &&
      !vips.includes(each.address) &&
      sharesNetwork(network, `${each.address}/${each.prefix}`),
  );
}

/**
 * The addresses that can be a host's cluster address. The kernel lists the primary address of a subnet first and sends from it,
 * so the secondary addresses are omitted.
 */
export function candidatesIn(network: string, host: HostView, all: readonly Address[]): readonly string[] {
  const found = addressesIn(network, host, all);
  const primaryOf = (one: Address) =>
    found.find(
      (other) =>
        other.interface === one.interface &&
        other.prefix === one.prefix &&
        sharesNetwork(`${other.address}/${other.prefix}`, one.address),
    );
  return [...new Set(found.filter((each) => primaryOf(each) === each).map(({ address }) => address))];
}
