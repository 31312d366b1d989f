import { type Facts, type Output, present } from './output.ts';

/** By the kernel's number for the type of a link. */
const TYPES: Readonly<Record<string, string>> = {
  1: 'ether',
  32: 'infiniband',
  512: 'ppp',
  772: 'loopback',
  65534: 'tunnel',
};

interface Address {
  readonly device: string;
  readonly isV6: boolean;
  readonly facts: Facts & { readonly address: string };
}

/** The names and addresses of a host, and one fact for each interface. */
export function networkFacts(output: Output): Facts {
  const { typed, part, file } = output;
  const names = part('names')[0]?.split(/\s+/).slice(1) ?? [];
  const fqdn = names.find((name) => name.includes('.')) ?? names[0] ?? typed.hostname;
  const addresses = part('addresses').flatMap(addressOf);
  const links = part('links').map((line) => linkOf(line, addresses, output));
  const all = (isV6: boolean) =>
    addresses
      .filter((each) => each.isV6 === isV6 && !/^127\.|^::1$/.test(each.facts.address))
      .map(({ facts }) => facts.address);
  const usual = (isV6: boolean) => {
    const route = part('routes').find((line) => (isV6 ? /^2001:/ : /^8\./).test(line)) ?? '';
    const [gateway, device, address] = ['via', 'dev', 'src'].map((word) => wordAfter(word, route));
    const { macaddress, mtu, type } = links.find((link) => link['device'] === device) ?? {};
    const own = addresses.find(({ facts }) => facts.address === address)?.facts;
    return present({
      gateway,
      interface: device,
      ...own,
      macaddress,
      mtu,
      type,
      alias: isV6 ? undefined : device,
    });
  };
  return {
    // As in Ansible, a host without the program `ip` has none of these.
    ...(addresses.length > 0 && {
      ...Object.fromEntries(links.map((link) => [String(link['device']).replace(/[-:]/g, '_'), link])),
      interfaces: links.map((link) => link['device']),
      all_ipv4_addresses: all(false),
      all_ipv6_addresses: all(true),
      default_ipv4: usual(false),
      default_ipv6: usual(true),
    }),
    nodename: typed.hostname,
    hostname: typed.hostname.split('.')[0],
    fqdn,
    domain: fqdn.split('.').slice(1).join('.'),
    dns: resolver(file('/etc/resolv.conf')),
  };
}

function wordAfter(word: string, line: string): string | undefined {
  return new RegExp(`\\s${word} (\\S+)`).exec(line)?.[1];
}

function addressOf(line: string): readonly Address[] {
  const [, device, six, address, prefix = '32'] =
    /^\d+:\s+(\S+)\s+inet(6?) ([^\s/]+)(?:\/(\d+))?/.exec(line) ?? [];
  if (device === undefined || address === undefined) return [];
  if (six) return [{ device, isV6: true, facts: { address, prefix, scope: wordAfter('scope', line) } }];
  const masked = (bytes: string) =>
    bytes
      .split('.')
      .map((byte, i) => Number(byte) & (0xff00 >> Math.min(8, Math.max(0, Number(prefix) - 8 * i))))
      .join('.');
  const broadcast = wordAfter('brd', line) ?? '';
  const facts = { address, broadcast, netmask: masked('255.255.255.255'), network: masked(address), prefix };
  return [{ device, isV6: false, facts }];
}

function linkOf(line: string, addresses: readonly Address[], { part, file }: Output): Facts {
  const [device, mtu, state, mac = ''] = line.split(' ');
  const own = (isV6: boolean) =>
    addresses.filter((each) => each.device === device && each.isV6 === isV6).map(({ facts }) => facts);
  const [ipv4, ...secondaries] = own(false);
  const folder = `/sys/class/net/${device}`;
  const kind = ['bridge', 'bonding'].find((name) => part('paths').includes(`${folder}/${name}`));
  return present({
    device,
    macaddress: /[^0:]/.test(mac) ? mac : undefined,
    mtu: Number(mtu),
    active: state !== 'down',
    type: kind ?? TYPES[file(`${folder}/type`).join('')] ?? 'unknown',
    ipv4,
    ipv4_secondaries: unlessEmpty(secondaries),
    ipv6: unlessEmpty(own(true)),
  });
}

function resolver(lines: readonly string[]): Facts {
  const after = (keyword: string) =>
    lines
      .map((line) => line.trim().split(/\s+/))
      .flatMap(([first, ...rest]) => (first === keyword ? [rest] : []));
  const options = after('options')
    .at(-1)
    ?.map((option) => [...option.split(':'), true]);
  return present({
    nameservers: unlessEmpty(after('nameserver').flat()),
    domain: after('domain').at(-1)?.[0],
    search: after('search').at(-1),
    options: options && Object.fromEntries(options),
  });
}

function unlessEmpty<T>(list: readonly T[]): readonly T[] | undefined {
  return list.length > 0 ? list : undefined;
}
