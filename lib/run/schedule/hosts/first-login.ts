import type { Connection } from '../../../connection/connection.ts';
import type { LoginWait } from '../../../connection/definition.ts';
import { isLoss } from '../../../connection/renewable.ts';
import { attempts } from '../../../util/attempts.ts';
import { type ErrorCode, PlayError, unreachableError } from '../../../util/errors.ts';

/** Waiting cannot fix these errors, and repeating a wrong password can lock the account. A key may still be installed, as by cloud-init. */
const PERMANENT: ReadonlySet<ErrorCode | undefined> = new Set([
  'host-key-changed',
  'host-key-rejected',
  'password-refused',
  'no-common-algorithm',
  'connection-settings',
] as const);
const MAX_PAUSE_SECONDS = 5;
/** sshd's `PerSourcePenalties` add 5 s for each refused login, and block the address if they accumulate. */
const REFUSED_PAUSE_SECONDS = 6;
/** The time that an attempt gets even at the end of the wait. */
const MIN_ATTEMPT_SECONDS = 2;
/** The time between two progress messages. */
const PROGRESS_SECONDS = 30;

interface Waiting {
  /** Called after the first failure. Undefined means that the login is not retried. */
  wait(): Promise<LoginWait | undefined>;
  /** The value of `waitForLogin`. It also ends a running attempt, unless the login is not retried. */
  readonly seconds: number | undefined;
  onProgress(text: string): void;
  readonly signal: AbortSignal | undefined;
}

/** Logs in, and retries while the host may still be starting. @throws the error of the last attempt that tells the cause */
export async function firstLogin(
  open: (signal: AbortSignal | undefined) => Promise<Connection>,
  { wait, seconds, onProgress, signal }: Waiting,
): Promise<Connection> {
  const started = performance.now();
  const elapsed = () => (performance.now() - started) / 1000;
  let limit: LoginWait | undefined;
  let nextProgress = 0;
  let failure: unknown;
  const isRefused = () => isLoss(failure) && failure.code === 'login-refused';
  const pause = (count: number) => {
    const usual = isRefused() ? REFUSED_PAUSE_SECONDS : Math.min(count / 2, MAX_PAUSE_SECONDS);
    return Math.max(0, Math.min(usual, (limit?.seconds ?? 0) - elapsed()));
  };
  // A long pause replaces the attempts that OpenSSH would make meanwhile, one per second.
  let skipped = 0;
  for await (const count of attempts({ pause, signals: [signal] })) {
    const expiry = new AbortController();
    let isRunning = true;
    const expire = async () => {
      if ((await wait().catch(() => undefined)) && isRunning) expiry.abort(unanswered(seconds));
    };
    const remaining = Math.max((seconds ?? 0) - elapsed(), MIN_ATTEMPT_SECONDS);
    const timer = seconds
      ? setTimeout(() => void expire(), Math.min(remaining * 1000, 2 ** 31 - 1))
      : undefined;
    try {
      return await open(seconds ? AbortSignal.any([expiry.signal, ...(signal ? [signal] : [])]) : signal);
    } catch (thrown) {
      // An sshd that blocks the address after refused logins closes the connection without a reason.
      const isBlocked = isRefused() && isLoss(thrown) && thrown.code === 'connection-lost';
      if (expiry.signal.aborted) failure ??= expiry.signal.reason;
      else if (!isBlocked) failure = thrown;
    } finally {
      isRunning = false;
      clearTimeout(timer);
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

function unanswered(seconds: number | undefined): PlayError {
  return unreachableError(`the login did not finish within ${seconds} s`, {
    code: 'connection-timeout',
    next: 'check that the host is up and runs sshd, or raise waitForLogin (--wait-for-login)',
  });
}
