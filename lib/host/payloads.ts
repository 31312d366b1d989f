import { addAbortListener } from 'node:events';
import PQueue from 'p-queue';
import { runScript } from '../connection/become/become.ts';
import { isLoss } from '../connection/renewable.ts';
import { endGroup } from '../connection/shell/end-group.ts';
import { FrameReader, type OnLine } from '../connection/shell/frame.ts';
import { unsupported } from '../connection/shell/needs.ts';
import { orAborted } from '../util/abort.ts';
import { Cause } from '../util/cause.ts';
import { failedError, type PlayError, unreachableError } from '../util/errors.ts';
import type { Redactor } from '../util/secrets/redact.ts';
import type { Secret } from '../util/secrets/secret.ts';
import type { Script } from '../util/sh.ts';
import type { Reply } from '../util/shell/reply.ts';
import { type Logged, leaveLog, stopSequences } from './lease/apply-log.ts';
import type { ApplyRecord } from './lease/apply-record.ts';
import { follow } from './lease/follow.ts';
import { Lease, type LeaseOptions } from './lease/lease.ts';
import type { Part } from './payload.ts';
import {
  type HostShell,
  interrupted,
  type PayloadResult,
  resultOf,
  type Sent,
  type ShellOptions,
} from './shell.ts';

/** For how many seconds beyond its time limit the result of a payload is awaited after a lost connection. */
const FOLLOW_SECONDS = 300;
/** Time limit of a payload without scripts, in seconds. */
const EMPTY_SECONDS = 30;
/** How often the connection may be lost during one payload. */
const MAX_LOSSES = 100;

/** Called with each script that ran and its reply; `undefined` when the script did not finish. */
export type OnScript = (part: Pick<Part, 'script' | 'as'>, reply: Reply | undefined) => void;

/**
 * Opens the connection again after this error, and tries for some seconds. Without this function, a loss is final.
 * @throws PlayError `unreachable`
 */
export type Renew = (lost: PlayError, seconds?: number) => Promise<void>;

/** A read-only script for the first payload of a session. It reports with `mark notice TEXT`, and runs without a subshell. */
export interface Notices {
  readonly script: Script;
  onNotice(text: string): void;
}

/** What the payloads of one host have in common. */
export interface PayloadsOptions extends LeaseOptions {
  readonly redactor: Redactor;
  /** Returns the password that sudo asks the login user for. It is called only when a task runs as another user. */
  readonly sudoPassword?: (() => Secret | undefined) | undefined;
  readonly signal?: AbortSignal | undefined;
  readonly onScript?: OnScript | undefined;
  readonly notices?: Notices | undefined;
  readonly renew?: Renew | undefined;
  /** Gets the host's stamps, unless another session has already read them. */
  readonly shared?: { stamps?: readonly string[] | undefined } | undefined;
}

export interface PayloadOptions {
  /** Called with each line of output of the part `id`. */
  readonly onLine?: OnLine;
  /** Default: the signal of the session. */
  readonly signal?: AbortSignal | undefined;
  /** For a payload that changes something: its description for other runs. */
  readonly record?: ApplyRecord | undefined;
  /** While the host restarts as planned: how long it may be unreachable, in seconds. */
  readonly restartSeconds?: number | undefined;
}

/** Sends payloads to the open shell of one host, one after the other. */
export class HostPayloads {
  readonly #options: PayloadsOptions;
  readonly #turns = new PQueue({ concurrency: 1 });
  readonly lease: Lease;
  /** How many payloads were sent so far. */
  count = 0;
  /** The host's boot, known since its first payload; see {@link defineBoot}. Before that, connecting again does not remove the cause of an error. */
  boot: string | undefined;

  constructor(options: PayloadsOptions) {
    this.#options = options;
    this.lease = new Lease(options, async (lost) => {
      await options.renew?.(lost);
      await this.exclusively(async () => this.lease.isHeld && this.send([], EMPTY_SECONDS));
    });
  }

