import { defineFact, type Script, sh } from '../../../lib/index.ts';

/** What a compiled program depends on. Hosts with the same platform can share a build. */
export interface Platform {
  /** `ID` of os-release, as in `debian`. */
  readonly id: string;
  /** `VERSION_ID`. For Red Hat and its derivatives only the major version: minor releases keep their libraries. */
  readonly version: string;
  /** As in `x86_64`. */
  readonly arch: string;
  /** As in `glibc-2.36`. */
  readonly libc: string;
  /** `ID_LIKE`, if it has one: the distributions from which it derives. */
  readonly like?: readonly string[];
  /** The release of Debian or Ubuntu that it is, or derives from. */
  readonly base?: { readonly id: 'debian' | 'ubuntu'; readonly codename: string };
}

/** Prints the platform as one line for {@link parsePlatform}. */
export const platformProbe: Script = sh`(
ID= ID_LIKE= VERSION_ID= VERSION_CODENAME= UBUNTU_CODENAME= DEBIAN_CODENAME=
if [ -r /etc/os-release ]; then . /etc/os-release; fi
libc=$(getconf GNU_LIBC_VERSION 2>/dev/null) || libc=other
printf 'platform|%s|%s|%s|%s|%s|%s\n' "$ID" "\${VERSION_ID:-$VERSION_CODENAME}" "$(uname -m)" "$libc" "$ID_LIKE" \
  "\${UBUNTU_CODENAME:-\${DEBIAN_CODENAME:-$VERSION_CODENAME}}"
)`;

/** Parses the line of {@link platformProbe}. @throws Error when it is malformed */
export function parsePlatform(line: string | undefined): Platform {
  const [word, id = '', version = '', arch = '', libc = '', parents = '', codename = ''] =
    line?.trim().split('|') ?? [];
  if (word !== 'platform' || id === '' || arch === '') {
    throw new Error(
      `the host's platform could not be detected: ${line === undefined ? 'the script printed nothing' : `'${line}'`}`,
    );
  }
  const like = parents.split(' ').filter(Boolean);
  const base = (['ubuntu', 'debian'] as const).find((each) => [id, ...like].includes(each));
  return {
    id,
    version: isRedHat({ id, like }) ? version.replace(/\..*/, '') : version,
    arch,
    libc: libc.replace(' ', '-'),
    ...(like.length > 0 && { like }),
    ...(base && codename !== '' && { base: { id: base, codename } }),
  };
}

/** Undefined for a host without os-release. */
export const askPlatform = defineFact({
  name: 'platform',
  script: platformProbe,
  parse: ({ stdout }) => (/^platform\|[^|]/.test(stdout) ? parsePlatform(stdout) : undefined),
});

/** A label that is equal for hosts that can share a build. */
export function platformLabel({ id, version, arch, libc }: Platform): string {
  return [id, version || 'rolling', arch, libc].join('-');
}

/** Whether the distribution uses Red Hat's package names. */
export function isRedHat({ id, like = [] }: Pick<Platform, 'id' | 'like'>): boolean {
  return [id, ...like].some((each) =>
    ['rhel', 'rocky', 'almalinux', 'centos', 'ol', 'fedora'].includes(each),
  );
}

/** What a release of a distribution offers. Only a host's package manager knows what that host gets. */
interface Distribution {
  readonly name: string;
  readonly codename?: string;
  /** The release series of its own packages. */
  readonly rabbitmq?: string;
  readonly haproxy: string;
  readonly keepalived: string;
  /** What RabbitMQ's own repositories have for it: Erlang and the broker, or only the broker. */
  readonly upstream: 'both' | 'broker';
  /** The release whose repositories it uses, if it has none of its own. */
  readonly upstreamCodename?: string;
  /** Its package of OpenSSL 3, which Debian's transition to 64-bit time has renamed. */
  readonly libssl?: string;
}

// biome-ignore format: one row for each release
export const DISTRIBUTIONS: readonly Distribution[] = [
  { name: 'Debian 11', codename: 'bullseye', rabbitmq: '3.8', haproxy: '2.2', keepalived: '2.1', upstream: 'both' },
  { name: 'Debian 12', codename: 'bookworm', rabbitmq: '3.10', haproxy: '2.6', keepalived: '2.2', upstream: 'both', libssl: 'libssl3' },
  { name: 'Debian 13', codename: 'trixie', rabbitmq: '4.0', haproxy: '3.0', keepalived: '2.3', upstream: 'broker', libssl: 'libssl3t64' },
  { name: 'Ubuntu 20.04', codename: 'focal', rabbitmq: '3.8', haproxy: '2.0', keepalived: '2.0', upstream: 'both' },
  { name: 'Ubuntu 22.04', codename: 'jammy', rabbitmq: '3.9', haproxy: '2.4', keepalived: '2.2', upstream: 'both', libssl: 'libssl3' },
  { name: 'Ubuntu 24.04', codename: 'noble', rabbitmq: '3.12', haproxy: '2.8', keepalived: '2.2', upstream: 'both', libssl: 'libssl3t64' },
  { name: 'Ubuntu 26.04', codename: 'resolute', rabbitmq: '4.0', haproxy: '3.2', keepalived: '2.3', upstream: 'both', upstreamCodename: 'noble', libssl: 'libssl3t64' },
  { name: 'Red Hat 8', haproxy: '1.8', keepalived: '2.1', upstream: 'both' },
  { name: 'Red Hat 9', haproxy: '2.8', keepalived: '2.2', upstream: 'both' },
  { name: 'Red Hat 10', haproxy: '3.0', keepalived: '2.2', upstream: 'both' },
];

/** A derivative has the row of its base. Undefined for an unknown release. */
export function distributionOf(platform: Platform | undefined): Distribution | undefined {
  if (platform === undefined) return undefined;
  const own = `${isRedHat(platform) ? 'red hat' : platform.id} ${platform.version}`;
  return DISTRIBUTIONS.find(
    ({ name, codename }) => name.toLowerCase() === own || (codename && codename === platform.base?.codename),
  );
}
