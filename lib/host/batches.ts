import PQueue from 'p-queue';
import { orAborted } from '../connection/abort.ts';
import type { Connection } from '../connection/connection.ts';
import { isLoss } from '../connection/renewable.ts';
import type { Reply } from '../model/fact.ts';
import { PlayError } from '../util/errors.ts';
import type { Redactor } from '../util/redact.ts';
import type { Secret } from '../util/secret.ts';
import { endConnection, type Logged, outputOf, removeLogs } from './apply-log.ts';
import type { ApplyRecord, Author } from './apply-record.ts';
import type { Part } from './batch.ts';
import { runScript } from './become.ts';
import type { BecomeUser } from './become-user.ts';
import { endGroup } from './end-group.ts';
import { follow } from './follow.ts';
import { FrameReader, type OnLine } from './frame.ts';
import { unsupported } from './needs.ts';
import { type BatchResult, HostShell, interrupted, resultOf, type Sent, type ShellOptions } from './shell.ts';

/** How long a shell may take to end by itself, in seconds. */
const END_SECONDS = 2;
/** For how many seconds beyond its time limit the result of a batch is awaited after a lost connection. */
const FOLLOW_SECONDS = 300;
/** How often the connection may be lost during one batch. */
const MAX_LOSSES = 100;

/** Called with each script that ran and its reply; `undefined` when the script did not finish. */
export type OnScript = (part: Pick<Part, 'script' | 'as'>, reply: Reply | undefined) => void;

/**
 * Opens the connection again after this error, and tries for some seconds. Without this function, a loss is final.
 * @throws PlayError `unreachable`
 */
export type Renew = (lost: PlayError, seconds?: number) => Promise<void>;

/** What the batches of one host have in common. */
export interface BatchesOptions {
  /** The name of the host, for errors. */
  readonly host: string;
  readonly connection: Connection;
  readonly redactor: Redactor;
  readonly become: BecomeUser | undefined;
  /** Returns the password that sudo asks the login user for. It is called only when a task runs as another user. */
  readonly sudoPassword: () => Secret | undefined;
  readonly signal: AbortSignal | undefined;
  readonly onScript: OnScript | undefined;
  readonly renew?: Renew | undefined;
  readonly author: Author;
}

export interface BatchOptions {
  /** Called with each line of output of the part `id`. */
  readonly onLine?: OnLine;
  /** Default: the signal of the session. */
  readonly signal?: AbortSignal | undefined;
  /** For a batch that changes something: its description for other runs. */
  readonly record?: ApplyRecord | undefined;
  /** While the host restarts as planned: how long it may be unreachable, in seconds. */
  readonly restartSeconds?: number | undefined;
}

/** Sends batches to the open shell of one host, one after the other. */
export class HostBatches {
  readonly #options: BatchesOptions;
  readonly #turns = new PQueue({ concurrency: 1 });
  #shell: HostShell | undefined;
  #count = 0;
  /** The host's boot, known since its first batch. Before that, connecting again does not remove the cause of an error. */
  #boot: string | undefined;
  /** The logs of shells whose connection was lost. */
  readonly #oldLogs: string[] = [];

  constructor(options: BatchesOptions) {
    this.#options = options;
  }

  /** How many batches were sent so far. */
  get count(): number {
    return this.#count;
  }