  /** Opens the shell. @throws PlayError `unreachable` after a time limit in seconds, `aborted` when interrupted */
  async open(seconds: number): Promise<void> {
    const { host, signal } = this.#options;
    const timeout = AbortSignal.timeout(seconds * 1000);
    try {
      await orAborted(this.lease.shell().opened, signal, timeout);
    } catch (error) {
      if (signal?.aborted) throw interrupted(signal);
      throw unreachableError(`opening a shell on the host timed out after ${seconds} s`, {
        next: `check whether 'ssh HOST true' hangs too; causes are a home directory on an unreachable server or a full process table`,
        where: { host },
        cause: error,
      });
    }
  }

  /** Waits until no payload is running, then does some work. Other payloads wait for its end. */
  exclusively<T>(work: () => Promise<T>): Promise<T> {
    return this.#turns.add(work);
  }

  /** Calls the listener when other work waits for its turn. @returns a function that removes the listener */
  onWaiting(listener: () => void): () => void {
    if (this.#turns.size > 0) listener();
    this.#turns.addEventListener('add', listener);
    return () => this.#turns.removeEventListener('add', listener);
  }

  /** Sends a payload in its turn. */
  run(parts: readonly Part[], limitSeconds: number, options?: PayloadOptions): Promise<PayloadResult> {
    return this.exclusively(() => this.send(parts, limitSeconds, options));
  }

  /** Sends a payload at once. Call it only in {@link HostPayloads.exclusively}. */
  async send(
    parts: readonly Part[],
    limitSeconds: number,
    { onLine = () => {}, signal = this.#options.signal, record, restartSeconds }: PayloadOptions = {},
  ): Promise<PayloadResult> {
    const { redactor, sudoPassword, onScript, shared, author, holdings } = this.#options;
    if (record) holdings.requireAll();
    for (const { script } of parts) redactor.add(...script.secrets);
    const password = parts.some(({ as }) => as !== undefined) ? sudoPassword?.() : undefined;
    if (password !== undefined) redactor.add(password);
    if (signal?.aborted) throw interrupted(signal);
    this.count += 1;
    const stampsOf = shared && !shared.stamps ? author : undefined;
    const options = { limitSeconds, onLine, signal, record, password, stampsOf };
    const notices = this.count === 1 ? this.#options.notices : undefined;
    const extra: Part[] = notices ? [{ id: 'notices', script: notices.script, aside: 'inline' }] : [];
    const result = await this.#complete([...parts, ...extra], options, restartSeconds);
    const { frames, ending } = result;
    if (shared) shared.stamps ??= frames.stamps;
    for (const text of frames.notices) notices?.onNotice(text);
    this.boot = frames.boot ?? this.boot ?? '';
    for (const part of parts) if (!part.aside && !part.isPrivate) onScript?.(part, frames.reply(part.id));
    if (frames.lacks) throw this.failed(...unsupported(frames.lacks));
    // When a script killed the payload, the error belongs to that script. The others have answered or will run again.
    if (ending === 'died' && frames.running === undefined) {
      const next =
        frames.exit === 127
          ? 'add the directory of the timeout program (coreutils) to the PATH of the login'
          : undefined;
      throw this.failed("the host can't run the batch", frames.outside || 'it printed no message', next);
    }
    return result;
  }

  /**
   * Runs a payload to its end, also if the connection is lost meanwhile: a payload that only reads is sent again, and one that
   * changes something is followed, because it continues on the host.
   */
  async #complete(
    parts: readonly Part[],
    options: ShellOptions,
    restartSeconds: number | undefined,
  ): Promise<PayloadResult> {
    const { renew } = this.#options;
    const { lease } = this;
    const isChange = options.record !== undefined;
    for (let losses = 0; ; losses += 1) {
      let shell: HostShell | undefined;
      try {
        await lease.endLost();
        if (!isChange) this.boot = (await lease.retake(options.signal)) ?? this.boot;
        shell = lease.shell(isChange);
        using _ = parts.some(({ required }) => required) ? this.#stoppingAtTakeover(shell) : undefined;
        return await lease.run(shell, parts, options);
      } catch (thrown) {
        const trace = shell?.trace;
        if (isLoss(thrown)) lease.drop();
        const canRepeat = trace ? restartSeconds === undefined : parts.every(({ apply }) => !apply);
        const isUsual = isLoss(thrown) && this.boot !== undefined && losses < MAX_LOSSES;
        if (!isUsual || !canRepeat || !renew) throw thrown;
        await renew(thrown, restartSeconds);
        if (trace === undefined) continue;
        if (await this.#endOf(trace, renew, options)) {
          lease.settle(trace.log, trace.frames);
          // The result is known, also if the host is lost again.
          if (lease.isHeld)
            await this.#complete([], { ...options, record: undefined }, undefined).catch(() => {});
          return resultOf(trace.frames, options.limitSeconds, trace.sent);
        }
        lease.giveUp(trace.log);
      }
    }
  }

  /** After the takeover of any host, the running change of a sequence must be its last. */
  #stoppingAtTakeover(shell: HostShell): Disposable {
    const { connection, become, holdings } = this.#options;
    return addAbortListener(holdings.signal, () => {
      if (shell.log !== undefined)
        void runScript(connection, become, stopSequences(shell.log)).catch(() => {});
    });
  }

