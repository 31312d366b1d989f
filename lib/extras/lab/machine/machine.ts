import { existsSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { delimiter, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { packagesLock } from '../../../connection/lab/paths.ts';
import { inputError } from '../../../util/errors.ts';
import { packageRoot } from '../../../util/package.ts';
import type { Say } from '../say.ts';
import { command } from './command.ts';
import { withLock } from './lock.ts';

/** The programs that the lab needs on this machine, and their Debian packages. */
const needed = {
  'systemd-nspawn': 'systemd-container',
  mmdebstrap: 'mmdebstrap',
  ip: 'iproute2',
  nsenter: 'util-linux',
  flock: 'util-linux',
  ssh: 'openssh-client',
} as const;

const enoughWatches = 1024;
const keyring = '/usr/share/keyrings/debian-archive-keyring.gpg';

/** The missing packages, given which programs are on the PATH and whether Debian's keys are installed. */
export function missingPackages(has: (program: string) => boolean, hasKeyring: boolean): string[] {
  const missing = Object.entries(needed).flatMap(([program, name]) => (has(program) ? [] : [name]));
  return [...new Set(hasKeyring ? missing : [...missing, 'debian-archive-keyring'])];
}

/** Installs the programs that the lab needs, if any are missing. */
export async function prepareMachine(say: Say): Promise<void> {
  const missing = missingHere();
  if (missing.length === 0) return;
  if (!isProgram('apt-get')) {
    throw inputError(`the lab needs ${missing.join(', ')}, but this machine has no apt-get to install them`, {
      next: 'install them by other means, or use a Debian 12 machine',
    });
  }
  // Another lab that starts at the same time may install them first.
  await withLock(packagesLock, 600, async () => install(missingHere(), say), say);
}

async function install(packages: readonly string[], say: Say): Promise<void> {
  if (packages.length === 0) return;
  say(`installing ${packages.join(', ')}`);
  const env = { ...process.env, DEBIAN_FRONTEND: 'noninteractive' };
  const failing = `could not install ${packages.join(', ')}`;
  // A new machine often installs updates by itself after its first boot.
  const apt = ['apt-get', '--quiet', '--yes', '-o', 'DPkg::Lock::Timeout=300'];
  await command([...apt, 'update'], { env, failing });
  await command([...apt, '--no-install-recommends', 'install', ...packages], { env, failing });
}

function missingHere(): readonly string[] {
  return missingPackages(isProgram, existsSync(keyring));
}

/**
 * Raises the machine's limit for inotify. The systemd of each host needs some of it, and the default is small. The
 * limit is never lowered, and it is reset when the machine restarts.
 */
export async function allowManyWatches(): Promise<void> {
  const file = '/proc/sys/fs/inotify/max_user_instances';
  const allowed = Number(await readFile(file, 'utf8'));
  // If the limit can't be raised, it is still enough for a few hosts.
  if (allowed < enoughWatches) await writeFile(file, `${enoughWatches}\n`).catch(() => {});
}

function isProgram(name: string): boolean {
  // A user's PATH may lack the sbin folders.
  const folders = [...(process.env['PATH'] ?? '').split(delimiter), '/usr/sbin', '/sbin'];
  return folders.some((folder) => folder !== '' && existsSync(join(folder, name)));
}

/** The probe gets its own process, because the bundled command line cannot import ES modules. */
const PRINT_REASON = "import(process.argv[1]).then(({ whyNoLab }) => process.stdout.write(whyNoLab() ?? ''))";

/** @throws PlayError if this machine cannot boot lab hosts */
export async function probeMachine(): Promise<void> {
  const probe = pathToFileURL(join(packageRoot, 'lib/launch/lab-probe.mjs')).href;
  const why = await command([process.execPath, '-e', PRINT_REASON, probe], {
    // A module that the caller preloads could write to stdout.
    env: { ...process.env, NODE_OPTIONS: '' },
    failing: 'could not check whether this machine can run a lab',
  });
  if (why === '') return;
  throw inputError('the lab cannot start its containers on this machine', {
    why,
    next: 'run the command as root on Debian 12 (a virtual machine works), or use your own hosts with -i',
  });
}
