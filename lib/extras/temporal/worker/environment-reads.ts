import { isEngineError, stackLines } from '../../../util/stack.ts';

/** Adds the names of the environment variables that the project's own code reads from now on to a set. @returns a function that ends this */
export function recordEnvironmentReads(names: Set<string>): () => void {
  const { env } = process;
  const get = (_: object, name: string | symbol): unknown => {
    const trace = { stack: '' };
    Error.captureStackTrace(trace, get);
    const [caller = ''] = stackLines(trace).split('\n');
    const isOfProject = caller.includes(process.cwd()) && !caller.includes('/node_modules/');
    if (typeof name === 'string' && isOfProject && !isEngineError(trace)) names.add(name);
    return Reflect.get(env, name);
  };
  process.env = new Proxy<typeof env>(env, { get, set: (_, name, value) => Reflect.set(env, name, value) });
  return () => {
    process.env = env;
  };
}
