import { PlayError, type Trouble } from '../../lib/index.ts';

/** Creates an error for something that has failed on a host. */
export function failedError(what: string, rest: Omit<Trouble, 'kind' | 'what'> = {}): PlayError {
  return new PlayError({ kind: 'failed', what, ...rest });
}

/** Undefined on errors. Their messages are dropped because they could contain a part of the input, such as a private key. */
export function attempt<T>(make: () => T): T | undefined {
  try {
    return make();
  } catch {
    return undefined;
  }
}
