import { spawnSync } from 'node:child_process';

/**
 * Installs Debian's ansible-core in CI, where no spec may be skipped. On other machines the specs that compare ts-play with
 * Ansible are skipped if it is missing, because an installation is for their owner to decide.
 */
export function getAnsible() {
  if (!process.env.CI || process.getuid?.() !== 0 || isInstalled()) return;
  console.log('ts-play: installing ansible-core for the specs …');
  for (const args of [['update'], ['install', '--yes', '--no-install-recommends', 'ansible-core']]) {
    const options = ['--quiet', '-o', 'DPkg::Lock::Timeout=300'];
    const { status, error, stderr } = spawnSync('apt-get', [...options, ...args], { encoding: 'utf8' });
    if (status !== 0) console.log(`apt-get ${args.join(' ')}: ${error?.message ?? stderr.trim()}`);
  }
}

function isInstalled() {
  return spawnSync('ansible-inventory', ['--version']).status === 0;
}
