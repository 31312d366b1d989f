import { sh } from '../../lib/index.ts';
import { needs } from '../domain/build/packages.ts';
import type { ProgramOrigin } from '../domain/build/provide.ts';
import type { Recipe } from '../domain/build/recipe.ts';
import { requireSource, type Upstream } from '../domain/build/source.ts';
import type { KeepalivedVars } from '../domain/settings/keepalived.ts';

/** Where Keepalived comes from. */
export function keepalivedOrigin(vars: KeepalivedVars): ProgramOrigin {
  const { keepalived_install: how, keepalived_root: root, keepalived_use_installed: folder } = vars;
  if (how === 'package') return { kind: 'package', names: ['keepalived'] };
  if (folder !== undefined) return { kind: 'installed', root, name: 'keepalived', folder };
  return { kind: 'source', recipe: keepalivedRecipe(vars) };
}

/** Keepalived's releases. The sums are those of the upstream archives in the signed source indexes of Debian 12, 13 and forky, and in OpenEmbedded's recipe for 2.4.3. */
export const KEEPALIVED: Upstream = {
  name: 'keepalived',
  url: (version) => `https://www.keepalived.org/software/keepalived-${version}.tar.gz`,
  sums: {
    '2.2.7': 'c61940d874154a560a54627ecf7ef47adebdf832164368d10bf242a4d9b7d49d',
    '2.3.3': '2288c5c7609fa452782b7acefa19acce742d0204dc17f54d36da46b10f8b590c',
    '2.3.4': '6afd95ddb7d3e0d3b8b8e5b3a489144131b61a01b06d29e883d0c44acc8a36bf',
    '2.4.3': 'a0faef8e401c143487b131b526df7541c1e33d9b8814642fa9dfe8bb250a9632',
  },
  findSum: () =>
    'Keepalived publishes MD5 sums at https://www.keepalived.org/download.html; download the archive, compare it, and run sha256sum on it',
};

/** How to build Keepalived. */
export function keepalivedRecipe(vars: KeepalivedVars): Recipe {
  const { keepalived_version: version, keepalived_configure_flags: flags } = vars;
  return {
    name: 'keepalived',
    version,
    root: vars.keepalived_root,
    ...requireSource(KEEPALIVED, version, vars.keepalived_source, vars.keepalived_sha256),
    flags,
    needs: (platform) => needs(platform, ['openssl', 'libnl']),
    // The build excludes the files for /etc and lib (a sample configuration, an init script or unit): only the folder is
    // packed. Its configure script always adds -g, so -g0 is needed: debug symbols make the build slower, and are stripped.
    script: (folder) => sh`found=$(./configure --version)
case $found in
  *" "${version}"
"*) ;;
  *) printf 'the source does not hold Keepalived %s\n' ${version} >&2; exit 1 ;;
esac
./configure --prefix=${folder} --sysconfdir=/etc --disable-dependency-tracking --disable-systemd \
  --with-init=systemd --with-systemdsystemunitdir=${folder}/lib/systemd CFLAGS='-O2 -g0' ${flags}
make -j"$jobs"
make install DESTDIR="$DESTDIR"
rm -rf -- "$DESTDIR"${folder}/lib "$DESTDIR"${folder}/share/doc "$DESTDIR"${folder}/etc`,
    program: 'sbin/keepalived',
  };
}
