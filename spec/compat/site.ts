import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { chmodSync, cpSync, mkdirSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../lib/util/package.ts';
import { type CommandOutput, Workplace } from '../cli/command.ts';

/** What the releases offered and wrote, in one folder for each commit. */
export const FIXTURES = join(packageRoot, 'spec/compat/fixtures');

/** The files of the host when the plan was made. */
export const HOST_FILES = {
  'host/motd': 'welcome\n',
  'host/binary': '\0one',
  'host/same': 'same\n',
  'host/key': 'none\n',
  'host/old': 'old\n',
  'host/flag': 'white\n',
  'host/conf': 'port=80\na=1\nb=1\nc=1\nd=1\ne=1\nf=1\ng=1\n',
};

/** The key of the plans' hashes of secrets. */
const KEY = '0123456789abcdef0123456789abcdef';

// With the host of more.ts, /etc/ufw is the project's. In their own list of processes, commands find no SSH session.
const ENTER = `mount --bind . /srv; cd /srv; hostname web; umask 022
# A run removes the temporary directories of processes that it can't see, so each PID namespace needs its own.
exec 9<"$3"
for path in /var/tmp /dev/shm; do mount -t tmpfs none $path; done
# The clone may be in one of these directories.
[ -d "$3" ] || { mkdir -p "$3"; mount -n --no-canonicalize --rbind /proc/self/fd/9 "$3"; }
exec 9<&-
if mkdir -p /var/lib/ts-play 2>/dev/null; then mount --bind var /var/lib/ts-play
else mount -t tmpfs -o mode=755 none /var/lib; (cd /var/lib; mkdir ts-play apt dpkg); mount --bind var /var/lib/ts-play; fi
if [ -d system ]; then . ./enter.sh
elif [ -d host/ufw ]; then
  mount --rbind /etc /boot; mount -t tmpfs none /etc; ln -s /boot/* /etc; rm -f /etc/ufw /etc/default
  ln -s /srv/host/ufw /etc; mkdir /etc/default; echo DEFAULT_INPUT_POLICY=DROP >/etc/default/ufw
  mount --bind bin /usr/local/sbin; PATH=/usr/local/sbin:$PATH
fi
export TS_PLAY_CACHE=/srv/cache TS_PLAY_STATE=/srv/state
node=$1 program=$2
ts_play() { "$node" "$program" "$@"; }`;

/** The archives of a host in the fixtures of a release. */
export type Snapshot =
  | 'undo'
  | 'confirmed'
  | 'compose'
  | 'compose-failed'
  | 'compose-retried'
  | 'built'
  | 'built-undo-failed'
  | 'rollout'
  | 'team'
  | 'crew'
  | 'join'
  | 'hooks'
  | 'ports'
  | 'postgres';

/** The output of a command that must have succeeded. */
export function succeeded({ code, stdout, stderr }: CommandOutput): string {
  assert.equal(code, 0, stdout + stderr);
  return stdout + stderr;
}

/** A project and its host. Plans hash paths and owners, so its commands see it as /srv, and themselves as root. */
export class Site extends Workplace {
  /** A command that archives the host and any further paths, for {@link Site.restore}. */
  static readonly SNAPSHOT =
    'tar --format=posix --numeric-owner --exclude=host/behind -czf snapshot.tar.gz host var system/proc';

  /** Restores the project and the host. */
  reset(): void {
    rmSync(this.path('system'), { recursive: true, force: true });
    for (const name of ['host', 'var', 'state']) {
      rmSync(this.path(name), { recursive: true, force: true });
      mkdirSync(this.path(name), { mode: 0o755 });
    }
    cpSync(join(FIXTURES, '53eb2831/project'), this.folder, { recursive: true });
    this.write({ ...HOST_FILES, image: '\0one', text: "it's text\n" });
    for (const name of Object.keys(HOST_FILES)) chmodSync(this.path(name), 0o644);
  }

  /** Also restores the project and the host of more.ts. */
  resetMore(): void {
    this.reset();
    cpSync(join(FIXTURES, 'b3a84e82/project'), this.folder, { recursive: true });
    execFileSync('sh', ['setup.sh'], { cwd: this.folder });
  }

  /** Also gives the host its own accounts, packages, services and kernel settings. */
  resetSystem(): void {
    this.resetMore();
    cpSync(join(FIXTURES, 'system'), this.folder, { recursive: true });
    execFileSync('sh', ['system.sh'], { cwd: this.folder });
    symlinkSync(process.execPath, this.path('system/run/node'));
  }

  /** Restores the host as a run of a release has left it. */
  restore(release: string, snapshot: Snapshot): void {
    this.resetSystem();
    rmSync(this.path('host'), { recursive: true });
    const archive = join(FIXTURES, release, `${snapshot}.tar.gz`);
    execFileSync('tar', ['--no-same-owner', '-xpzf', archive], { cwd: this.folder });
  }

  read(name: string): string {
    return readFileSync(this.path(name), 'utf8');
  }

  edit(name: string, from: string | RegExp, to: string): void {
    const text = this.read(name).replace(from, to);
    assert.notEqual(text, this.read(name));
    this.write({ [name]: text });
  }

  /** Runs a command line of the package in `root`. */
  inside(line: string, root = packageRoot): CommandOutput {
    return this.shell(`ts_play ${line}`, root);
  }

  /** Runs shell code, in which `ts_play` is the command line of the package in `root`. */
  shell(script: string, root = packageRoot): CommandOutput {
    // A playbook in JavaScript imports the installed library, not the command line's copy.
    rmSync(this.path('node_modules'), { recursive: true, force: true });
    mkdirSync(this.path('node_modules'));
    symlinkSync(root, this.path('node_modules/ts-play'));
    const namespaces = ['--mount', '--uts', '--net', '--pid', '--fork', '--mount-proc'];
    const user = process.getuid?.() === 0 ? [] : ['--map-root-user'];
    const program = [process.execPath, join(root, 'lib/bin.mjs')];
    const { cwd, env } = this.commandLine().options;
    const { status, stdout, stderr } = spawnSync(
      'unshare',
      [...user, ...namespaces, 'sh', '-euc', `${ENTER}\n${script}`, 'sh', ...program, packageRoot],
      { cwd, env: { ...env, SSH_CONNECTION: undefined, TS_PLAY_HASH_KEY: KEY }, encoding: 'utf8' },
    );
    return { code: status, stdout, stderr };
  }
}
