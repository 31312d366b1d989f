// A callback, a secret or a task that needs facts can hold a value that no digest of the tasks shows. So a process also observes
// the inputs from which the playbook computes its values.

import { AsyncLocalStorage } from 'node:async_hooks';
import childProcess from 'node:child_process';
import crypto from 'node:crypto';
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { counted } from '../../../util/counted.ts';
import { playbookEvaluation } from '../../../util/playbook-evaluation.ts';
import { projectCaller } from '../../../util/stack.ts';
import { someOf } from '../../../util/text/some-of.ts';
import type { Inputs } from '../protocol.ts';
import { watchEnvironment } from './environment-reads.ts';
import type { VariableRead } from './variables.ts';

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

/** `open` imports the playbook and loads the inventory, whose code may have other inputs on each worker. `prepare` calls `make`. */
type Phase = 'open' | 'prepare';

/** The standard output of programs as base64, by phase, file and line. */
export type Outputs = Record<string, string[]>;

/** Records the inputs of the playbook in this process, and gives it the inputs of an earlier process of the run. */
export class PlaybookInputs {
  /** The environment variables that the playbook has read while it was loaded. */
  readonly variables = new Set<string>();
  /** The inputs of the first process, if that is another one. */
  first: Inputs | undefined;
  /** May contain secrets, so only a snapshot has them. A restarted worker sets them before it loads the playbook. */
  outputs: Outputs = {};
  /** Ends the observation of the environment. */
  readonly close: () => void;
  readonly #times: Record<string, number[]> = {};
  readonly #loading = new AsyncLocalStorage<true>();
  #phase: Phase | undefined;
  #unrepeatable: string | undefined;

  constructor(onRead: (read: VariableRead) => void) {
    const isLoading = () => this.#phase === 'prepare' || this.#loading.getStore() === true;
    this.close = watchEnvironment(isLoading, (read) => {
      if (this.#phase && !read.isLookup) this.variables.add(read.name);
      onRead(read);
    });
  }

  /** Observes the project's code during `work`. A repeated phase gets the inputs of the first time. */
  async observe<T>(phase: Phase, work: () => Promise<T>): Promise<T> {
    const restores: (() => void)[] = [];
    const wrap = (owner: object, name: string, handler: ProxyHandler<CallableFunction>) => {
      const original = Reflect.get(owner, name);
      Reflect.set(owner, name, new Proxy(original, handler));
      restores.push(() => Reflect.set(owner, name, original));
    };
    const callerOf = (trap: CallableFunction) => (this.#loading.getStore() ? projectCaller(trap) : undefined);
    const counts = new Map<string, number>();
    /** The key of a place, and the number of its earlier calls. */
    const callAt = (kind: string, place: string): readonly [string, number] => [
      `${phase} ${place}`,
      counted(counts, kind + place) - 1,
    ];
    const apply = (random: CallableFunction, self: unknown, args: unknown[]) => {
      this.#unrepeatable ??= callerOf(apply);
      return Reflect.apply(random, self, args);
    };
    for (const [owner, ...names] of RANDOM_SOURCES) for (const name of names) wrap(owner, name, { apply });
    const execute = (start: CallableFunction, self: unknown, args: unknown[]): unknown => {
      const [result, place] = [Reflect.apply(start, self, args), callerOf(execute)];
      if (place === undefined) return result;
      if (!result?.output) return this.#output(result, ...callAt('program', place));
      result.stdout = this.#output(result.stdout, ...callAt('program', place));
      return Object.assign(result, { output: result.output.with(1, result.stdout) });
    };
    for (const name of ['execSync', 'execFileSync', 'spawnSync'])
      wrap(childProcess, name, { apply: execute });
    const time = (actual: number, trap: CallableFunction) => {
      const place = callerOf(trap);
      if (place === undefined) return actual;
      const [key, count] = callAt('clock', place);
      if (count < MAX_READINGS)
        return firstOf(this.#times, key, count, this.first?.times[key]?.[count] ?? actual);
      this.#unrepeatable ??= place;
      return actual;
    };
    const { now } = Date;
    const read = (clock: CallableFunction, self: unknown): number =>
      time(Reflect.apply(clock, self, []), read);
    for (const clock of [Date, performance]) wrap(clock, 'now', { apply: read });
    const construct = (type: CallableFunction, args: unknown[], target: CallableFunction): object =>
      Reflect.construct(type, args.length > 0 ? args : [time(now(), construct)], target);
    const asText = (): string => String(new Date(time(now(), asText)));
    wrap(globalThis, 'Date', { construct, apply: asText });
    wrap(playbookEvaluation, 'load', { apply: (_, __, [load]) => this.#loading.run(true, load) });
    syncBuiltinESMExports();
    this.#phase = phase;
    try {
      return await work();
    } finally {
      this.#phase = undefined;
      this.#loading.disable();
      for (const restore of restores) restore();
      syncBuiltinESMExports();
    }
  }

  /** For Temporal's history. @param source the text of the playbook */
  record(source: string): Inputs {
    const [variables, salt] = [[...this.variables], crypto.randomBytes(8).toString('hex')];
    const environment = { variables, salt, hash: this.#hash(variables, salt, source) };
    const epoch = Math.floor(Date.now() / 1000);
    return { epoch, times: this.#times, unrepeatable: this.#unrepeatable, environment };
  }

  /** Names an input that differs from the first process. */
  difference(source: string): string | undefined {
    if (this.first?.environment === undefined) return undefined;
    const { variables, salt, hash } = this.first.environment;
    if (this.first.unrepeatable) return `the value that ${this.first.unrepeatable} generates`;
    if (this.#hash(variables, salt, source) === hash) return undefined;
    const places = Object.keys(this.outputs).map((key) => key.replace(/^\w+ /, ''));
    const outputs =
      places.length > 0 ? `the output of the program that ${someOf(places, 3)} starts, or ` : '';
    return `${outputs}one of the environment variables ${someOf([...variables, 'TS_PLAY_HASH_KEY'], 10)}`;
  }

  /** Other results than a buffer or plain text, such as null, stay as they are. */
  #output(actual: unknown, key: string, count: number): unknown {
    if (typeof actual !== 'string' && !Buffer.isBuffer(actual)) return actual;
    const first = Buffer.from(
      firstOf(this.outputs, key, count, Buffer.from(actual).toString('base64')),
      'base64',
    );
    return typeof actual === 'string' ? first.toString() : first;
  }

  /** The values may be passwords. The key is what all workers have and the history lacks, so its readers can't test guesses. */
  #hash(variables: readonly string[], salt: string, source: string): string {
    const outputs = Object.keys(this.outputs)
      .sort()
      .flatMap((key) => this.outputs[key] ?? [])
      .map((output) => Buffer.from(output, 'base64').toString().replaceAll(process.cwd(), '.'));
    const values = [...variables.map((name) => process.env[name]), ...outputs];
    if (values.every((value) => value === undefined)) return '';
    const key = [process.env['TS_PLAY_HASH_KEY'] ?? '', source];
    return crypto.scryptSync(JSON.stringify([key, values]), salt, 8).toString('hex');
  }
}

/** The value that was stored first for a call. */
function firstOf<T>(values: Record<string, T[]>, key: string, count: number, actual: T): T {
  values[key] ??= [];
  values[key][count] ??= actual;
  return values[key][count];
}
