// Playbooks, inventories and secrets outlive a run, and their users' code passes no run along. So what they have read is kept by
// the run that the current asynchronous call belongs to.
import { AsyncLocalStorage } from 'node:async_hooks';

/** The values of a run, by the function that makes each. */
type Scope = WeakMap<() => unknown, unknown>;

const storage = new AsyncLocalStorage<Scope>();
const outside: Scope = new WeakMap();
let ofProcess = outside;

/** Identifies the current run. All code outside of runs shares one. */
export function currentScope(): Scope {
  return storage.getStore() ?? ofProcess;
}

/** Whether the calling code is part of a run. */
export function isInRun(): boolean {
  return currentScope() !== outside;
}

/** Returns a function that calls `make` once in each run: for caches of what may change between runs, such as files. */
export function perRun<T>(make: () => T): () => T {
  const get = (): T => {
    const scope = currentScope();
    if (!scope.has(get)) scope.set(get, make());
    return scope.get(get) as T;
  };
  return get;
}

/** Calls `work` as a run of its own. */
export function inNewScope<T>(work: () => T): T {
  return storage.run(new WeakMap(), work);
}

/** Makes the whole process one run. This includes its handlers of uncaught errors, and costs nothing for each promise. */
export async function inProcessScope<T>(work: () => Promise<T>): Promise<T> {
  ofProcess = new WeakMap();
  try {
    return await work();
  } finally {
    ofProcess = outside;
  }
}
