import { playbookEvaluation } from '../util/playbook-evaluation.ts';
import { type Facts, type Output, present, valuesOf } from './output.ts';

/** Ansible's names for an `ID` of os-release, where they differ by more than the first letter. */
const DISTRIBUTIONS: Readonly<Record<string, string>> = {
  almalinux: 'AlmaLinux',
  amzn: 'Amazon',
  arch: 'Archlinux',
  centos: 'CentOS',
  linuxmint: 'Linux Mint',
  ol: 'OracleLinux',
  'opensuse-leap': 'openSUSE Leap',
  'opensuse-tumbleweed': 'openSUSE Tumbleweed',
  raspbian: 'Debian',
  rhel: 'RedHat',
  sles: 'SLES',
};
const FAMILIES: Readonly<Record<string, string>> = {
  arch: 'Archlinux',
  debian: 'Debian',
  fedora: 'RedHat',
  rhel: 'RedHat',
  suse: 'Suse',
  ubuntu: 'Debian',
};

const WEEKDAYS = ['Sunday', 'Monday', 'Tuesday', 'Wednesday', 'Thursday', 'Friday', 'Saturday'];
const DAY_MS = 86_400_000;

/** The operating system, its user and its clock. */
export function systemFacts(output: Output): Facts {
  const { typed, part, file } = output;
  const [system, version, bits] = part('system');
  const [enforces] = file('/sys/fs/selinux/enforce');
  const hostKey = (type: string) => file(`/etc/ssh/ssh_host_${type}_key.pub`)[0]?.split(' ')[1];
  return present({
    ...distribution(output),
    ...user(output),
    ...capabilities(valuesOf(part('capabilities'), 'Current')[0]),
    system,
    kernel: typed.kernel,
    kernel_version: version,
    machine: typed.arch,
    architecture: typed.arch.replace(/^i\d86$/, 'i386'),
    userspace_bits: bits,
    machine_id: file('/etc/machine-id')[0],
    pkg_mgr: typed.packageManager ?? 'unknown',
    service_mgr: typed.serviceManager,
    uptime_seconds: typed.uptime,
    date_time: dateTime(part('date').join('')),
    fips: file('/proc/sys/crypto/fips_enabled')[0] === '1',
    apparmor: { status: part('paths').includes('/sys/kernel/security/apparmor') ? 'enabled' : 'disabled' },
    selinux: enforces
      ? { status: 'enabled', mode: enforces === '1' ? 'enforcing' : 'permissive' }
      : { status: 'disabled' },
    ssh_host_key_ecdsa_public: hostKey('ecdsa'),
    ssh_host_key_ed25519_public: hostKey('ed25519'),
    ssh_host_key_rsa_public: hostKey('rsa'),
  });
}

function distribution({ typed: { os }, part, file }: Output): Facts {
  const name = DISTRIBUTIONS[os.id] ?? os.id.charAt(0).toUpperCase() + os.id.slice(1);
  const point = name === 'Debian' ? /^\d+\.(\d+)/.exec(file('/etc/debian_version').join('')) : null;
  const version = os.version || 'NA';
  const lsb = (key: string) => valuesOf(part('lsb'), key)[0];
  return {
    distribution: name,
    distribution_version: version,
    distribution_major_version: version.split('.')[0],
    distribution_minor_version: point?.[1],
    distribution_release: os.codename || (/(?<=\().*(?=\))|Stream/.exec(os.name)?.[0] ?? 'NA'),
    os_family: [os.id, ...os.like].map((id) => FAMILIES[id]).find(Boolean) ?? name,
    lsb: present({
      id: lsb('Distributor ID'),
      description: lsb('Description'),
      release: lsb('Release'),
      codename: lsb('Codename'),
      major_release: lsb('Release')?.split('.')[0],
    }),
  };
}

function user({ part }: Output): Facts {
  const [uid, gid, entry] = part('user');
  const [name, , , group = gid, gecos, home, shell] = entry?.split(':') ?? [];
  const variables = Buffer.from(part('env').join(''), 'base64').toString().split('\0').filter(Boolean);
  return {
    user_id: name,
    user_uid: Number(uid),
    user_gid: Number(group),
    user_gecos: gecos,
    user_dir: home,
    user_shell: shell,
    effective_user_id: Number(uid),
    effective_group_id: Number(gid),
    env: Object.fromEntries(variables.map((each) => each.split(/=(.*)/s))),
  };
}

function capabilities(current: string | undefined): Facts {
  if (current === undefined) return { system_capabilities_enforced: 'N/A', system_capabilities: 'N/A' };
  const hasAll = current === '=ep';
  return {
    system_capabilities_enforced: hasAll ? 'False' : 'True',
    system_capabilities: hasAll ? [] : current.split('=')[1]?.trim().split(','),
  };
}

function dateTime(line: string): Facts {
  const [ownEpoch, offset, tz] = line.split(' ');
  const epoch = String(playbookEvaluation.epoch ?? ownEpoch);
  const minutes = Math.trunc(Number(offset) / 100) * 60 + (Number(offset) % 100);
  const local = new Date((Number(epoch) + minutes * 60) * 1000);
  const [year, month, day, hour, minute, second] = local.toISOString().split(/\D/);
  const dayOfYear = Math.floor((local.getTime() - Date.UTC(Number(year), 0)) / DAY_MS);
  // Like %W of strftime, which starts week 1 on the first Monday.
  const week = Math.floor((dayOfYear + 7 - ((local.getUTCDay() + 6) % 7)) / 7);
  return {
    year,
    month,
    weekday: WEEKDAYS[local.getUTCDay()],
    weekday_number: String(local.getUTCDay()),
    weeknumber: String(week).padStart(2, '0'),
    day,
    hour,
    minute,
    second,
    epoch,
    epoch_int: epoch,
    date: `${year}-${month}-${day}`,
    time: `${hour}:${minute}:${second}`,
    iso8601: new Date(Number(epoch) * 1000).toISOString().replace('.000', ''),
    iso8601_basic_short: `${year}${month}${day}T${hour}${minute}${second}`,
    tz,
    tz_offset: offset,
  };
}
