import { distributionOf, isRedHat, type Platform } from './platform.ts';

/** Libraries that recipes can use: the keys of the tables below. */
export type Library = 'openssl' | 'pcre2' | 'zlib' | 'systemd' | 'libnl' | 'crypt';

/** The packages that a program needs, by their names on the platform. */
export interface Needs {
  /** To compile it. */
  readonly build: readonly string[];
  /** To run it. */
  readonly runtime: readonly string[];
}

const TOOLS = {
  debian: ['gcc', 'make', 'libc6-dev', 'pkg-config'],
  redhat: ['gcc', 'make', 'pkgconf-pkg-config'],
};

const HEADERS: Readonly<Record<'debian' | 'redhat', Readonly<Record<Library, readonly string[]>>>> = {
  debian: {
    openssl: ['libssl-dev'],
    pcre2: ['libpcre2-dev'],
    zlib: ['zlib1g-dev'],
    systemd: ['libsystemd-dev'],
    libnl: ['libnl-3-dev', 'libnl-genl-3-dev'],
    // Up to Debian 13, libc6-dev depends on it.
    crypt: ['libcrypt-dev'],
  },
  redhat: {
    openssl: ['openssl-devel'],
    pcre2: ['pcre2-devel'],
    zlib: ['zlib-devel'],
    systemd: ['systemd-devel'],
    libnl: ['libnl3-devel'],
    crypt: ['libxcrypt-devel'],
  },
};

const debian: Readonly<Record<Exclude<Library, 'openssl'>, readonly string[]>> = {
  pcre2: ['libpcre2-8-0', 'libpcre2-posix3'],
  zlib: ['zlib1g'],
  systemd: ['libsystemd0'],
  libnl: ['libnl-3-200', 'libnl-genl-3-200'],
  crypt: ['libcrypt1'],
};
const redhat: Readonly<Record<Library, readonly string[]>> = {
  openssl: ['openssl-libs'],
  pcre2: ['pcre2'],
  zlib: ['zlib'],
  systemd: ['systemd-libs'],
  libnl: ['libnl3'],
  crypt: ['libxcrypt'],
};

/** Up to release 7 of Red Hat, these were part of other packages. */
const BEFORE_8: Readonly<Record<string, string>> = {
  'pkgconf-pkg-config': 'pkgconfig',
  'libxcrypt-devel': 'glibc-devel',
  libxcrypt: 'glibc',
};

/**
 * The packages to compile and to run a program with these libraries. On a platform that has no table of runtime
 * packages, the build packages serve both purposes: they depend on the runtime libraries.
 */
export function needs(platform: Platform, libraries: readonly Library[]): Needs {
  if (isRedHat(platform)) return redHatNeeds(Number(platform.version), libraries);
  const build = [...TOOLS.debian, ...libraries.flatMap((library) => HEADERS.debian[library])];
  const { libssl } = distributionOf(platform) ?? {};
  const table = libssl && { ...debian, openssl: [libssl] };
  return { build, runtime: table ? libraries.flatMap((library) => table[library]) : build };
}

function redHatNeeds(release: number, libraries: readonly Library[]): Needs {
  const named = (names: readonly string[]) => names.map((name) => (release < 8 && BEFORE_8[name]) || name);
  // A minimal host can't unpack a source or a build. Before release 9 it has nothing for HAProxy's socket either.
  const tools = ['tar', 'gzip', ...(release < 9 ? ['socat'] : [])];
  return {
    build: named([...TOOLS.redhat, ...libraries.flatMap((library) => HEADERS.redhat[library]), ...tools]),
    runtime: named([...libraries.flatMap((library) => redhat[library]), ...tools]),
  };
}
