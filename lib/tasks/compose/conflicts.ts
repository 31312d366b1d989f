// Compares the existing networks and volumes with their definitions. Docker cannot modify either.
import { BlockList, isIP } from 'node:net';
import { parseConfig, type Rows } from './rows.ts';

/** A network or a volume that differs from its definition. It has no values, because mount options may contain a password. */
export interface Conflict {
  readonly kind: 'network' | 'volume';
  readonly name: string;
  /** The settings that the files declare with another value. */
  readonly unmet: readonly string[];
  /** Labels, and settings that the files do not declare. The daemon's defaults may have added them. */
  readonly minor: readonly string[];
}

type Options = Readonly<Record<string, string>>;

interface Definition {
  readonly name: string;
  readonly external?: unknown;
  readonly driver?: string;
  readonly driver_opts?: Options;
  readonly labels?: Options;
  readonly internal?: boolean;
  readonly attachable?: boolean;
  readonly enable_ipv4?: boolean;
  readonly enable_ipv6?: boolean;
  readonly ipam?: {
    readonly driver?: string;
    readonly config?: readonly {
      subnet?: string;
      gateway?: string;
      ip_range?: string;
      aux_addresses?: Options;
    }[];
  };
}

interface Existing {
  readonly Name: string;
  readonly Driver: string;
  readonly Options?: Options | null;
  readonly Labels?: Options | null;
  readonly Internal?: boolean;
  readonly Attachable?: boolean;
  readonly EnableIPv4?: boolean;
  readonly EnableIPv6?: boolean;
  readonly IPAM?: {
    readonly Driver?: string;
    readonly Config?:
      | readonly { Subnet?: string; Gateway?: string; IPRange?: string; AuxiliaryAddresses?: Options }[]
      | null;
  };
}

/** The name of a setting, its declared value, its actual value, and its default. */
type Setting = readonly [string, unknown, unknown, unknown?];

export function conflictsOf(rows: Rows): readonly Conflict[] {
  const config = parseConfig<Partial<Record<'networks' | 'volumes', Record<string, Definition>>>>(
    rows('config'),
  );
  return (['network', 'volume'] as const).flatMap((kind) => {
    const all = rows(`existing-${kind}`).map((row): Existing => JSON.parse(row));
    return Object.values(config[`${kind}s`] ?? {}).flatMap((wanted) => {
      const actual = all.find(({ Name }) => Name === wanted.name);
      if (!actual || wanted.external) return [];
      const settings = settingsOf(wanted, actual, kind === 'network' ? 'bridge' : 'local').filter(differs);
      const labels = pairs('labels', wanted.labels, actual.Labels).filter(
        (each) => differs(each) && !each[0].startsWith('labels.com.docker.'),
      );
      const unmet = settings.filter(([, declared]) => declared !== undefined).map(([name]) => name);
      if (!hasPools(wanted, actual)) unmet.push('ipam.config');
      const minor = [...settings, ...labels].map(([name]) => name).filter((name) => !unmet.includes(name));
      return unmet.length + minor.length > 0 ? { kind, name: wanted.name, unmet, minor } : [];
    });
  });
}

function differs([, declared, actual, standard]: Setting): boolean {
  return (declared ?? standard) !== (actual ?? standard);
}

function settingsOf(wanted: Definition, actual: Existing, driver: string): readonly Setting[] {
  const plugin = (name: string | undefined) => name?.replace(/:latest$/, '') || undefined;
  // Docker repeats `enable_ipv4` and `enable_ipv6` as options, and other drivers add options of their own.
  const isAdded = ([name, declared]: Setting) =>
    declared === undefined && (actual.Driver !== driver || /\.enable_ipv[46]$/.test(name));
  return [
    ['driver', plugin(wanted.driver === 'default' ? driver : wanted.driver), plugin(actual.Driver), driver],
    ['internal', wanted.internal, actual.Internal, false],
    ['attachable', wanted.attachable, actual.Attachable, wanted.attachable ?? actual.Attachable],
    ['enable_ipv4', wanted.enable_ipv4, actual.EnableIPv4, wanted.enable_ipv4 ?? true],
    ['enable_ipv6', wanted.enable_ipv6, actual.EnableIPv6, false],
    ['ipam.driver', plugin(wanted.ipam?.driver), plugin(actual.IPAM?.Driver), 'default'],
    ...pairs('driver_opts', wanted.driver_opts, actual.Options).filter((each) => !isAdded(each)),
  ];
}

function pairs(
  prefix: string,
  wanted: Options | undefined,
  actual: Options | null | undefined,
): readonly Setting[] {
  return Object.keys({ ...wanted, ...actual }).map((key) => [
    `${prefix}.${key}`,
    wanted?.[key],
    actual?.[key],
  ]);
}

/** Docker chooses the addresses that the files omit, and ignores IPv6 pools in a network without IPv6. */
function hasPools({ ipam }: Definition, { IPAM, EnableIPv6 }: Existing): boolean {
  const pools = (ipam?.config ?? []).filter(({ subnet }) => EnableIPv6 || !subnet?.includes(':'));
  return pools.every(({ subnet, gateway, ip_range: range, aux_addresses: reserved = {} }) =>
    IPAM?.Config?.some(
      (pool) =>
        isMet(subnet, pool.Subnet) &&
        isMet(gateway, pool.Gateway?.replace(/\/.*/, '')) &&
        isMet(range, pool.IPRange) &&
        Object.entries(reserved).every(([host, address]) => isMet(address, pool.AuxiliaryAddresses?.[host])),
    ),
  );
}

/** Compares addresses or subnets, which Docker may print in another notation. */
function isMet(declared: string | undefined, actual = ''): boolean {
  if (declared === undefined || declared === actual) return true;
  const [[address = '', prefix], [other = '', otherPrefix]] = [declared.split('/'), actual.split('/')];
  if (!isIP(address) || isIP(address) !== isIP(other) || prefix !== otherPrefix) return false;
  const [family, bits] = isIP(address) === 4 ? (['ipv4', 32] as const) : (['ipv6', 128] as const);
  const list = new BlockList();
  list.addSubnet(address, Number(prefix ?? bits), family);
  return list.check(other, family);
}

/** The text of an error or a warning about these settings. */
export function describeConflict(
  { kind, name }: Conflict,
  settings: readonly string[],
  project: string,
): string {
  const remedy =
    kind === 'network'
      ? `run "docker compose -p ${project} down" on the host, so that the next run creates it again`
      : 'give it another name in the files, and copy its data';
  return `the ${kind} ${name} differs from the files in ${settings.join(', ')}, and Docker cannot modify a ${kind}: declare its current settings, or ${remedy}`;
}
