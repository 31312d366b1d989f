import { PlayError, type Trouble } from '../../lib/index.ts';

/** Creates an error for something that has failed on a host. */
export function failedError(what: string, rest: Omit<Trouble, 'kind' | 'what'> = {}): PlayError {
  return new PlayError({ kind: 'failed', what, ...rest });
}
