import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { packageRoot } from '../../lib/util/package.ts';
import { WITHOUT_EXTRA_CERTIFICATES } from '../support/certificates-env.ts';
import { type CommandOutput, mainInProcess } from './main-in-process.ts';

/** The program as users start it: the bundle loads twice as fast as the separate modules. */
const BIN = join(packageRoot, 'lib', 'bin.mjs');

export type { CommandOutput };

/** A user's folder, in which the command line runs. */
export class Workplace {
  readonly folder = realpathSync(mkdtempSync(join(tmpdir(), 'ts-play-cli-')));

  readonly #hasTypeCheck: boolean;
  readonly #isInProcess: boolean;

  /**
   * @param typeCheck `false` halves the time of a run, for specs whose playbooks have no types to test
   * @param inProcess makes `run` use {@link mainInProcess}, for specs with many variants of a command
   */
  constructor({ typeCheck = true, inProcess = false } = {}) {
    this.#isInProcess = inProcess;
    this.#hasTypeCheck = typeCheck;
    mkdirSync(this.path('cache'));
  }

  path(name: string): string {
    return join(this.folder, name);
  }

  write(files: Readonly<Record<string, string>>): void {
    for (const [name, text] of Object.entries(files)) writeFileSync(this.path(name), text);
  }

  /** The arguments and options with which `start` runs the command line, for specs that start it differently. */
  commandLine(...args: readonly string[]) {
    const argv = [process.execPath, BIN, ...args];
    const env = {
      ...process.env,
      ...WITHOUT_EXTRA_CERTIFICATES,
      TS_PLAY_CACHE: this.path('cache'),
      TS_PLAY_JOURNAL: '',
      TS_PLAY_STATE: this.path('state'),
      // Applies of another test run on this machine must not block this one.
      TS_PLAY_APPLY_NAME: `tsp${process.pid}`,
      NO_COLOR: '1',
      ...(!this.#hasTypeCheck && { TS_PLAY_TYPE_CHECK: 'false' }),
    };
    return { argv, options: { cwd: this.folder, env } };
  }

  start(...args: readonly string[]): {
    readonly child: ChildProcess;
    readonly ended: Promise<CommandOutput>;
  } {
    const { argv, options } = this.commandLine(...args);
    const [program = '', ...rest] = argv;
    const child = spawn(program, rest, { ...options, stdio: ['ignore', 'pipe', 'pipe'] });
    let stdout = '';
    let stderr = '';
    child.stdout.on('data', (chunk: Buffer) => {
      stdout += chunk.toString();
    });
    child.stderr.on('data', (chunk: Buffer) => {
      stderr += chunk.toString();
    });
    const ended = once(child, 'close').then(([code]): CommandOutput => ({ code, stdout, stderr }));
    return { child, ended };
  }

  run(...args: readonly string[]): Promise<CommandOutput> {
    if (!this.#isInProcess) return this.start(...args).ended;
    const { argv, options } = this.commandLine(...args);
    return mainInProcess(argv, options);
  }

  dispose(): void {
    // A shell may still write its history or cache when its terminal has ended.
    for (let tries = 0; existsSync(this.folder); tries += 1) {
      try {
        rmSync(this.folder, { recursive: true, force: true });
      } catch (error) {
        if (tries === 100) throw error;
      }
    }
  }
}
