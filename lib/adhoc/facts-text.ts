import type { HostFacts } from '../model/fact-types.ts';
import { aligned } from '../util/text/aligned.ts';
import { formatSize } from '../util/text/size.ts';

/** The facts of hosts as text: a table, or for a single host one line for each fact. */
export function factsText(found: ReadonlyMap<string, HostFacts>): string {
  return found.size === 1 ? [...found].map(([host, facts]) => details(host, facts)).join('') : table(found);
}

function table(found: ReadonlyMap<string, HostFacts>): string {
  const rows = [...found].map(([host, facts]) => row(host, facts));
  return aligned([...rows.slice(0, 1).map(Object.keys), ...rows.map(Object.values<string>)]).join('\n');
}

function row(host: string, facts: HostFacts): Readonly<Record<string, string>> {
  const { os, arch, cpu, memory, disks, network, virtualisation = '' } = facts;
  const root = disks.find(({ mount }) => mount === '/');
  return {
    host,
    address: network.address ?? '',
    os: [os.id, os.version].filter(Boolean).join(' '),
    kernel: facts.kernel,
    arch,
    cpus: String(cpu.count),
    memory: formatSize(memory.total),
    'free on /': root === undefined ? '' : `${formatSize(root.available)} of ${formatSize(root.size)}`,
    virtualisation,
    uptime: age(facts.uptime),
  };
}

function details(host: string, facts: HostFacts): string {
  const { os, cpu, memory, disks, network } = facts;
  const swap = memory.swap === 0 ? 'no swap' : `${formatSize(memory.swap)} swap`;
  const pairs: readonly (readonly [string, string])[] = [
    ['host', host],
    ['hostname', facts.hostname],
    ['os', os.name],
    ['kernel', `${facts.kernel} ${facts.arch}`],
    ['cpu', [`${cpu.count}`, cpu.model && `× ${cpu.model}`].filter(Boolean).join(' ')],
    ['memory', `${formatSize(memory.total)}, ${formatSize(memory.available)} available, ${swap}`],
    ...disks.map(
      ({ mount, type, device, ...disk }) =>
        [
          'disk',
          `${mount} ${formatSize(disk.available)} of ${formatSize(disk.size)} available (${type}, ${device})`,
        ] as const,
    ),
    [
      'address',
      [network.address, network.gateway && `gateway ${network.gateway}`].filter(Boolean).join(', '),
    ],
    ...network.interfaces.map(
      ({ name, isUp, addresses, mac }) =>
        ['interface', [name, isUp ? 'up' : 'down', mac, ...addresses].filter(Boolean).join(' ')] as const,
    ),
    ['services', facts.serviceManager],
    ['packages', facts.packageManager ?? ''],
    ['virtualisation', facts.virtualisation ?? ''],
    ['uptime', age(facts.uptime)],
  ];
  return aligned(pairs.filter(([, value]) => value !== '')).join('\n');
}

/** `12 d 4 h`, `3 h 20 min`, `5 min`. */
function age(seconds: number): string {
  const minutes = Math.floor(seconds / 60);
  const hours = Math.floor(minutes / 60);
  if (hours >= 24) return `${Math.floor(hours / 24)} d ${hours % 24} h`;
  return hours > 0 ? `${hours} h ${minutes % 60} min` : `${minutes} min`;
}
