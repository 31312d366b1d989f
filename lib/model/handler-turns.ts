// Before a handler with `oneAtATime` starts, its markers get the line `turn1:LOCK:HOST:ROLE:HANDLER`, where 1 is the version of this
// form. The line disappears with the markers when the handler succeeds. A host that is held gets a copy of the line, in case the
// failed host is unreachable in the next run. Earlier releases read the line as an unknown notifier, which has no effect.
import { fileName } from './handler-marker.ts';

/** The first field of the line. */
export const TURN_VERSION = 'turn1';

/** The run of a handler with `oneAtATime` on one host. */
export type Turn = Readonly<Record<'lock' | 'host' | 'role' | 'title', string>>;

/** The line that records a turn in a marker. */
export function turnLine({ lock, host, role, title }: Turn): string {
  return [TURN_VERSION, lock, host, role, title].map((name) => fileName(String(name))).join(':');
}
