import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { packageRoot } from '../../../../lib/util/package.ts';

const MOST_STARTS = 10;

export const NO_SERVER =
  'they need the program temporal: install it from https://temporal.io/cli, or micromamba, which gets temporalio-cli from conda-forge';

/** The program `temporal`: from PATH, or else from conda-forge. Undefined if neither is possible. */
export function temporalProgram(): string | undefined {
  if (spawnSync('temporal', ['--version']).status === 0) return 'temporal';
  const prefix = join(packageRoot, 'node_modules/.cache/ts-play-temporal');
  const program = join(prefix, 'bin/temporal');
  mkdirSync(dirname(prefix), { recursive: true });
  // Files of specs run side by side.
  const script =
    '[ -e "$1/done" ] || { micromamba create -q -y -c conda-forge -p "$1" temporalio-cli && : >"$1/done"; }';
  spawnSync('flock', [`${prefix}.lock`, 'sh', '-c', script, 'sh', prefix], { stdio: 'ignore' });
  return existsSync(join(prefix, 'done')) ? program : undefined;
}

/** Polls until the condition holds. */
export async function until(what: string, holds: () => unknown, seconds = 120): Promise<void> {
  for (const end = Date.now() + seconds * 1000; !(await holds()); await sleep(50))
    if (Date.now() > end) throw new Error(`timed out: ${what}`);
}

export async function freePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  await once(server.close(), 'close');
  return port;
}

/** The real server on loopback, with its data in a file. */
export class Server {
  address = '';
  readonly #program: string;
  readonly #file: string;
  #child: ChildProcess | undefined;

  constructor(program: string, file: string) {
    this.#program = program;
    this.#file = file;
  }

  /** @param settings further options of `temporal server start-dev` */
  async start(...settings: readonly string[]): Promise<void> {
    this.address ||= `127.0.0.1:${await freePort()}`;
    const [, port = ''] = this.address.split(':');
    const args = [
      '--ip',
      '127.0.0.1',
      '--port',
      port,
      '--headless',
      '--db-filename',
      this.#file,
      ...settings,
    ];
    let isReady = false;
    const start = (tries: number) => {
      const child = spawn(this.#program, ['server', 'start-dev', ...args], {
        env: this.#env,
        stdio: ['ignore', 'pipe', 'ignore'],
      });
      this.#child = child;
      // It answers before its start is complete, and prints its addresses afterwards.
      child.stdout.on('data', (text) => {
        isReady ||= String(text).includes(`:${port}`);
      });
      // It gives up if another program takes one of its further ports, or if its start is slow.
      child.once('exit', () => this.#child === child && tries > 1 && start(tries - 1));
    };
    start(MOST_STARTS);
    await until('the server is ready', () => isReady, 300);
  }

  get pid(): number | undefined {
    return this.#child?.pid;
  }

  async kill(): Promise<void> {
    const child = this.#child;
    this.#child = undefined;
    if (child?.kill('SIGKILL')) await once(child, 'exit');
  }

  /** Runs Temporal's own command line. @returns its output */
  command(...args: readonly string[]): string {
    const all = [...args, '--address', this.address];
    const { status, stdout, stderr } = spawnSync(this.#program, all, {
      env: this.#env,
      encoding: 'utf8',
      maxBuffer: 2 ** 30,
    });
    if (status !== 0) throw new Error(`temporal ${args.join(' ')}: ${stderr}`);
    return stdout;
  }

  get #env(): NodeJS.ProcessEnv {
    return { ...process.env, VERSION_CHECK_DISABLED: '1' };
  }
}
