import { defineFact } from '../model/fact.ts';
import type { HostFacts, OsFacts } from '../model/fact-types.ts';
import { sh } from '../util/sh.ts';
import type { Reply } from '../util/shell/reply.ts';
import { diskFacts, networkFacts } from './device-facts.ts';

/** Each part begins with a line `@NAME`. Optional programs may be missing: then their part is empty. */
const script = sh`has() { command -v "$1" >/dev/null 2>&1; }
echo @uname; uname -n; uname -r; uname -m
echo @os; cat /etc/os-release 2>/dev/null || cat /usr/lib/os-release 2>/dev/null
echo @uptime; cat /proc/uptime
echo @cpu; nproc; grep -m1 -E '^(model name|Model|cpu model|Hardware)' /proc/cpuinfo
echo @memory; grep -E '^(MemTotal|MemFree|MemAvailable|SwapTotal):' /proc/meminfo
echo @disks
disks=$(timeout 5 df -PkTl 2>/dev/null); [ -n "$disks" ] || disks=$(timeout 5 df -PkT 2>/dev/null)
printf '%s\n' "$disks"
echo @links
for link in /sys/class/net/*; do
  [ -e "$link/address" ] || continue
  mac=; mtu=; state=
  read -r mac <"$link/address"; read -r mtu <"$link/mtu"; read -r state <"$link/operstate"
  echo "\${link##*/} $mtu $state $mac"
done 2>/dev/null
echo @addresses
if has ip; then ip -o addr show; else hostname -I; fi 2>/dev/null
echo @route
if has ip; then ip -4 route get 192.0.2.1 || ip -6 route get 2001:db8::1; fi 2>/dev/null
echo @services
if [ -d /run/systemd/system ]; then echo systemd
elif [ -d /run/openrc ]; then echo openrc
else cat /proc/1/comm; fi
echo @packages
for name in apt-get dnf yum zypper apk pacman; do if has "$name"; then echo "$name"; break; fi; done
echo @virtualisation
if has systemd-detect-virt; then systemd-detect-virt
elif [ -e /.dockerenv ]; then echo docker
elif [ -e /run/.containerenv ]; then echo podman
elif grep -q '^flags.* hypervisor' /proc/cpuinfo; then cat /sys/class/dmi/id/sys_vendor
elif [ -e /sys/class/dmi/id ]; then echo none; fi 2>/dev/null
echo @end`;

/**
 * The standard facts of a host, such as its OS and network addresses. They are read in one round trip:
 * `const facts = await query(hosts, hostFacts)`. The host needs no Python.
 * @example facts.get(host.name)?.os.id === 'debian'
 */
export const hostFacts = defineFact<HostFacts>({ name: 'facts of the host', script, parse });

/** Returns a function that gives the lines after `@NAME`. */
export function partsOf({ stdout, stderr }: Reply): (name: string) => readonly string[] {
  const parts = new Map<string, string[]>();
  let lines: string[] = [];
  for (const line of stdout.split('\n')) {
    if (/^@[a-z]+$/.test(line)) {
      lines = [];
      parts.set(line.slice(1), lines);
    } else {
      lines.push(line);
    }
  }
  if (!parts.has('end')) throw new Error(`the host's facts are incomplete: ${stderr}`);
  return (name) => (parts.get(name) ?? []).filter((line) => line !== '');
}

function parse(reply: Reply): HostFacts {
  const part = partsOf(reply);
  const first = (name: string) => part(name)[0]?.trim();
  const [hostname = '', kernel = '', arch = ''] = part('uname');
  const [count = '1', model = ''] = part('cpu');
  return {
    hostname,
    os: osFacts(part('os')),
    kernel,
    arch,
    cpu: { count: Number(count), model: model.replace(/^[^:]*:\s*/, '') },
    memory: memoryFacts(part('memory')),
    disks: diskFacts(part('disks')),
    network: networkFacts(part('links'), part('addresses'), part('route')),
    serviceManager: first('services') ?? '',
    packageManager: first('packages')?.replace('apt-get', 'apt'),
    virtualisation: first('virtualisation'),
    uptime: Math.floor(Number.parseFloat(first('uptime') ?? '0')),
  };
}

function osFacts(lines: readonly string[]): OsFacts {
  const values = new Map(
    lines.flatMap((line) => {
      const [, name, value] = /^([A-Z_]+)=(.*)$/.exec(line) ?? [];
      return name === undefined || value === undefined ? [] : [[name, unquoted(value)] as const];
    }),
  );
  const value = (name: string) => values.get(name) ?? '';
  return {
    id: value('ID') || 'linux',
    name: value('PRETTY_NAME') || value('NAME') || 'Linux',
    version: value('VERSION_ID'),
    codename: value('VERSION_CODENAME'),
    like: value('ID_LIKE').split(' ').filter(Boolean),
  };
}

/** A value of os-release has the quoting of a shell. */
function unquoted(value: string): string {
  return value.replace(/^(["'])(.*)\1$/, '$2').replaceAll(/\\(["$`\\])/g, '$1');
}

function memoryFacts(lines: readonly string[]): HostFacts['memory'] {
  const bytes = (name: string) => {
    const line = lines.find((each) => each.startsWith(`${name}:`));
    return line === undefined ? undefined : Number.parseInt(line.slice(name.length + 1), 10) * 1024;
  };
  return {
    total: bytes('MemTotal') ?? 0,
    available: bytes('MemAvailable') ?? bytes('MemFree') ?? 0,
    swap: bytes('SwapTotal') ?? 0,
  };
}
