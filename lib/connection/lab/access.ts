import { inputError } from '../../util/errors.ts';

/**
 * Guards the use of an existing lab, whose files belong to root. `whyNoLab` decides whether a lab can start.
 * @throws PlayError for other users and systems
 */
export function requireLabAccess(): void {
  if (process.platform === 'linux' && process.getuid?.() === 0) return;
  throw inputError('the lab needs root on Linux', {
    next: 'run the command with sudo on the machine of the lab, or use your own hosts with -i',
  });
}
