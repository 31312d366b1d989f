// Playbooks, inventories and secrets outlive a run, and their users' code passes no run along. So what they have read is kept by
// the run that the current asynchronous call belongs to.

import { AsyncLocalStorage } from 'node:async_hooks';
import { sharedValue } from './shared.ts';

/** The values of a run, by the function that makes each. */
type Scope = WeakMap<() => unknown, unknown>;

interface Scopes {
  readonly storage: AsyncLocalStorage<Scope>;
  ofProcess?: Scope | undefined;
}

/** All copies of the library agree on the current run: a role or a playbook in JavaScript may import its own. */
const scopes = sharedValue<Scopes>('run-scope.1', () => ({ storage: new AsyncLocalStorage() }));
const outside: Scope = new WeakMap();

/** Identifies the current run. All code outside of runs shares one. */
export function currentScope(): Scope {
  return scopes.storage.getStore() ?? scopes.ofProcess ?? outside;
}

/** Whether the calling code is part of a run. */
export function isInRun(): boolean {
  return currentScope() !== outside;
}

/** Whether this process is the command line, and not a program that uses the library. */
export function isCommandLine(): boolean {
  return scopes.ofProcess !== undefined;
}

/** Returns a function that calls `make` once in each run: for caches of what may change between runs, such as files. */
export function perRun<T>(make: () => T): () => T {
  const get = (): T => {
    const scope = scopes.storage.getStore() ?? scopes.ofProcess ?? outside;
    if (!scope.has(get)) scope.set(get, make());
    return scope.get(get) as T;
  };
  return get;
}

/** Calls `work` as a run of its own. */
export function inNewScope<T>(work: () => T): T {
  return scopes.storage.run(new WeakMap(), work);
}

/** Makes the whole process one run. This includes its handlers of uncaught errors, and costs nothing for each promise. */
export async function inProcessScope<T>(work: () => Promise<T>): Promise<T> {
  scopes.ofProcess = new WeakMap();
  try {
    return await work();
  } finally {
    scopes.ofProcess = undefined;
  }
}
