import { inputError, type PlayError } from '../util/errors.ts';
import { orInterrupted } from '../util/interrupt.ts';
import { perRun } from '../util/run-scope.ts';

/** Seconds that a playbook may take to load. */
const LOAD_SECONDS = 60;
/** The longest delay that a timer supports. */
const MOST_MS = 2 ** 31 - 1;
const LOAD_VARIABLE = 'TS_PLAY_LOAD_SECONDS';

/** The code that is shipped with the engine, which knows no products. */
export interface ShippedModules {
  /** The modules that a playbook can import, by specifier: `ts-play/roles/NAME`. Called when a playbook is loaded. */
  modules(): Promise<Readonly<Record<string, object>>>;
}

/** What loading needs of the process that it runs in. */
interface Loader extends ShippedModules {
  /** Whether the process loads its project only once, as the command line does. */
  readonly isOneShot?: boolean;
  /** Tells the user what is being read. */
  notice(text: string): void;
  /** Runs the user's code. The command line guards its process meanwhile. */
  whileLoading<T>(file: string, load: () => Promise<T>): Promise<T>;
}

let current: Loader = { modules: async () => ({}), notice: () => {}, whileLoading: withTimeLimit };

export function loader(): Loader {
  return current;
}

const warned = perRun(() => new Set<string>());

/** Shows a warning, if there is one, once in a run: playbook, inventory and configuration share their tsconfig.json. */
export function warnOnce(text: string | undefined): void {
  if (text === undefined || warned().has(text)) return;
  warned().add(text);
  current.notice(`warning: ${text}`);
}

/** For the entry points: the command line and `ts-play/project`. */
export function setUpLoader(parts: Partial<Loader>): void {
  current = { ...current, ...parts };
}

/** How long the user's code may take to load, in seconds. @throws PlayError `input` for an invalid variable */
export function loadSeconds(): number {
  const given = process.env[LOAD_VARIABLE];
  if (given === undefined || given === '') return LOAD_SECONDS;
  const seconds = Number(given);
  if (Number.isFinite(seconds) && seconds > 0) return seconds;
  throw inputError(`${LOAD_VARIABLE} must be a number of seconds, but it is ${JSON.stringify(given)}`, {
    where: { file: 'the environment' },
    next: `${LOAD_VARIABLE}=${LOAD_SECONDS * 5}`,
  });
}

/** Files are loaded one after the other, so one that never ends would block all later runs. */
function withTimeLimit<T>(file: string, load: () => Promise<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    const timer = loadTimer(file, reject);
    orInterrupted(load())
      .then(resolve, reject)
      .finally(() => clearTimeout(timer));
  });
}

/** Calls `stop` when a file has been loading for too long. */
export function loadTimer(file: string, stop: (error: PlayError) => void): NodeJS.Timeout {
  const seconds = loadSeconds();
  const what = `the playbook did not load within ${seconds} seconds`;
  const why = 'its code is still waiting for something';
  const next = `add a timeout to what it waits for, or allow more seconds: ${LOAD_VARIABLE}=${seconds * 5}`;
  return setTimeout(
    () => stop(inputError(what, { where: { file }, why, next })),
    Math.min(seconds * 1000, MOST_MS),
  );
}
