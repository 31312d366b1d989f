import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { labPaths } from '../../../lib/connection/lab/paths.ts';
import { packageRoot } from '../../../lib/util/package.ts';
import { command, LAB, lab, on } from './lab.ts';

/** Copies packages of Debian and their missing dependencies to /tmp/debs on the hosts, which reach no mirror. */
export async function copyPackages(
  hosts: readonly [string, ...string[]],
  names: readonly string[],
  release = 'bookworm',
  aptCommand = 'install',
): Promise<void> {
  const directory = await mkdtemp(join(tmpdir(), 'ts-play-debs-'));
  const [installed, debs] = [join(directory, 'status'), join(directory, 'debs')];
  await writeFile(installed, await on(hosts[0], 'cat /var/lib/dpkg/status'));
  const script = join(packageRoot, 'spec/hosts/by-hand/fetch.sh');
  const fetched = await command(['sh', script, release, installed, debs, names.join(' '), aptCommand]);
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

/** Adds an apt source with the proxies of a Debian release. With `dist-upgrade`, it has all packages for a release upgrade. */
export async function useRelease(
  hosts: readonly [string, ...string[]],
  release: string,
  aptCommand?: 'dist-upgrade',
): Promise<void> {
  await copyPackages(hosts, ['haproxy', 'keepalived'], release, aptCommand);
  const script = `set -e
mv /tmp/debs /srv/${release} && cd /srv/${release}
# apt can't read local files whose names contain an escaped epoch.
for f in *%3a*; do [ ! -e "$f" ] || mv "$f" "$(echo "$f" | sed s/%3a/./)"; done
${offerPackages(release)}
apt-get -q update`;
  await Promise.all(hosts.map((host) => on(host, script)));
}

/** Shell code that installs the packages of {@link copyPackages}. apt can't read files whose names contain an escaped epoch. */
export const INSTALL_COPIED = `cd /tmp/debs
for f in *%3a*; do [ ! -e "$f" ] || mv "$f" "$(echo "$f" | sed s/%3a/./)"; done
DEBIAN_FRONTEND=noninteractive apt-get -qq --no-install-recommends install ./*.deb </dev/null >/dev/null`;
