import { sh } from '../../lib/index.ts';
import { type Library, needs } from '../domain/build/packages.ts';
import type { ProgramOrigin } from '../domain/build/provide.ts';
import type { Recipe } from '../domain/build/recipe.ts';
import { requireSource } from '../domain/build/source.ts';
import { hasFeature } from '../domain/haproxy/versions.ts';
import type { HaproxyVars } from '../domain/settings/haproxy.ts';
import { HAPROXY } from './upstream.ts';

/** The library that each flag links against. */
const LIBRARIES: Readonly<Record<string, Library>> = {
  // On Linux HAProxy uses it by default, for encrypted passwords in a userlist.
  'TARGET=linux-glibc': 'crypt',
  'USE_OPENSSL=1': 'openssl',
  'USE_PCRE2=1': 'pcre2',
  'USE_ZLIB=1': 'zlib',
  'USE_SYSTEMD=1': 'systemd',
};

/** In OpenSSL 3 this constant has a cast, which the preprocessor can't evaluate. No flag helps. */
const FOR_OPENSSL_3 = sh`sed -i 's/^#if SSL_OP_NO_TLSv1_3$/#ifdef TLS1_3_VERSION/' src/ssl_sock.c
`;

/** Where HAProxy comes from. */
export function haproxyOrigin(vars: HaproxyVars): ProgramOrigin {
  const { haproxy_install: how, haproxy_root: root, haproxy_use_installed: folder } = vars;
  if (how === 'package') return { kind: 'package', names: ['haproxy'] };
  if (folder !== undefined) return { kind: 'installed', root, name: 'haproxy', folder };
  return { kind: 'source', recipe: haproxyRecipe(vars) };
}

/** How to build HAProxy. */
export function haproxyRecipe(vars: HaproxyVars): Recipe {
  const { haproxy_version: version, haproxy_extra_packages: extra } = vars;
  const flags = withExporter(vars);
  // make warns about it. The fingerprint keeps it, because the build is the same.
  const known = flags.filter(
    (flag) => flag !== 'USE_SYSTEMD=1' || !hasFeature(vars, 'systemd without a flag'),
  );
  const libraries = flags.flatMap((flag) => LIBRARIES[flag] ?? []);
  return {
    name: 'haproxy',
    version,
    root: vars.haproxy_root,
    ...requireSource(HAPROXY, version, vars.haproxy_source, vars.haproxy_sha256),
    flags,
    needs(platform) {
      const { build, runtime } = needs(platform, libraries);
      return { build: [...build, ...extra], runtime: [...runtime, ...extra] };
    },
    // Debug symbols (-g) would only make the build slower: they are stripped at the end.
    script: (folder) => sh`if [ "$(cat VERSION)" != ${version} ]; then
  printf 'the source holds HAProxy %s, not %s\n' "$(cat VERSION)" ${version} >&2; exit 1
fi
${hasFeature(vars, 'OpenSSL 3') ? sh`` : FOR_OPENSSL_3}make -j"$jobs" DEBUG_CFLAGS= ${known}
make install-bin install-man DESTDIR="$DESTDIR" PREFIX=${folder} ${known}`,
    program: 'sbin/haproxy',
  };
}

/** Before it had a flag, the exporter for Prometheus was an additional object. */
function withExporter(vars: HaproxyVars): readonly string[] {
  const { haproxy_flags: flags } = vars;
  if (hasFeature(vars, 'USE_PROMEX') || !flags.includes('USE_PROMEX=1')) return flags;
  const object = 'contrib/prometheus-exporter/service-prometheus.o';
  if (flags.some((flag) => flag.includes(object))) return flags;
  return [...flags.filter((flag) => flag !== 'USE_PROMEX=1'), `EXTRA_OBJS+=${object}`];
}
