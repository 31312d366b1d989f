import type { Connection } from '../../../connection/connection.ts';
import type { LoginWait } from '../../../connection/definition.ts';
import { isLoss } from '../../../connection/renewable.ts';
import { attempts } from '../../../util/attempts.ts';
import { type ErrorCode, PlayError } from '../../../util/errors.ts';

/** Waiting cannot fix these errors, and repeating a wrong password can lock the account. A key may still be installed, as by cloud-init. */
const PERMANENT: ReadonlySet<ErrorCode | undefined> = new Set([
  'host-key-changed',
  'host-key-rejected',
  'password-refused',
  'no-common-algorithm',
  'connection-settings',
] as const);
const MAX_PAUSE_SECONDS = 5;
/** The time between two progress messages. */
const PROGRESS_SECONDS = 30;

interface Waiting {
  /** Called after the first failure. Undefined means that the login is not retried. */
  wait(): Promise<LoginWait | undefined>;
  onProgress(text: string): void;
  readonly signal: AbortSignal | undefined;
}

/** Logs in, and retries while the host may still be starting. @throws the error of the last attempt */
export async function firstLogin(
  open: () => Promise<Connection>,
  { wait, onProgress, signal }: Waiting,
): Promise<Connection> {
  const started = performance.now();
  const elapsed = () => (performance.now() - started) / 1000;
  let limit: LoginWait | undefined;
  let nextProgress = 0;
  let failure: unknown;
  const pause = (count: number) =>
    Math.max(0, Math.min(count / 2, MAX_PAUSE_SECONDS, (limit?.seconds ?? 0) - elapsed()));
  // A long pause replaces the attempts that OpenSSH would make meanwhile, one per second.
  let skipped = 0;
  for await (const count of attempts({ pause, signals: [signal] })) {
    try {
      return await open();
    } catch (thrown) {
      failure = thrown;
    }
    signal?.throwIfAborted();
    if (!isLoss(failure) || PERMANENT.has(failure.code)) break;
    limit ??= await wait();
    if (limit === undefined) break;
    if (elapsed() >= limit.seconds && count + skipped >= limit.attempts) {
      if (count === 1) break;
      const tried = `gave up after ${count} login attempts in ${Math.round(elapsed())} s`;
      throw new PlayError({ ...failure.toTrouble(), why: [failure.why, tried].filter(Boolean).join('\n') });
    }
    skipped += Math.max(0, pause(count) - 1);
    if (elapsed() < nextProgress) continue;
    onProgress(`waiting for the login (${Math.round(elapsed())} of ${limit.seconds} s): ${failure.what}`);
    nextProgress = elapsed() + PROGRESS_SECONDS;
  }
  throw failure;
}
