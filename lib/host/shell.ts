import { PassThrough } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { runAs } from '../connection/become/become.ts';
import type { BecomeUser } from '../connection/become/become-user.ts';
import type { Connection } from '../connection/connection.ts';
import { shellEnded } from '../connection/shell/channel.ts';
import { endGroup, GRACE_SECONDS } from '../connection/shell/end-group.ts';
import { FrameReader, type OnLine } from '../connection/shell/frame.ts';
import { Repetition } from '../connection/shell/repetition.ts';
import { Cause } from '../util/cause.ts';
import { failedError, PlayError } from '../util/errors.ts';
import { randomHex } from '../util/random-hex.ts';
import type { Secret } from '../util/secrets/secret.ts';
import type { Script } from '../util/sh.ts';
import { type Logged, newLog } from './lease/apply-log.ts';
import { type ApplyRecord, type Author, leaseShell } from './lease/apply-record.ts';
import {
  type Part,
  type PayloadScriptOptions,
  payloadLine,
  payloadScript,
  posixPayloadLine,
} from './payload.ts';

/** The most bytes of output of one payload; more means that a script prints endlessly. */
export const MAX_OUTPUT = 64 * 1024 * 1024;
/** The same for a command of another program, which may print a whole file. A string can't be much longer. */
const MAX_RELAYED = 400 * 1024 * 1024;

/**
 * The result of a payload: `done`, `late` when its time limit ended it, `died` when something killed its shell.
 */
export interface PayloadResult {
  readonly frames: FrameReader;
  readonly ending: 'done' | 'late' | 'died';
}

export interface ShellOptions extends Pick<PayloadScriptOptions, 'stampsOf'> {
  readonly limitSeconds: number;
  readonly onLine: OnLine;
  readonly signal?: AbortSignal | undefined;
  /** For a payload that changes something: its description for other runs. */
  readonly record?: ApplyRecord | undefined;
  /** What sudo may ask for, if a script runs as another user. */
  readonly password?: Secret | undefined;
}

/** A payload that changes something. It can be found on the host after the connection was lost. */
export interface Sent extends Omit<Logged, 'boot'> {
  readonly frames: FrameReader;
  /** When it was sent, in the time of `performance.now()`. */
  readonly sent: number;
}

/** How a payload ended. @param limitSeconds its time limit. @param started when it was sent, in the time of `performance.now()` */
export function resultOf(frames: FrameReader, limitSeconds: number, started: number): PayloadResult {
  if (frames.exit === 0) return { frames, ending: 'done' };
  // GNU's `timeout` exits with 124. Otherwise the code is that of the signal, which another process may also have sent.
  const isSignalled = frames.exit === 137 || frames.exit === 143;
  const late = frames.exit === 124 || (isSignalled && performance.now() - started >= limitSeconds * 1000);
  return { frames, ending: late ? 'late' : 'died' };
}

/** The error after an interrupt by the user, for any reason of the signal. */
export function interrupted(signal: AbortSignal): PlayError {
  return new PlayError({ kind: 'aborted', what: 'interrupted', cause: signal.reason });
}

/**
 * One `/bin/sh` on a host, kept open on one channel. It reads payloads from stdin, so that a payload costs one round trip;
 * a new channel would cost three.
 */
export class HostShell {
  /** Resolves when payloads can be sent, and also when the shell has ended before; the next payload then reports why. */
  readonly opened: Promise<void>;
  readonly #connection: Connection;
  readonly #become: BecomeUser | undefined;
  readonly #isPosixOnly: boolean;
  readonly #stdin = new PassThrough();
  readonly #closed = new AbortController();
  #end: { readonly error?: PlayError } | undefined;
  #frames: FrameReader | undefined;
  #maxOutput = MAX_OUTPUT;
  #outside = '';
  /** Where the host keeps the shell's output, from its first change on. Since then the run has a lease. */
  log: string | undefined;
  #isNew = true;
  /** Whether the host is known to have what all payloads need. */
  #isSupported = false;
  #received = { stdout: 0, stderr: 0 };
  #trace: Sent | undefined;
  #over: Promise<void> | undefined;
  #wake: () => void = () => {};

