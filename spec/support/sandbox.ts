import { spawn, spawnSync } from 'node:child_process';
import {
  chmodSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { type Change, type Pending, type Task, uploadedPath } from '../../lib/model/task.ts';
import { quote, type Script } from '../../lib/util/sh.ts';
import type { Reply } from '../../lib/util/shell/reply.ts';
import { leftOut } from './left-out.ts';

/** A POSIX shell found on this machine. */
export interface Shell {
  readonly name: string;
  readonly command: readonly string[];
  /** The path of a busybox whose applets replace coreutils. */
  readonly busybox?: string | undefined;
}

/** Values that need correct quoting. */
export const HOSTILE: readonly string[] = [
  `it's "two  words"`,
  '$(touch pwned)$HOME`touch pwned`',
  'new\nline ünï☃',
  '-rf',
  '--',
  '%s%d%% back\\slash\\n',
  '*?[a] ~;&|<>#!',
];

/** The programs that every host has. A sandbox's PATH has no others, so that scripts can't change this machine. */
const TOOLS =
  'sh cat stat sha256sum base64 mktemp rm mv cp ln mkdir rmdir chmod chown readlink sync date tar gzip bzip2 xz sed grep find sleep id touch head tail cut tr od wc ls true false kill env sort uname'.split(
    ' ',
  );

/** Real programs that specs may need. */
const EXTRAS = ['curl', 'wget'];

/**
 * The shells for a suite of scripts: dash, bash as a POSIX shell, and BusyBox. One that this machine lacks is a pending spec.
 */
export function shells(tag = '@full'): readonly Shell[] {
  const busybox = process.env['TS_PLAY_BUSYBOX'] ?? which('busybox');
  const all = [
    { name: 'dash', program: which('dash'), args: [] },
    { name: 'bash --posix', program: which('bash'), args: ['--posix'] },
    { name: 'busybox sh', program: busybox, args: ['sh'], busybox },
  ];
  return all.flatMap(({ program, args, ...shell }) => {
    if (program !== undefined) return { ...shell, command: [program, ...args] };
    it.skip(`the specs under ${shell.name}: it is not installed ${tag}`);
    return [];
  });
}

/** Only dash is tested before the full tier. */
const shellTag = ({ name }: Shell): string => (name === 'dash' ? '' : ' @full');

/** A folder that simulates a host, and a shell with fake programs that record their calls. */
export class Sandbox {
  /** Absolute path of letters only, so that it needs no quoting. */
  readonly root: string;
  readonly #shell: Shell;
  readonly #bin: string;
  readonly #tools: string;
  /** Without the file with the host's name, scripts start `hostname`, which specs can replace. */
  readonly #rebased = ['/var/tmp/ts-play-', '/var/lib/ts-play/transfers.1', '/proc/sys/kernel/hostname'];

  constructor(shell: Shell = { name: 'sh', command: [which('dash') ?? '/bin/sh'] }) {
    this.#shell = shell;
    this.root = realpathSync(mkdtempSync(join(tmpdir(), 'ts-play-sandbox-')));
    this.#bin = this.path('.sandbox/bin');
    this.#tools = this.path('.sandbox/tools');
    mkdirSync(this.#bin, { recursive: true });
    mkdirSync(this.#tools, { recursive: true });
    for (const tool of TOOLS) this.#link(tool, shell.busybox ?? which(tool));
  }

  /** False under BusyBox: fakes replace its tools only where a script calls them itself, and none can be removed. */
  get canReplaceTools(): boolean {
    return this.#shell.busybox === undefined;
  }

  /** The path of a file inside the sandbox. */
  path(...parts: readonly string[]): string {
    return join(this.root, ...parts);
  }

  /** Redirects paths with these prefixes into the sandbox: `/etc/x` becomes `ROOT/etc/x` in every script. */
  rebase(...prefixes: readonly string[]): void {
    this.#rebased.push(...prefixes);
  }

  /** Adds a real program of this machine to PATH. */
  allow(name: (typeof EXTRAS)[number]): boolean {
    return this.#link(name, which(name));
  }

  /** Adds a fake program to PATH. It records its arguments, then runs `body` (POSIX sh; `$@` are its arguments). */
  standIn(name: string, body = ''): void {
    const log = quote(this.path('.sandbox/calls'));
    const record = `{ printf '%s\\0' ${quote(name)} "$@"; printf '\\036\\0'; } >>${log}`;
    const text = `#!/bin/sh\n${record}\n${body}\n`;
    writeFileSync(join(this.#bin, name), text.replaceAll('@ROOT@', this.root));
    chmodSync(join(this.#bin, name), 0o755);
  }

  /**
   * Simulates a crash of the host before or after the n-th call of a program: all processes of the script are killed.
   */
  crashAt(name: string, when: 'before' | 'after', nth = 1): void {
    const count = quote(this.path(`.sandbox/count-${name}`));
    const real = quote(join(this.#tools, name));
    rmSync(this.path(`.sandbox/count-${name}`), { force: true });
    this.standIn(
      name,
      `echo >>${count}; n=$(grep -c '' ${count})
[ "$n" != ${nth} ] || [ ${when} != before ] || kill -9 0
${real} "$@" || exit $?
[ "$n" != ${nth} ] || [ ${when} != after ] || kill -9 0`,
    );
  }

  /** Records all calls of all tools. The tools still work. */
  recordTools(): void {
    for (const tool of TOOLS) this.standIn(tool, `exec ${quote(join(this.#tools, tool))} "$@"`);
  }

  /** Removes a fake program from PATH. */
  remove(name: string): void {
    rmSync(join(this.#bin, name), { force: true });
  }

  /** Returns the recorded calls, each with the program name first, and clears the record. */
  calls(): readonly (readonly string[])[] {
    const log = this.path('.sandbox/calls');
    if (!existsSync(log)) return [];
    const records = readFileSync(log, 'utf8').split('\x1e\0').slice(0, -1);
    rmSync(log);
    return records.map((record) => record.split('\0').slice(0, -1));
  }

  /** Runs a script as on a host: with an empty stdin, LC_ALL=C and umask 022. */
  run(script: Script, { setE = false }: { readonly setE?: boolean } = {}): Promise<Reply> {
    const code = `umask 022; cd ${quote(this.root)}\n${this.#overrides()}${setE ? 'set -eu\n' : ''}${this.#rebase(script.reveal())}`;
    const [program = '/bin/sh', ...args] = this.#shell.command;
    return new Promise((resolve, reject) => {
      const child = spawn(program, [...args, '-c', 'eval "$(cat)"'], {
        env: { PATH: `${this.#bin}:${this.#tools}`, LC_ALL: 'C', HOME: this.root },
        detached: true,
      });
      const out: Buffer[] = [];
      const err: Buffer[] = [];
      const deadline = setTimeout(() => child.pid && process.kill(-child.pid, 'SIGKILL'), 120_000);
      child.stdout.on('data', (chunk: Buffer) => out.push(chunk));
      child.stderr.on('data', (chunk: Buffer) => err.push(chunk));
      child.stdin.on('error', () => {});
      child.on('error', reject);
      child.on('close', (exit) => {
        clearTimeout(deadline);
        resolve({ code: exit ?? 137, stdout: text(out), stderr: text(err) });
      });
      child.stdin.end(code);
    });
  }

  /** Copies a task's uploads into the sandbox, like the engine. */
  upload(from: string, sha256: string): string {
    const to = join(this.root, uploadedPath({ sha256 }));
    mkdirSync(dirname(to), { recursive: true });
    copyFileSync(from, to);
    return to;
  }

  dispose(): void {
    rmSync(this.root, { recursive: true, force: true });
  }

  /** BusyBox prefers its own tools to those on PATH, but not to functions. */
  #overrides(): string {
    const names = this.canReplaceTools ? [] : readdirSync(this.#bin).filter((name) => /^\w+$/.test(name));
    return names.map((name) => `${name}() { ${join(this.#bin, name)} "$@"; }\n`).join('');
  }

  #rebase(code: string): string {
    // A path that a script has printed is in the sandbox already.
    return this.#rebased.reduce(
      (all, prefix) =>
        all.replaceAll(`${this.root}${prefix}`, prefix).replaceAll(prefix, `${this.root}${prefix}`),
      code,
    );
  }

  #link(name: string, target: string | undefined): boolean {
    if (target && !existsSync(join(this.#tools, name))) symlinkSync(target, join(this.#tools, name));
    return target !== undefined;
  }
}

export interface Convergence {
  readonly changes: readonly Change[];
  /** The reply of the apply; undefined when there was nothing to change. */
  readonly reply?: Reply | undefined;
}

/** Runs a task's probe in the sandbox. @returns the changes that it needs */
export async function look(sandbox: Sandbox, task: Task, pending: readonly Pending[] = []) {
  return task.assess(await sandbox.run(task.probe.script), pending);
}

/** Applies the changes, without a second probe. */
export async function applyOnce(sandbox: Sandbox, task: Task): Promise<Convergence> {
  const assessment = await look(sandbox, task);
  if (assessment.changes.length === 0) return { changes: [] };
  const { script, uploads = [] } = assessment.apply();
  const laid = uploads.map(({ from, sha256 }) => sandbox.upload(from, sha256));
  const prelude = task.prelude && (await sandbox.run(task.prelude(), { setE: true }));
  const reply = prelude?.code ? prelude : await sandbox.run(script, { setE: true });
  for (const path of laid) rmSync(path, { force: true });
  return { changes: assessment.changes, reply };
}

/** Runs one task like the engine: probe, apply, probe again. Throws if it is not converged then. */
export async function converge(sandbox: Sandbox, task: Task): Promise<Convergence> {
  const done = await applyOnce(sandbox, task);
  if (done.reply && done.reply.code !== 0) {
    throw new Error(`${task.title} ended with ${done.reply.code}: ${done.reply.stderr}`);
  }
  const left = task.always ? [] : (await look(sandbox, task)).changes;
  if (left.length > 0) throw new Error(`${task.title} still differs: ${JSON.stringify(left)}`);
  return done;
}

/** The names of changes, for short assertions. */
export function whats(changes: readonly Change[]): readonly string[] {
  return changes.map(({ what }) => what);
}

/**
 * Runs specs with every shell. In `body`, `box()` returns the new sandbox of each test. `box.canReplaceTools` is for conditions
 * around tests: where it is false, it shows them as skipped.
 */
export function inEveryShell(
  title: string,
  body: (box: (() => Sandbox) & Pick<Sandbox, 'canReplaceTools'>) => void,
  busyboxTag = '@full',
): void {
  for (const shell of shells(busyboxTag)) {
    describe(`${title} under ${shell.name}${shell.busybox ? ` ${busyboxTag}` : shellTag(shell)}`, () => {
      let sandbox: Sandbox | undefined;
      beforeEach(() => {
        sandbox = new Sandbox(shell);
      });
      afterEach(() => sandbox?.dispose());
      const box = () => {
        if (!sandbox) throw new Error('there is a sandbox only inside of a test');
        return sandbox;
      };
      const get = () => {
        if (shell.busybox) leftOut(`specs of ${title} that replace tools`, 'BusyBox has them built in');
        return shell.busybox === undefined;
      };
      body(Object.defineProperty(Object.assign(box, { canReplaceTools: true }), 'canReplaceTools', { get }));
    });
  }
}

function text(chunks: readonly Buffer[]): string {
  return Buffer.concat(chunks).toString('utf8').replace(/\n$/, '');
}

/**
 * The path of a program, if it is installed. Prefers /usr/bin: one earlier on the PATH may be a wrapper that needs more
 * files.
 */
function which(name: string): string | undefined {
  if (existsSync(`/usr/bin/${name}`)) return `/usr/bin/${name}`;
  const { stdout } = spawnSync('/bin/sh', ['-c', 'command -v "$1"', 'sh', name], { encoding: 'utf8' });
  const path = stdout.trim();
  return path.startsWith('/') ? path : undefined;
}
