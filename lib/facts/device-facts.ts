import type { DiskFacts, NetworkFacts } from '../model/fact-types.ts';

/** File systems that have no disk. */
const VIRTUAL = new Set(['tmpfs', 'devtmpfs', 'ramfs', 'squashfs', 'efivarfs', 'iso9660', 'fuse.lxcfs']);

/** Reads the output of `df -PkT`. */
export function diskFacts(lines: readonly string[]): readonly DiskFacts[] {
  return lines.flatMap((line) => {
    const [, device = '', type = '', size, used, available, mount = ''] =
      /^(.*?)\s+(\S+)\s+(\d+)\s+(\d+)\s+(-?\d+)\s+\S+\s+(\/.*)$/.exec(line) ?? [];
    // Below /run are files that a container gets from its host.
    const isVirtual = mount.startsWith('/run/') || (VIRTUAL.has(type) && mount !== '/');
    if (size === undefined || size === '0' || isVirtual) return [];
    const bytes = (blocks: string | undefined) => Number(blocks) * 1024;
    return [{ mount, device, type, size: bytes(size), used: bytes(used), available: bytes(available) }];
  });
}

/**
 * @param links one line `NAME MTU STATE MAC` for each interface
 * @param addresses the output of `ip -o addr`, or of `hostname -I`
 * @param route the output of `ip route get`
 */
export function networkFacts(
  links: readonly string[],
  addresses: readonly string[],
  route: readonly string[],
): NetworkFacts {
  const own = addresses.flatMap((line) => {
    const [, name, address, scope] = /^\d+:\s+(\S+)\s+inet6?\s+(\S+).*?\sscope\s(\w+)/.exec(line) ?? [];
    return name === undefined || address === undefined ? [] : [{ name, address, scope }];
  });
  // Without the program `ip` there is one line with all addresses.
  const plain = own.length === 0 ? addresses.flatMap((line) => line.split(' ')).filter(isAddress) : [];
  const all = [
    ...own.filter(({ scope }) => scope === 'global').map(({ address }) => address.replace(/\/.*/, '')),
    ...plain,
  ];
  const [, gateway] = /\svia\s(\S+)/.exec(route[0] ?? '') ?? [];
  const [, source] = /\ssrc\s(\S+)/.exec(route[0] ?? '') ?? [];
  return {
    address: source ?? all[0],
    gateway,
    addresses: all,
    interfaces: links.flatMap((line) => {
      const [name = '', mtu = '0', state = '', mac = ''] = line.split(' ');
      if (name === 'lo') return [];
      const isUp = state === 'up' || (state === 'unknown' && own.some((each) => each.name === name));
      const ofLink = own.filter((each) => each.name === name).map(({ address }) => address);
      return [{ name, mac, mtu: Number(mtu), isUp, addresses: ofLink }];
    }),
  };
}

function isAddress(word: string): boolean {
  return /^[\d.]+$|^[\da-f:]+$/i.test(word) && !word.startsWith('fe80:');
}