  /**
   * Waits for the end of a payload whose connection was lost.
   * @returns false if it has not begun, and never will
   * @throws PlayError if its end can't be known
   */
  async #endOf(sent: Sent, renew: Renew, { signal, limitSeconds }: ShellOptions): Promise<boolean> {
    const { connection, become } = this.#options;
    const trace = { ...sent, boot: sent.frames.boot ?? this.boot };
    await this.lease.endLost();
    const late = AbortSignal.timeout(Math.ceil(limitSeconds + FOLLOW_SECONDS) * 1000);
    for (;;) {
      try {
        const state = await follow(connection, become, trace, AbortSignal.any([late, signal ?? late]));
        if (state === 'restarted')
          throw this.#incomplete('the host restarted during the change', 'restarted');
        const what = "the change's result can't be read after a lost connection";
        if (state === 'gone')
          throw this.#incomplete(
            what,
            'incomplete',
            'something on the host has ended its shell or removed its log; ',
          );
        if (state === 'cut')
          throw this.failed(
            what,
            'it has ended, but its output did not fit into its log: that has 64 MiB, or what is free in /dev/shm',
          );
        return state === 'over';
      } catch (thrown) {
        if (signal?.aborted) {
          if (trace.frames.group !== undefined) await endGroup(connection, become, trace.frames.group);
          throw interrupted(signal);
        }
        if (late.aborted) throw this.#incomplete('the host stopped answering', 'incomplete');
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
    { onLine = () => {}, signal = this.#options.signal }: PayloadOptions,
  ): Promise<PayloadResult | undefined> {
    const { connection, become, renew, author } = this.#options;
    for (let losses = 0; ; losses += 1) {
      // Everything before the payload in the log belongs to no script.
      const frames = new FrameReader(mark, onLine, ['', 'apply']);
      const trace = { log, mark, frames, received: { stdout: 0, stderr: 0 }, boot: this.boot };
      try {
        const state = await follow(connection, become, { ...trace, follower: author.run }, signal);
        await runScript(connection, become, leaveLog(log, author.run)).catch(() => {});
        return state === 'over' ? resultOf(frames, Number.POSITIVE_INFINITY, 0) : undefined;
      } catch (thrown) {
        if (signal?.aborted) throw interrupted(signal);
        if (!isLoss(thrown) || !renew || losses === MAX_LOSSES) throw thrown;
        await renew(thrown);
      }
    }
  }

  /** An error of the host, without secrets. */
  failed(what: string, why: string, next?: string, cause?: Cause): PlayError {
    const { host, redactor } = this.#options;
    return failedError(what, { why: redactor.clean(why), next, cause, where: { host } });
  }

  #incomplete(what: string, cause: Cause['name'], reason = ''): PlayError {
    return this.failed(what, `${reason}the change may be incomplete`, undefined, new Cause(cause));
  }
}
