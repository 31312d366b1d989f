import { PlayError } from '../../../util/errors.ts';

/** What programs print if the user may not do something. After EACCES, it is an error of Node.js on the controller. */
const DENIED =
  /(?<!EACCES: )permission denied(?! \(publickey)|operation not permitted|are you root|must be (?:run as )?root|no permission to access/i;

/**
 * Adds to an error that a missing permission caused how to become root.
 * @param output what the task printed to stderr, if the error does not contain it
 */
export function adviseBecome(error: PlayError, output = ''): PlayError {
  const text = [error.what, error.why, output].join('\n');
  if (error.next !== undefined || !DENIED.test(text)) return error;
  return new PlayError({ ...error.toTrouble(), next: 'to do it as root, add -b' });
}
