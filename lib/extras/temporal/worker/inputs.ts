// A callback, a secret or a task that needs facts can hold a value that no digest of the tasks shows. So a process also observes
// the inputs from which the playbook computes its values.
import { AsyncLocalStorage } from 'node:async_hooks';
import childProcess from 'node:child_process';
import crypto from 'node:crypto';
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { playbookEvaluation } from '../../../util/playbook-evaluation.ts';
import { projectCaller } from '../../../util/stack.ts';
import { someOf } from '../../../util/text/some-of.ts';
import type { Inputs } from '../protocol.ts';

/** How many readings of the clock are stored for one place in the code. */
const MAX_READINGS = 100;
/** Their results may be passwords, so they are not stored. */
const RANDOM_SOURCES: readonly (readonly [object, ...string[]])[] = [
  [Math, 'random'],
  [crypto, 'randomBytes', 'randomFill', 'randomFillSync', 'randomInt', 'randomUUID'],
  [crypto, 'generateKey', 'generateKeySync', 'generateKeyPair', 'generateKeyPairSync'],
  [Object.getPrototypeOf(crypto.webcrypto), 'getRandomValues', 'randomUUID'],
  [fs, 'mkdtempSync'],
  [fs.promises, 'mkdtemp'],
];

/** Records the inputs of the playbook in this process, and gives it the clock readings of the run's first process. */
export class PlaybookInputs {
  /** The environment variables that the playbook has read. */
  readonly variables = new Set<string>();
  /** The inputs of the first process, if that is another one. */
  first: Inputs | undefined;
  readonly #times: Record<string, number[]> = {};
  readonly #outputs: string[] = [];
  readonly #evaluating = new AsyncLocalStorage<true>();
  #unrepeatable: string | undefined;

  /** Observes the project's code during `work`. @param loadsInventory the inventory's code may have other inputs on each worker */
  async observe<T>(work: () => Promise<T>, loadsInventory = false): Promise<T> {
    const restores: (() => void)[] = [];
    const wrap = (owner: object, name: string, handler: ProxyHandler<CallableFunction>) => {
      const original = Reflect.get(owner, name);
      Reflect.set(owner, name, new Proxy(original, handler));
      restores.push(() => Reflect.set(owner, name, original));
    };
    const { now } = Date;
    const apply = (random: CallableFunction, self: unknown, args: unknown[]) => {
      if (this.#evaluating.getStore()) this.#unrepeatable ??= projectCaller(apply);
      return Reflect.apply(random, self, args);
    };
    for (const [owner, ...names] of RANDOM_SOURCES) for (const name of names) wrap(owner, name, { apply });
    const execute = (start: CallableFunction, self: unknown, args: unknown[]) => {
      const result = Reflect.apply(start, self, args);
      if (this.#evaluating.getStore() && projectCaller(execute))
        this.#outputs.push(String(result?.output ? result.stdout : result));
      return result;
    };
    for (const name of ['execSync', 'execFileSync', 'spawnSync'])
      wrap(childProcess, name, { apply: execute });
    const read = (clock: CallableFunction, self: unknown) => this.#time(Reflect.apply(clock, self, []), read);
    for (const clock of [Date, performance]) wrap(clock, 'now', { apply: read });
    const construct = (type: CallableFunction, args: unknown[], target: CallableFunction): object =>
      Reflect.construct(type, args.length > 0 ? args : [this.#time(now(), construct)], target);
    const asText = (): string => String(new Date(this.#time(now(), asText)));
    wrap(globalThis, 'Date', { construct, apply: asText });
    // A copy of the whole environment is for a child process, and no two workers have the same.
    let copiedAt: string | undefined;
    const ownKeys = (env: object) => {
      copiedAt = projectCaller(ownKeys);
      return Reflect.ownKeys(env);
    };
    const get = (env: object, name: string | symbol): unknown => {
      const place = (!loadsInventory || this.#evaluating.getStore()) && projectCaller(get);
      if (place && place !== copiedAt && typeof name === 'string') this.variables.add(name);
      return Reflect.get(env, name);
    };
    wrap(process, 'env', { get, ownKeys, set: (env, name, value) => Reflect.set(env, name, value) });
    syncBuiltinESMExports();
    playbookEvaluation().run = (evaluate) => this.#evaluating.run(true, evaluate);
    try {
      return await work();
    } finally {
      this.#evaluating.disable();
      for (const restore of restores) restore();
      syncBuiltinESMExports();
    }
  }

  /** For Temporal's history. @param source the text of the playbook */
  record(source: string): Inputs {
    const [variables, salt] = [[...this.variables], crypto.randomBytes(8).toString('hex')];
    const environment = { variables, salt, hash: this.#hash(variables, salt, source) };
    return { times: this.#times, unrepeatable: this.#unrepeatable, environment };
  }

  /** Names an input that differs from the first process. */
  difference(source: string): string | undefined {
    if (this.first?.environment === undefined) return undefined;
    const { variables, salt, hash } = this.first.environment;
    if (this.first.unrepeatable) return `the value that ${this.first.unrepeatable} generates`;
    if (this.#hash(variables, salt, source) === hash) return undefined;
    const outputs = this.#outputs.length > 0 ? "a program's output or " : '';
    return `${outputs}one of the environment variables ${someOf([...variables, 'TS_PLAY_HASH_KEY'], 10)}`;
  }

  #time(actual: number, trap: CallableFunction): number {
    const place = this.#evaluating.getStore() && projectCaller(trap);
    if (!place) return actual;
    this.#times[place] ??= [];
    const times = this.#times[place];
    const time = this.first?.times[place]?.[times.length] ?? actual;
    if (times.length < MAX_READINGS) times.push(time);
    else this.#unrepeatable ??= place;
    return time;
  }

  /** The values may be passwords. The key is what all workers have and the history lacks, so its readers can't test guesses. */
  #hash(variables: readonly string[], salt: string, source: string): string {
    const outputs = this.#outputs.map((output) => output.replaceAll(process.cwd(), '.'));
    const values = [...variables.map((name) => process.env[name]), ...outputs];
    if (values.every((value) => value === undefined)) return '';
    const key = [process.env['TS_PLAY_HASH_KEY'] ?? '', source];
    return crypto.scryptSync(JSON.stringify([key, values]), salt, 8).toString('hex');
  }
}
