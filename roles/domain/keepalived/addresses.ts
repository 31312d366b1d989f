import { isIPv4 } from 'node:net';

/** One address of one interface. */
export interface Address {
  readonly interface: string;
  /** IPv4. */
  readonly address: string;
  readonly prefix: number;
}

/** Parses the output of `ip -o -4 addr`: one address per line. */
export function parseAddresses(text: string): readonly Address[] {
  return text.split('\n').flatMap((line) => {
    const found = /^\d+:\s+([^\s@]+)\S*\s+inet\s+([\d.]+)(?:\s+peer\s+[\d.]+)?\/(\d+)\s/.exec(line);
    const [, name = '', address = '', prefix = ''] = found ?? [];
    return found && isIPv4(address) ? [{ interface: name, address, prefix: Number(prefix) }] : [];
  });
}

/** Parses the interface from the output of `ip -o -4 route show default`. */
export function parseDefaultRoute(text: string): string | undefined {
  return /^default\b.*?\sdev\s+(\S+)/m.exec(text)?.[1];
}

/** Adds the prefix to a virtual address that has none: that of the interface's network that contains it, else 32. */
export function withPrefix(vip: string, addresses: readonly Address[]): string {
  if (vip.includes('/')) return vip;
  const network = addresses.find(
    ({ address, prefix }) => network4(address, prefix) === network4(vip, prefix),
  );
  return `${vip}/${network?.prefix ?? 32}`;
}

/** Whether this is an IPv4 address, with or without a prefix. */
export function isVip(text: string): boolean {
  const [address = '', prefix, ...rest] = text.split('/');
  if (!isIPv4(address) || rest.length > 0) return false;
  return prefix === undefined || (/^\d{1,2}$/.test(prefix) && Number(prefix) >= 1 && Number(prefix) <= 32);
}

/**
 * Whether two IPv4 addresses are in the same network. The prefix is that of the first one, else that of the second,
 * else 24.
 */
export function sharesNetwork(a: string, b: string): boolean {
  const [one = '', prefixA] = a.split('/');
  const [other = '', prefixB] = b.split('/');
  const prefix = Number(prefixA ?? prefixB ?? 24);
  return isIPv4(one) && isIPv4(other) && network4(one, prefix) === network4(other, prefix);
}

/** The subnet of an address with a prefix, such as `192.0.2.0/24`. An address without a prefix is returned unchanged. */
export function subnetOf(vip: string): string {
  const [address = '', prefix] = vip.split('/');
  if (prefix === undefined) return vip;
  const first = network4(address, Number(prefix)) * 2 ** (32 - Number(prefix));
  return `${[24, 16, 8, 0].map((shift) => (first >>> shift) & 255).join('.')}/${Number(prefix)}`;
}

/** Whether an address with a prefix is the network or broadcast address of its subnet. */
export function isReserved(vip: string): boolean {
  const [address = '', prefix = 32] = vip.split('/');
  const size = 2 ** (32 - Number(prefix));
  return size > 2 && [0, size - 1].includes(network4(address, 32) % size);
}

function network4(address: string, prefix: number): number {
  const bits = address.split('.').reduce((all, octet) => all * 256 + Number(octet), 0);
  return Math.floor(bits / 2 ** (32 - prefix));
}
