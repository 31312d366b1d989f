import { runAs, scriptCommand } from '../../connection/become/become.ts';
import type { BecomeUser } from '../../connection/become/become-user.ts';
import type { Connection } from '../../connection/connection.ts';
import type { FrameReader } from '../../connection/shell/frame.ts';
import { attempts } from '../../util/attempts.ts';
import { FOLLOW, followScript, type Logged } from './apply-log.ts';

/** A payload that changes something, and what is needed to find it again after the connection was lost. */
export interface Trace extends Logged {
  readonly frames: FrameReader;
}

/**
 * How a followed payload ended. `gone`: that can't be known, because something killed its shell or removed its log. `cut`: its
 * log had no room for its end.
 */
export type Followed = 'over' | 'not begun' | 'restarted' | 'gone' | 'cut';

/** How often the log of a payload that is over is read again: its last lines may be on their way. */
const MAX_READS = 20;
/** The time between two reads. */
const PAUSE_SECONDS = 0.1;

/**
 * Reads the rest of a payload's output over a new connection, up to its end.
 * @throws PlayError `unreachable` if this connection is lost, too; the signal's reason when it aborts
 */
export async function follow(
  connection: Connection,
  become: BecomeUser | undefined,
  trace: Trace,
  signal: AbortSignal | undefined,
): Promise<Followed> {
  const { frames, received } = trace;
  const hadBegun = frames.group !== undefined;
  const push = (stream: 'stdout' | 'stderr') => (chunk: Buffer) => {
    received[stream] += chunk.length;
    frames.push(stream, chunk);
  };
  const options = { onStdout: push('stdout'), onStderr: push('stderr'), ...(signal && { signal }) };
  for await (const _ of attempts({ limit: MAX_READS, pause: PAUSE_SECONDS })) {
    const { code } = await runAs(connection, become, scriptCommand(followScript(trace)), options);
    if (frames.over) return 'over';
    if (code === FOLLOW.restarted) return 'restarted';
    if (code === FOLLOW.notBegun) return hadBegun ? 'gone' : 'not begun';
    if (code !== FOLLOW.over) return 'gone';
  }
  return 'cut';
}