  /** Opens the shell. @throws PlayError `unreachable` after a time limit in seconds, `aborted` when interrupted */
  async open(seconds: number): Promise<void> {
    const { host, signal } = this.#options;
    const timeout = AbortSignal.timeout(seconds * 1000);
    try {
      await orAborted(this.#liveShell().opened, signal, timeout);
    } catch (error) {
      if (signal?.aborted) throw interrupted(signal);
      throw new PlayError({
        kind: 'unreachable',
        what: `opening a shell on the host timed out after ${seconds} s`,
        next: `check whether 'ssh HOST true' hangs too; causes are a home folder on an unreachable server or a full process table`,
        where: { host },
        cause: error,
      });
    }
  }

  /** The host's current boot, as far as it is known; see {@link defineBoot}. */
  get boot(): string | undefined {
    return this.#boot;
  }

  /** Waits until no batch is running, then does some work. Other batches wait for its end. */
  inTurn<T>(work: () => Promise<T>): Promise<T> {
    return this.#turns.add(work);
  }

  /** Sends a batch in its turn. */
  run(parts: readonly Part[], limitSeconds: number, options?: BatchOptions): Promise<BatchResult> {
    return this.inTurn(() => this.send(parts, limitSeconds, options));
  }

  /** Sends a batch at once. Call it only in {@link HostBatches.inTurn}. */
  async send(
    parts: readonly Part[],
    limitSeconds: number,
    { onLine = () => {}, signal = this.#options.signal, record, restartSeconds }: BatchOptions = {},
  ): Promise<BatchResult> {
    const { redactor, sudoPassword, onScript } = this.#options;
    for (const { script } of parts) redactor.add(...script.secrets);
    const password = parts.some(({ as }) => as !== undefined) ? sudoPassword() : undefined;
    if (password !== undefined) redactor.add(password);
    if (signal?.aborted) throw interrupted(signal);
    this.#count += 1;
    const options = { limitSeconds, onLine, signal, record, password };
    const result = await this.#complete(parts, options, restartSeconds);
    const { frames, ending } = result;
    this.#boot = frames.boot ?? this.#boot ?? '';
    for (const part of parts) onScript?.(part, frames.reply(part.id));
    if (frames.lacks) throw this.failed(...unsupported(frames.lacks));
    // When a script killed the batch, the error belongs to that script. The others have answered or will run again.
    if (ending === 'died' && frames.running === undefined) {
      const next =
        frames.exit === 127
          ? 'add the folder of the program timeout, of coreutils, to the PATH of the login'
          : undefined;
      throw this.failed("the host can't run the batch", frames.outside || 'it printed no message', next);
    }
    return result;
  }

  /**
   * Runs a batch to its end, also if the connection is lost meanwhile: a batch that only reads is sent again, and one that
   * changes something is followed, because it continues on the host.
   */
  async #complete(
    parts: readonly Part[],
    options: ShellOptions,
    restartSeconds: number | undefined,
  ): Promise<BatchResult> {
    const { renew } = this.#options;
    for (let losses = 0; ; losses += 1) {
      const shell = this.#liveShell();
      try {
        return await shell.run(parts, options);
      } catch (thrown) {
        const { trace } = shell;
        const canRepeat = trace ? restartSeconds === undefined : parts.every(({ apply }) => !apply);
        const isUsual = isLoss(thrown) && this.#boot !== undefined && losses < MAX_LOSSES;
        if (!isUsual || !canRepeat || !renew) throw thrown;
        await renew(thrown, restartSeconds);
        if (trace && (await this.#endOf(trace, renew, options)))
          return resultOf(trace.frames, options.limitSeconds, trace.sent);
        if (trace) {
          // Its claim stays on the host: it prevents that the batch runs if it arrives later.
          this.#oldLogs.push(...outputOf(trace.log));
          this.#shell = undefined;
        }
      }
    }
  }

  /**
   * Waits for the end of a batch whose connection was lost.
   * @returns false if it has not begun, and never will
   * @throws PlayError if its end can't be known
   */
  async #endOf(sent: Sent, renew: Renew, { signal, limitSeconds }: ShellOptions): Promise<boolean> {
    const { connection, become } = this.#options;
    const trace = { ...sent, boot: sent.frames.boot ?? this.#boot };
    await runScript(connection, become, endConnection(trace.log)).catch(() => {});
    const late = AbortSignal.timeout(Math.ceil(limitSeconds + FOLLOW_SECONDS) * 1000);
    for (;;) {
      try {
        const state = await follow(connection, become, trace, AbortSignal.any([late, signal ?? late]));
        if (state === 'restarted')
          throw this.failed('the host restarted during the change', 'the change may be incomplete');
        if (state === 'gone')
          throw this.failed(
            "the change's result can't be read after a lost connection",
            'something on the host has ended its shell or removed its log; the change may be incomplete',
          );
        return state === 'over';
      } catch (thrown) {
        if (signal?.aborted) {
          if (trace.frames.group !== undefined) await endGroup(connection, become, trace.frames.group);
          throw interrupted(signal);
        }
        if (late.aborted) throw this.failed('the host stopped answering', 'the change may be incomplete');
        if (!isLoss(thrown)) throw thrown;
        await renew(thrown);
      }
    }
  }

  /**
   * Reads the output of another run's apply, up to its end.
   * @returns its result; undefined if that can't be known
   */
  async join(
    { log, mark }: Pick<Logged, 'log' | 'mark'>,
    { onLine = () => {}, signal = this.#options.signal }: BatchOptions,
  ): Promise<BatchResult | undefined> {
    const { connection, become, renew } = this.#options;
    for (let losses = 0; ; losses += 1) {
      // Everything before the batch in the log belongs to no script.
      const frames = new FrameReader(mark, onLine, ['', 'apply']);
      const trace = { log, mark, frames, received: { stdout: 0, stderr: 0 }, boot: this.#boot };
      try {
        const state = await follow(connection, become, trace, signal);
        return state === 'over' ? resultOf(frames, Number.POSITIVE_INFINITY, 0) : undefined;
      } catch (thrown) {
        if (signal?.aborted) throw interrupted(signal);
        if (!isLoss(thrown) || !renew || losses === MAX_LOSSES) throw thrown;
        await renew(thrown);
      }
    }
  }

  /** Ends the shell, and with it the run's lease on the host. */
  async release(): Promise<void> {
    const shell = this.#shell;
    if (!shell?.alive) return;
    this.#shell = undefined;
    if (shell.log === undefined) shell.close();
    else await shell.end(removeLogs([shell.log]), END_SECONDS);
  }

  /** An error of the host, without secrets. */
  failed(what: string, why: string, next?: string): PlayError {
    const { host, redactor } = this.#options;
    return new PlayError({ kind: 'failed', what, why: redactor.clean(why), next, where: { host } });
  }

  /** Removes the logs from the host, and ends the shell. */
  async close(): Promise<void> {
    const { connection, become } = this.#options;
    await this.release();
    const logs = [...this.#oldLogs, ...(this.#shell?.log === undefined ? [] : [this.#shell.log])];
    if (logs.length > 0) await runScript(connection, become, removeLogs(logs)).catch(() => {});
  }

  #liveShell(): HostShell {
    const { connection, become, author } = this.#options;
    if (this.#shell?.alive) return this.#shell;
    if (this.#shell?.log !== undefined) this.#oldLogs.push(this.#shell.log);
    this.#shell = new HostShell(connection, become, author);
    return this.#shell;
  }
}
