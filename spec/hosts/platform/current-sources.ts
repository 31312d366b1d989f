import assert from 'node:assert/strict';
import { join } from 'node:path';
import { machineMirror } from '../../../lib/extras/lab/image/mirror.ts';
import { CURRENT } from '../../../roles/domain/settings/build.ts';
import { HAPROXY } from '../../../roles/haproxy-build/upstream.ts';
import { KEEPALIVED } from '../../../roles/keepalived-build/recipe.ts';
import { command } from '../support/lab.ts';
import { folder } from '../tasks/world.ts';

/** Where {@link downloadCurrent} puts the archive of a program. */
export const currentSource = (name: string) => join(folder, `${name}.tar.gz`);

/** Downloads the archives of the default versions from Debian's mirror, and compares them with the built-in sums. */
export async function downloadCurrent(): Promise<void> {
  const pool = `${(await machineMirror()).main.replace(/\/$/, '')}/pool/main`;
  for (const [{ name, url, sums }, version] of [
    [HAPROXY, CURRENT.haproxy],
    [KEEPALIVED, CURRENT.keepalived],
  ] as const) {
    const from = `${pool}/${name[0]}/${name}/${name}_${version}.orig.tar.gz`;
    const args = ['download-file', from, currentSource(name), `SHA256:${sums[version]}`];
    const { code, stderr } = await command(['/usr/lib/apt/apt-helper', ...args]);
    const advice = `Debian keeps only its latest versions: download ${url(version)}, and name the folder of both archives in SOURCES`;
    assert.equal(code, 0, `${stderr}${advice}`);
  }
}
