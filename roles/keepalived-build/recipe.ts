import { sh } from '../../lib/index.ts';
import { needs } from '../domain/build/packages.ts';
import type { ProgramOrigin } from '../domain/build/provide.ts';
import type { Recipe } from '../domain/build/recipe.ts';
import { requireSource } from '../domain/build/source.ts';
import type { KeepalivedVars } from '../domain/settings/keepalived.ts';
import { KEEPALIVED } from './upstream.ts';

/** Where Keepalived comes from. */
export function keepalivedOrigin(vars: KeepalivedVars): ProgramOrigin {
  const { keepalived_install: how, keepalived_root: root, keepalived_use_installed: folder } = vars;
  if (how === 'package') return { kind: 'package', names: ['keepalived'] };
  if (folder !== undefined) return { kind: 'installed', root, name: 'keepalived', folder };
  return { kind: 'source', recipe: keepalivedRecipe(vars) };
}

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
