// Runs the command line in the test's process, which saves starting Node.js and compiling the program and Babel.
// Each call evaluates the bundle again, so no secret, cache or listener of the program outlives the call.
import { AsyncLocalStorage } from 'node:async_hooks';
import { Console } from 'node:console';
import { EventEmitter } from 'node:events';
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { Readable, Writable } from 'node:stream';
import { compileFunction } from 'node:vm';
import { packageRoot } from '../../lib/util/package.ts';

export interface CommandOutput {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

interface Surroundings {
  readonly cwd: string;
  readonly env: NodeJS.ProcessEnv;
}

const BUNDLE = join(packageRoot, 'dist/bundle/cli.cjs');
const PARAMETERS = ['module', 'require', '__filename', '__dirname', 'process', 'globalThis'];
/** Shorter than Mocha's timeout, so that the process is restored before the next test. */
const TIMEOUT_MS = 240_000;
const requireFromBundle = createRequire(BUNDLE);
let evaluate: ReturnType<typeof compileFunction> | undefined;
let isRunning = false;

/**
 * Spawn the program instead for signals, terminals, stdin, concurrent commands and `vault`, which writes to the file
 * descriptor. Also spawn it for a playbook that ends the process, writes to `process.stdout`, imports another copy of
 * ts-play, or is a native ES module that must be evaluated twice.
 */
export async function mainInProcess(
  argv: readonly string[],
  surroundings: Surroundings,
): Promise<CommandOutput> {
  if (isRunning) throw new Error('commands in one process cannot overlap: await each one, or spawn them');
  const [stdout, stderr] = [new Capture(), new Capture()];
  const outputWith = (code: number) => ({ code, stdout: stdout.text, stderr: stderr.text });
  let exited: CommandOutput | undefined;
  // Commander exits after the help of a subcommand. What the program prints while it unwinds is discarded.
  const exit = (code: number) => {
    exited ??= outputWith(code);
    throw new Error(`the program called process.exit(${code})`);
  };
  const ownProcess = processWith({ argv, exit, stdout, stderr, stdin: Readable.from([]) });
  const storages: AsyncLocalStorage<unknown>[] = [];
  const restore = enter(surroundings, new Console(stdout, stderr));
  isRunning = true;
  let timer: NodeJS.Timeout | undefined;
  try {
    const code = await new Promise<number>((resolve, reject) => {
      timer = setTimeout(() => reject(new Error(`timed out: ${stdout.text}${stderr.text}`)), TIMEOUT_MS);
      // The program searches stacks for the user's code, so it starts without the frames of the test.
      Promise.resolve()
        .then(() => loadMain(ownProcess, storages)(argv.slice(2)))
        .then(resolve, reject);
    });
    ownProcess.emit('exit', code);
    return exited ?? outputWith(code);
  } finally {
    clearTimeout(timer);
    // Each enabled storage slows down every later promise.
    for (const storage of storages) storage.disable();
    isRunning = false;
    restore();
  }
}

/** Evaluates a new copy of the program. @param storages receives those that the copy creates */
function loadMain(
  ownProcess: object,
  storages: AsyncLocalStorage<unknown>[],
): (args: readonly string[]) => Promise<number> {
  class TrackedStorage extends AsyncLocalStorage<unknown> {
    constructor() {
      super();
      storages.push(this);
    }
  }
  const modules: Readonly<Record<string, object>> = {
    process: ownProcess,
    async_hooks: { ...requireFromBundle('node:async_hooks'), AsyncLocalStorage: TrackedStorage },
    // Hooks would outlive this copy, so a JavaScript playbook imports the library's bundle.
    module: { ...requireFromBundle('node:module'), registerHooks: () => ({}) },
    tty: { ...requireFromBundle('node:tty'), isatty: () => false },
  };
  const require = (name: string) => modules[name.replace(/^node:/, '')] ?? requireFromBundle(name);
  // Copies of the library share their state through symbols of the global object.
  const ownGlobal = new Proxy(
    {},
    { get: (own, key) => Reflect.get(typeof key === 'symbol' ? own : globalThis, key) },
  );
  const module = { exports: {} };
  evaluate ??= compileFunction(readFileSync(BUNDLE, 'latin1'), PARAMETERS, { filename: BUNDLE });
  evaluate(module, require, BUNDLE, dirname(BUNDLE), ownProcess, ownGlobal);
  return Reflect.get(module.exports, 'main');
}

/** A copy of `process` with its own listeners and exit code. */
function processWith(fields: object): EventEmitter {
  const own = Object.assign(new EventEmitter(), { exitCode: undefined }, fields);
  for (const key of Object.keys(process))
    if (!(key in own))
      Object.defineProperty(own, key, { enumerable: true, get: () => Reflect.get(process, key) });
  return own;
}

/** Sets what playbooks and child processes see too. @returns a function that restores the process */
function enter({ cwd, env }: Surroundings, ownConsole: Console): () => void {
  const before = { cwd: process.cwd(), env: { ...process.env }, console, maps: process.sourceMapsEnabled };
  process.chdir(cwd);
  setEnvironment(env);
  globalThis.console = ownConsole;
  process.setSourceMapsEnabled(false);
  return () => {
    process.setSourceMapsEnabled(before.maps);
    globalThis.console = before.console;
    setEnvironment(before.env);
    process.chdir(before.cwd);
    for (const file of Object.keys(requireFromBundle.cache))
      if (file.startsWith(`${cwd}/`)) delete requireFromBundle.cache[file];
  };
}

function setEnvironment(env: NodeJS.ProcessEnv): void {
  for (const name of Object.keys({ ...process.env, ...env })) {
    if (env[name] === undefined) delete process.env[name];
    else process.env[name] = env[name];
  }
}

class Capture extends Writable {
  readonly #chunks: Buffer[] = [];

  get text(): string {
    return Buffer.concat(this.#chunks).toString();
  }

  override _write(chunk: Buffer, _: string, done: () => void): void {
    this.#chunks.push(chunk);
    done();
  }
}
