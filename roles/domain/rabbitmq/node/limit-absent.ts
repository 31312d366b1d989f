import { line, type Task } from '../../../../lib/index.ts';
import { BROKER_SERVICE } from './commands.ts';

/** A drop-in of the broker's unit. */
export const LIMITS = `/etc/systemd/system/${BROKER_SERVICE}.service.d/limits.conf`;

export const LIMIT_LINE = /^\s*LimitNOFILE\s*=/;

/** The file stays: its change time tells that the broker has to restart. */
export function limitAbsent(): Task {
  return line({ path: LIMITS, match: LIMIT_LINE, state: 'absent' });
}
