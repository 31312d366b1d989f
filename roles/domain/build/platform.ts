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
