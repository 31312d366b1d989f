import { createRequire } from 'node:module';
import type { Jiti, JitiOptions } from 'jiti';

/** Creates a loader of TypeScript. The package is required only now, because it takes time to load. */
export function newJiti(parent: string, options: JitiOptions): Jiti {
  return createRequire(import.meta.url)('jiti').createJiti(parent, options);
}

/** Calls a function and restores the fields of `Error` that Babel replaces on its first use. */
export function keepingErrorFields<T>(work: () => T): T {
  const { prepareStackTrace, stackTraceLimit } = Error;
  try {
    return work();
  } finally {
    Object.assign(Error, { prepareStackTrace, stackTraceLimit });
  }
}
