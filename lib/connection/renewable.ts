import { attempts } from '../util/attempts.ts';
import { PlayError } from '../util/errors.ts';
import type { CommandOptions, Connection, Exit } from './connection.ts';

/** How long to try by default, in seconds. */
export const RENEW_SECONDS = 30;
/** Milliseconds between two attempts: the first pause, and the longest one. */
const PAUSES = { first: 250, longest: 4000 };

/** Whether a command failed because its connection was lost. */
export function isLoss(thrown: unknown): thrown is PlayError {
  return thrown instanceof PlayError && thrown.kind === 'unreachable';
}

export interface RenewableOptions {
  /** Opens a further connection to the same host. */
  readonly open: (signal: AbortSignal) => Promise<Connection>;
  readonly signal?: AbortSignal | undefined;
  /** Called with the error of an unexpected loss, before the connection is opened again. */
  readonly onLoss?: (error: PlayError) => void;
  /** How long to try, in seconds. Default 30. */
  readonly seconds?: number | undefined;
}

/**
 * A connection that can be opened again after a loss. The commands that were running then have failed; whoever started them
 * calls {@link RenewableConnection.renew} and decides what to repeat.
 */
export class RenewableConnection implements Connection {
  readonly #options: RenewableOptions;
  /** The connections that are not closed yet. */
  readonly #all: Set<Connection>;
  readonly #closed = new AbortController();
  #current: Connection;
  #isLost = false;
  /** Whether the next command needs a new login. */
  #isExpired = false;
  /** Whether the connection is closed as soon as no command runs. */
  #isSuspended = false;
  #loggingIn: Promise<void> | undefined;
  /** The number of running commands on each connection. */
  readonly #running = new Map<Connection, number>();
  /** Expired connections. Each is closed after its last command, which may hold a lock or the lease. */
  readonly #replaced = new Set<Connection>();
  #renewing: Promise<void> | undefined;
  /** When to give up, in the time of `performance.now()`: the latest time that a caller wants. */
  #until = 0;

  constructor(first: Connection, options: RenewableOptions) {
    this.#options = options;
    this.#current = first;
    this.#all = new Set([first]);
  }

  async run(command: string, options?: CommandOptions): Promise<Exit> {
    this.#isSuspended = false;
    if (this.#isExpired) {
      this.#loggingIn ??= this.#logInAgain();
      await this.#loggingIn;
    }
    const used = this.#current;
    this.#count(used, 1);
    try {
      return await used.run(command, options);
    } catch (thrown) {
      if (isLoss(thrown) && used === this.#current) this.#isLost = true;
      throw thrown;
    } finally {
      this.#count(used, -1);
    }
  }

  /** Makes the next command log in again. Running commands continue. */
  expire(): void {
    this.#isExpired = true;
  }

  /** Closes the connection after its running commands, such as a lock, unless another one starts. A later command logs in again. */
  suspend(): void {
    this.#isSuspended = true;
    this.#count(this.#current, 0);
  }

  get isSuspended(): boolean {
    return this.#isSuspended;
  }

  /**
   * Opens the connection again, unless another caller has already done it.
   * @param lost the error of the command that failed
   * @param seconds how long to try after an expected loss, such as a restart of the host
   * @throws PlayError `unreachable` if that fails for too long, the signal's reason when it aborts
   */
  async renew(lost: PlayError, seconds?: number): Promise<void> {
    if (!this.#isLost) return;
    const limit = seconds ?? this.#options.seconds ?? RENEW_SECONDS;
    if (limit === 0) throw lost;
    if (seconds === undefined && !this.#renewing) this.#options.onLoss?.(lost);
    this.#until = Math.max(this.#until, performance.now() + limit * 1000);
    this.#renewing ??= this.#reopen(lost).finally(() => {
      this.#until = 0;
      this.#renewing = undefined;
    });
    return this.#renewing;
  }

  async close(): Promise<void> {
    this.#closed.abort(new PlayError({ kind: 'aborted', what: 'the connection is closed' }));
    await Promise.allSettled(this.#all.values().map((connection) => connection.close()));
  }

  get #signal(): AbortSignal {
    const closed = this.#closed.signal;
    return AbortSignal.any([closed, this.#options.signal ?? closed]);
  }

  #count(connection: Connection, change: number): void {
    const count = (this.#running.get(connection) ?? 0) + change;
    this.#running.set(connection, count);
    const suspends = this.#isSuspended && connection === this.#current;
    if (count > 0 || !(this.#replaced.delete(connection) || suspends)) return;
    this.#isExpired ||= suspends;
    // It is closed only once.
    if (this.#all.delete(connection)) connection.close().catch(() => {});
  }

  async #replace(signal: AbortSignal): Promise<void> {
    const previous = this.#current;
    this.#current = await this.#options.open(signal);
    if (this.#closed.signal.aborted) await this.#current.close();
    this.#all.add(this.#current);
    // A custom connection type may return the same object again.
    if (this.#isExpired && previous !== this.#current) this.#replaced.add(previous);
    this.#count(previous, 0);
    this.#isLost = false;
    this.#isExpired = false;
  }

  async #logInAgain(): Promise<void> {
    try {
      await this.#replace(this.#signal);
    } catch (thrown) {
      // sshd may be restarting, so the caller retries as after any other loss.
      this.#isLost ||= isLoss(thrown);
      throw thrown;
    } finally {
      this.#loggingIn = undefined;
    }
  }

  async #reopen(lost: PlayError): Promise<void> {
    const signal = this.#signal;
    const started = performance.now();
    const pauseMs = (count: number) => Math.min(PAUSES.first * 2 ** (count - 1), PAUSES.longest);
    for await (const attempt of attempts({ pause: (count) => pauseMs(count) / 1000, signals: [signal] })) {
      try {
        return await this.#replace(signal);
      } catch (thrown) {
        signal.throwIfAborted();
        if (!isLoss(thrown)) throw thrown;
        if (performance.now() + pauseMs(attempt) > this.#until)
          throw gaveUp(lost, thrown, Math.round((performance.now() - started) / 1000));
      }
    }
  }
}

function gaveUp(lost: PlayError, last: PlayError, seconds: number): PlayError {
  const again = `reconnecting failed for ${seconds} s: ${last.what}`;
  return new PlayError({
    ...lost.toTrouble(),
    why: [lost.why, again, last.why].filter((part) => part !== undefined).join('\n'),
  });
}
