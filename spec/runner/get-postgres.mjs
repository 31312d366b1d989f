// @ts-check
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';

const WITHOUT_CLUSTER = '/etc/postgresql-common/createcluster.d/ts-play.conf';

/** Installs Debian's PostgreSQL, if it is missing and this process is root. The machine gets no cluster: the specs start their own. */
export function getPostgres() {
  if (process.getuid?.() !== 0 || !existsSync('/usr/bin/apt-get') || isInstalled()) return;
  console.log('ts-play: installing PostgreSQL for the specs …');
  mkdirSync(dirname(WITHOUT_CLUSTER), { recursive: true });
  writeFileSync(WITHOUT_CLUSTER, 'create_main_cluster = false\n');
  for (const args of [['update'], ['install', '--yes', '--no-install-recommends', 'postgresql']]) {
    const options = ['--quiet', '-o', 'DPkg::Lock::Timeout=300'];
    const env = { ...process.env, DEBIAN_FRONTEND: 'noninteractive' };
    const { status, error, stderr } = spawnSync('apt-get', [...options, ...args], { encoding: 'utf8', env });
    if (status !== 0) console.log(`apt-get ${args.join(' ')}: ${error?.message ?? stderr.trim()}`);
  }
  rmSync(WITHOUT_CLUSTER);
}

function isInstalled() {
  return spawnSync('sh', ['-c', 'ls /usr/lib/postgresql/*/bin/initdb']).status === 0;
}
