import { AsyncLocalStorage } from 'node:async_hooks';
import { outermostVariable } from '../../../inventory/vars/evaluation.ts';
import { playbookEvaluation } from '../../../util/playbook-evaluation.ts';
import { projectCaller } from '../../../util/stack.ts';
import type { VariableRead } from './variables.ts';

/** Follows a step across `await`. It slows down all promises, so synchronous code only has a counter. */
const inTasks = new AsyncLocalStorage<boolean>();

/** For code that a step may cause, but that belongs to the worker. */
export function unwatched<T>(work: () => T): T {
  return inTasks.getStore() ? inTasks.run(false, work) : work();
}

/**
 * Reports the environment variables that templates, steps and functions of tasks read, and that the project's code reads while
 * `isLoading` holds. Other code, such as a custom connection, may depend on each worker's environment.
 * @returns a function that ends this
 */
export function watchEnvironment(isLoading: () => boolean, onRead: (read: VariableRead) => void): () => void {
  const [{ env }, hooks] = [process, { ...playbookEvaluation }];
  let depth = 0;
  // A copy of the whole environment is for a child process, and no two workers have the same.
  let copiedAt: string | undefined;
  const caller = (trap: CallableFunction) =>
    depth > 0 || inTasks.getStore() || isLoading() ? projectCaller(trap) : undefined;
  const ownKeys = () => {
    copiedAt = caller(ownKeys);
    return Reflect.ownKeys(env);
  };
  const get = (_: object, name: string | symbol): unknown => {
    const place = caller(get);
    if (place && place !== copiedAt && typeof name === 'string')
      onRead({ name, value: env[name], isLookup: false });
    return Reflect.get(env, name);
  };
  process.env = new Proxy<typeof env>(env, {
    get,
    ownKeys,
    set: (_, name, value) => Reflect.set(env, name, value),
  });
  playbookEvaluation.tasks = (work, mayWait) => {
    if (mayWait) return inTasks.run(true, work);
    depth += 1;
    try {
      return work();
    } finally {
      depth -= 1;
    }
  };
  playbookEvaluation.lookUp = (name) => {
    // Each worker has its own connection settings, such as a key below its home directory.
    if (!outermostVariable()?.startsWith('ansible_')) onRead({ name, value: env[name], isLookup: true });
  };
  return () => {
    process.env = env;
    inTasks.disable();
    Object.assign(playbookEvaluation, hooks);
  };
}
