// @ts-check
// Tells whether this machine can run a lab. It has no dependencies, because it runs before anything is installed or compiled.
import { spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { chownSync, existsSync, mkdirSync, readFileSync, rmdirSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';

const PATH = `/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:${process.env['PATH']}`;
/** The same directory as `labsFolder` in lib/connection/lab/paths.ts. */
const LABS = '/var/lib/ts-play/labs';
const COMMAND_NOT_FOUND = 127;

/** Each requirement, with a function that throws if it is not met. @type {Readonly<Record<string, () => void>>} */
const REQUIREMENTS = {
  'permission to create namespaces': () =>
    sh('unshare --mount --net --uts --ipc --pid --fork --mount-proc true'),
  'bridge and veth interfaces': () =>
    sh(`unshare --net sh -ec 'ip link add br0 type bridge; ip link add eth0 type veth peer name eth1'`),
  'writable cgroups v2': tryCgroup,
  [`overlay mounts and files of several users in ${LABS}`]: tryDisk,
};

/**
 * Tries the operations that boot a lab host, and removes everything that it creates.
 * @returns {string | undefined} the first unmet requirement, such as "the lab needs root"
 */
export function whyNoLab() {
  if (process.platform !== 'linux') return `the lab needs Linux (this is ${process.platform})`;
  if (process.getuid?.() !== 0) return 'the lab needs root';
  if (!isInstalled('apt-get') && !['systemd-nspawn', 'mmdebstrap'].every(isInstalled))
    return 'the lab needs systemd-nspawn and mmdebstrap, or apt-get to install them';
  for (const [requirement, attempt] of Object.entries(REQUIREMENTS)) {
    try {
      attempt();
    } catch (error) {
      return `the lab needs ${requirement} (${error instanceof Error ? error.message : error})`;
    }
  }
  return undefined;
}

function tryCgroup() {
  const hierarchy = /^\S+ (\S+) cgroup2 /m.exec(readFileSync('/proc/mounts', 'utf8'))?.[1];
  if (hierarchy === undefined) throw new Error('they are not mounted');
  rmdirSync(createDirectoryIn(hierarchy));
}

/** Uses the file system that will hold the hosts' disks, because not every file system supports overlays. */
function tryDisk() {
  let parent = LABS;
  while (!existsSync(parent)) parent = dirname(parent);
  const directory = createDirectoryIn(parent);
  try {
    for (const name of ['lower', 'upper', 'work', 'root']) mkdirSync(join(directory, name));
    // This fails in a user namespace that maps only root.
    chownSync(join(directory, 'lower'), 1000, 1000);
    const mount =
      'unshare --mount mount -n -t overlay overlay root -o lowerdir=lower,upperdir=upper,workdir=work';
    // Without `volatile`, which older kernels lack, unmounting flushes the whole underlying file system.
    sh(`${mount},volatile 2>/dev/null || ${mount}`, directory);
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

/** The name is a valid lab name, because another process may be listing the labs. @param {string} parent */
function createDirectoryIn(parent) {
  const directory = join(parent, `probe-${randomBytes(3).toString('hex')}`);
  mkdirSync(directory, { mode: 0o700 });
  return directory;
}

/**
 * Throws if the script fails. A timeout proves nothing, and neither does a missing program, which the lab installs later.
 * @param {string} script
 */
function sh(script, cwd = '/') {
  const { status, stderr } = spawnSync('/bin/sh', ['-c', script], {
    cwd,
    env: { PATH },
    encoding: 'utf8',
    timeout: 30_000,
  });
  if (status && status !== COMMAND_NOT_FOUND) throw new Error(stderr.split('\n')[0] || `exit code ${status}`);
}

/** @param {string} program */
function isInstalled(program) {
  return PATH.split(':').some((directory) => existsSync(join(directory, program)));
}