  /**
   * @param become the play's user; undefined for the login user
   * @param author the run, as other runs see it on the host
   */
  constructor(connection: Connection, become?: BecomeUser, author?: Author, isPosixOnly = false) {
    this.#isPosixOnly = isPosixOnly;
    this.#connection = connection;
    this.#become = become;
    const push = (stream: 'stdout' | 'stderr') => (chunk: Buffer) => {
      // After a loss, the rest is read from the log.
      if (this.#end) return;
      this.#received[stream] += chunk.length;
      const frames = this.#frames;
      if (frames === undefined || frames.over) {
        this.#outside = (this.#outside + chunk.toString()).slice(-2000);
        return;
      }
      const { group } = frames;
      frames.push(stream, chunk);
      if (frames.over || frames.group !== group || frames.kept > this.#maxOutput) this.#wake();
    };
    this.opened = new Promise((opened) => {
      this.#over = runAs(connection, become, author ? leaseShell(author) : '/bin/sh', {
        stdin: [this.#stdin],
        onOpen: opened,
        onStdout: push('stdout'),
        onStderr: push('stderr'),
        signal: this.#closed.signal,
      })
        .then(
          () => {
            this.#end = {};
          },
          (error: unknown) => {
            this.#end = error instanceof PlayError ? { error } : {};
          },
        )
        .finally(() => {
          opened();
          this.#wake();
        });
    });
    this.#stdin.on('error', () => {});
  }

  /** False when the shell has ended and a new one is needed. */
  get alive(): boolean {
    return this.#end === undefined && !this.#closed.signal.aborted;
  }

  /** How many bytes its log has. */
  get logged(): number {
    return this.log === undefined ? 0 : this.#received.stdout + this.#received.stderr;
  }

  /** Resolves when the shell has ended, with the error if there was one. */
  async ended(): Promise<PlayError | undefined> {
    await this.#over;
    return this.#end?.error;
  }

  /** The last payload that changes something, if its end was not received. */
  get trace(): Sent | undefined {
    return this.#trace?.frames.over ? undefined : this.#trace;
  }

  /**
   * Runs one payload; payloads of one shell never overlap.
   * @throws PlayError `unreachable` when the connection is lost, `failed` when the shell can't run it,
   * `aborted` when interrupted, after the host's processes were ended.
   */
  async run(
    parts: readonly Part[],
    { limitSeconds, onLine, signal, record: change, password, stampsOf }: ShellOptions,
  ): Promise<PayloadResult> {
    const record = this.#isPosixOnly ? undefined : change;
    if (signal?.aborted) throw interrupted(signal);
    const mark = randomHex(9);
    const applies = parts.filter(({ apply }) => apply).map(({ id }) => id);
    const listeners = new Map(parts.map(({ id, onBegin }) => [id, onBegin]));
    const repetition = parts[0]?.repetition;
    const frames: FrameReader = new FrameReader(mark, onLine, applies, (id) => {
      listeners.get(id)?.(frames);
      repetition?.onBegin(id, frames, () => frames.over || this.#stdin.write('\n'));
    });
    this.#frames = frames;
    this.#maxOutput = parts[0]?.id === 'relay' ? MAX_RELAYED : MAX_OUTPUT;
    const interrupt = () => this.#wake();
    signal?.addEventListener('abort', interrupt, { once: true });
    try {
      const started = performance.now();
      // Only changes must survive a lost connection.
      const isFirst = record !== undefined && this.log === undefined;
      if (isFirst) {
        this.log = newLog();
        this.#received = { stdout: 0, stderr: 0 };
      }
      const log = record && this.log;
      const received = this.#received;
      this.#trace = log === undefined ? undefined : { log, mark, frames, received, sent: started };
      const isNew = this.#isNew;
      this.#isNew = false;
      // An ad hoc command runs anyway: it may install what is missing.
      const needs = parts[0]?.id === 'exec' ? undefined : this.#isSupported ? 'own' : 'all';
      const users = [...new Set(parts.flatMap(({ as }) => as ?? []))];
      const payload = () =>
        payloadScript(mark, parts, { record, isFirst, isNew, needs, password, log, stampsOf });
      const line = this.#isPosixOnly
        ? posixPayloadLine(mark, parts, password)
        : payloadLine(mark, payload(), { limitSeconds, record, log, isFirst, needs, users, password });
      this.#stdin.write((repetition ? Repetition.withStdin(line) : line).reveal());
      // The `timeout` on the host ends first; this deadline is for a host that doesn't answer any more.
      const deadline = started + (limitSeconds + (this.#isPosixOnly ? 0 : 30)) * 1000;
      while (!frames.over) {
        if (signal?.aborted) {
          await this.#interrupt(frames);
          throw interrupted(signal);
        }
        if (this.#end) throw this.#end.error ?? shellEnded(frames.outside || this.#outside);
        if (performance.now() > deadline || frames.kept > this.#maxOutput) {
          await this.#interrupt(frames);
          if (this.#isPosixOnly && frames.kept <= this.#maxOutput) return { frames, ending: 'late' };
          if (frames.kept <= this.#maxOutput) throw failedError('the host stopped answering');
          const what = `the host printed more than ${this.#maxOutput / 1024 / 1024} MiB`;
          throw failedError(what, { cause: new Cause('too-much-output') });
        }
        await this.#nextEvent(deadline - performance.now());
      }
      this.#isSupported ||= needs !== undefined && parts.some(({ id }) => frames.reply(id));
      return resultOf(frames, limitSeconds, started);
    } finally {
      signal?.removeEventListener('abort', interrupt);
    }
  }

  /** Runs a last script and lets the shell end by itself, so that the run has no lease any more. */
  async end(last: Script, seconds: number): Promise<void> {
    this.#stdin.end(`${last.reveal()}\n`);
    await Promise.race([this.#over, sleep(seconds * 1000, undefined, { ref: false })]);
    this.close();
  }

  /** Ends the shell and everything that runs in it. */
  close(): void {
    this.#stdin.end();
    this.#closed.abort(new PlayError({ kind: 'aborted', what: 'the shell was closed' }));
  }

  /** Waits for the begin or end of the payload, too much output, the end of the shell or an interrupt, at most `ms` milliseconds. */
  #nextEvent(ms: number): Promise<void> {
    return new Promise((resolve) => {
      const timer = setTimeout(resolve, Math.max(10, ms));
      this.#wake = () => {
        clearTimeout(timer);
        resolve();
      };
    });
  }

  async #interrupt(frames: FrameReader): Promise<void> {
    const wait = async (done: () => boolean, seconds: number) => {
      const until = Date.now() + seconds * 1000;
      while (!done() && this.alive && Date.now() < until) await this.#nextEvent(until - Date.now());
    };
    // Wait for a payload that was just sent: it would otherwise run without supervision.
    await wait(() => frames.group !== undefined || frames.over, GRACE_SECONDS);
    if (frames.group !== undefined && this.alive) {
      await endGroup(this.#connection, this.#become, frames.group);
      await wait(() => frames.over, GRACE_SECONDS);
    }
    this.close();
  }
}
