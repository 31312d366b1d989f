import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { labPaths } from '../../../lib/connection/lab/paths.ts';
import { packageRoot } from '../../../lib/util/package.ts';
import { command, LAB, lab, on } from './lab.ts';

/** Copies packages of Debian 12 and their missing dependencies to /tmp/debs on the hosts, which reach no mirror. */
export async function copyPackages(
  hosts: readonly [string, ...string[]],
  names: readonly string[],
): Promise<void> {
  const directory = await mkdtemp(join(tmpdir(), 'ts-play-debs-'));
  const [installed, debs] = [join(directory, 'status'), join(directory, 'debs')];
  await writeFile(installed, await on(hosts[0], 'cat /var/lib/dpkg/status'));
  const script = join(packageRoot, 'spec/life/by-hand/fetch.sh');
  const fetched = await command(['sh', script, 'bookworm', installed, debs, names.join(' ')]);
  assert.equal(fetched.code, 0, fetched.stderr);
  const scp = ['scp', '-q', '-r', '-F', labPaths(LAB).sshConfig, debs];
  await Promise.all(hosts.map((host) => lab('enter', '--', ...scp, `${host}:/tmp/`)));
  await rm(directory, { recursive: true });
}

/** Shell code that makes the packages in the working directory a source of apt. */
export const offerPackages = (name: string, pattern = '*.deb') => `for f in ${pattern}; do
  dpkg-deb -f $f; printf 'Filename: ./%s\\nSize: %s\\nSHA256: %s\\n\\n' $f $(wc -c <$f) $(sha256sum <$f | cut -c1-64)
done >Packages
echo "deb [trusted=yes] file:$PWD ./" >/etc/apt/sources.list.d/${name}.list`;
