import { spawnSync } from 'node:child_process';

/** Installs Debian's ansible-core, if it is missing and this process is root. */
export function getAnsible() {
  if (process.getuid?.() !== 0 || isInstalled()) return;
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
