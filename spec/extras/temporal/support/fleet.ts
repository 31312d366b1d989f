import { type ChildProcess, spawn } from 'node:child_process';
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import type { RunEvent } from '../../../../lib/model/results/events.ts';
import { packageRoot } from '../../../../lib/util/package.ts';
import { WITHOUT_EXTRA_CERTIFICATES } from '../../../support/certificates-env.ts';
import { NO_SERVER, Server, temporalProgram, until } from './server.ts';

export const BIN = join(packageRoot, 'lib/bin.mjs');

/** The fleets share the bundle of the workflow, which takes most of a worker's start. Its name has its hash. */
const WORKFLOWS = join(packageRoot, 'node_modules/.cache/ts-play-workflows');

function copyWorkflows(from: string, to: string): void {
  for (const folder of [from, to]) mkdirSync(folder, { recursive: true, mode: 0o700 });
  for (const name of readdirSync(from)) {
    if (!/^temporal-\w+\.js$/.test(name) || existsSync(join(to, name))) continue;
    copyFileSync(join(from, name), join(to, `${name}.${process.pid}`));
    renameSync(join(to, `${name}.${process.pid}`), join(to, name));
  }
}

/** A process of ts-play. */
export class Program {
  readonly child: ChildProcess;
  readonly ended: Promise<Program>;
  stdout = '';
  stderr = '';
  /** Undefined while it runs, and null after a signal. */
  code: number | null | undefined;

  constructor(args: readonly string[], cwd: string, env: NodeJS.ProcessEnv) {
    this.child = spawn(process.execPath, args, { cwd, env, stdio: ['ignore', 'pipe', 'pipe'] });
    for (const stream of ['stdout', 'stderr'] as const)
      this.child[stream]?.setEncoding('utf8').on('data', (text: string) => {
        this[stream] += text;
      });
    this.ended = new Promise((resolve) =>
      this.child.on('close', (code) => {
        this.code = code;
        resolve(this);
      }),
    );
  }

  get output(): string {
    return this.stdout + this.stderr;
  }

  /** Of `--output json`. */
  get events(): readonly RunEvent[] {
    return this.stdout
      .split('\n')
      .slice(0, -1)
      .map((line) => JSON.parse(line));
  }

  /** The id of its run. */
  get id(): string {
    return /ts-play attach (\S+)/.exec(this.stderr)?.[1] ?? this.stdout.trim();
  }
}

interface Place {
  readonly cwd?: string;
  readonly env?: NodeJS.ProcessEnv;
}

/** A server, a project and its workers, in a temporary folder. */
export class Fleet {
  readonly folder = realpathSync(mkdtempSync(join(tmpdir(), 'ts-play-fleet-')));
  readonly project = join(this.folder, 'project');
  /** For what the hosts write. */
  readonly out = join(this.folder, 'out');
  readonly server: Server;
  readonly env: NodeJS.ProcessEnv = {
    TS_PLAY_STATE: join(this.folder, 'state'),
    TS_PLAY_CACHE: join(this.folder, 'cache'),
    TS_PLAY_APPLY_NAME: basename(this.folder),
  };
  readonly #programs: Program[] = [];
  readonly #command: readonly string[];

  /** @param command the arguments with which Node.js starts ts-play, such as the program of a release */
  constructor(temporal: string, command: readonly string[] = [BIN]) {
    this.#command = command;
    this.server = new Server(temporal, join(this.folder, 'temporal.db'));
    for (const folder of [this.project, this.out]) mkdirSync(folder);
  }

  write(files: Readonly<Record<string, string>>, folder = this.project): void {
    for (const [name, content] of Object.entries(files)) {
      mkdirSync(dirname(join(folder, name)), { recursive: true });
      writeFileSync(join(folder, name), content);
    }
  }

  /** The lines of a file that the hosts write. */
  lines(name: string): readonly string[] {
    const path = join(this.out, name);
    return existsSync(path) ? readFileSync(path, 'utf8').split('\n').slice(0, -1) : [];
  }

  /** Empties the folder of the hosts. */
  clear(): void {
    rmSync(this.out, { recursive: true, maxRetries: 5 });
    mkdirSync(this.out);
  }

  start(args: readonly string[], place?: Place): Program {
    return this.node([...this.#command, ...args], place);
  }

  /** Starts Node.js. It ends with the fleet. */
  node(args: readonly string[], { cwd = this.project, env }: Place = {}): Program {
    const program = new Program(args, cwd, {
      ...process.env,
      ...WITHOUT_EXTRA_CERTIFICATES,
      ...this.env,
      ...env,
    });
    this.#programs.push(program);
    return program;
  }

  /** Starts a run through the workers. */
  submit(args: readonly string[], place?: Place): Program {
    return this.start([...args, '--temporal', this.server.address], place);
  }

  /** Local hosts see the name of their worker as `$WORKER`. */
  async worker(name: string, args: readonly string[] = [], place: Place = {}): Promise<Program> {
    const cache = join(this.folder, 'cache/playbooks');
    copyWorkflows(WORKFLOWS, cache);
    const worker = this.submit(['worker', ...args], { ...place, env: { WORKER: name, ...place.env } });
    const isUp = () => worker.stdout.includes('ready') || worker.code !== undefined;
    await until('the worker is ready', isUp, 400);
    if (worker.code !== undefined) throw new Error(worker.output);
    copyWorkflows(cache, WORKFLOWS);
    return worker;
  }

  async end(): Promise<void> {
    const running = this.#programs.filter(({ code }) => code === undefined);
    for (const { child } of running) for (const signal of ['SIGCONT', 'SIGTERM'] as const) child.kill(signal);
    await until('the programs end', () => running.every(({ code }) => code !== undefined), 15).catch(
      () => {},
    );
    for (const { child } of running) child.kill('SIGKILL');
    await this.server.kill();
    rmSync(this.folder, { recursive: true, force: true });
  }
}

/** For a `describe`: a fleet whose server runs. Without the program `temporal`, its tests are skipped. */
export function useFleet(...settings: readonly string[]): () => Fleet {
  let fleet: Fleet | undefined;
  before(async function () {
    this.timeout(600_000);
    const temporal = temporalProgram();
    if (temporal === undefined) {
      console.log(`SKIPPED: the specs of Temporal were not run: ${NO_SERVER}`);
      return this.skip();
    }
    fleet = new Fleet(temporal);
    await fleet.server.start(...settings);
  });
  after(() => fleet?.end());
  return () => {
    if (fleet === undefined) throw new Error('the fleet has not started');
    return fleet;
  };
}

/** For a `describe` whose client is this process. */
export function workInProject(fleet: () => Fleet): void {
  const [folder, env] = [process.cwd(), { ...process.env }];
  before(() => {
    process.chdir(fleet().project);
    Object.assign(process.env, fleet().env);
  });
  after(() => {
    process.chdir(folder);
    for (const name of Object.keys(process.env)) if (!(name in env)) delete process.env[name];
    Object.assign(process.env, env);
  });
}

/** An inventory of hosts that are all this machine. */
export function localHosts(count: number, more = ''): string {
  return `all:\n  vars: { ansible_connection: local }\n  hosts:\n    h[1:${count}]:\n${more}`;
}
