import { Cause } from '../../util/cause.ts';
import { hostPath } from './paths.ts';

/** An error about the type or the mode of what is at a path. Check mode does not attribute it to unrelated earlier changes. */
export function existingPathError(path: string, message: string): Error {
  return new Error(message, { cause: new Cause('existing-path', hostPath(path)) });
}
