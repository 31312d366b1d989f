import { isLoss } from '../connection/renewable.ts';
import { attempts } from '../util/attempts.ts';
import type { PlayError } from '../util/errors.ts';
import { lines, sh } from '../util/sh.ts';
import type { Reply } from '../util/shell/reply.ts';
import { readCaveats } from './caveats.ts';
import { isLog } from './lease/apply-log.ts';
import {
  type ApplyRecord,
  type Author,
  type EntryTerms,
  readUnderway,
  type Underway,
} from './lease/apply-record.ts';
import { describeUnderway, isDead, type Patience, summarizeUnderway, waitScript } from './lease/busy.ts';
import { CAVEATS, IDENTITY, REFUSED } from './lease/guard.ts';
import type { Holdings } from './lease/holdings.ts';
import { withReceipt } from './lease/receipt.ts';
import { refuseLeaseOf } from './lease/stamps.ts';
import type { Part } from './payload.ts';
import type { HostPayloads, PayloadOptions } from './payloads.ts';
import type { PayloadResult } from './shell.ts';

/** How long one script waits on the host for other runs, in seconds. It is repeated until they have ended. */
const WAIT_SECONDS = 30;
/** How long the shell of a run that has just ended may still be there, in seconds. */
const CLOSING_SECONDS = 2;
/** How long the lease of a run without a connection is awaited in any case, in seconds. */
const LOST_SECONDS = 45;
/** The time between two probes of a host that restarts. */
const RESTART_SECONDS = 1;
/** Time limit for a probe of such a host, in seconds. */
const PROBE_SECONDS = 30;

/** The apply of another run, read up to its end. */
interface Followed extends Pick<Underway, 'run' | 'task'> {
  readonly change: string;
  readonly reply: Reply;
}

/** What all sessions of a host have in common. */
export interface Shared {
  /** The applies of dead runs that this run has followed. Valid until it changes the host itself. */
  readonly followed: Set<Followed>;
  /** The warnings about the host that were given. */
  readonly caveats: Set<string>;
  /** Whether the run has the result of another run's change. */
  hasFollowed?: boolean;
  /** The host's stamps before the run's first probe. */
  stamps?: readonly string[] | undefined;
}

export function newShared(): Shared {
  return { followed: new Set(), caveats: new Set() };
}

/** A change that needs its host. */
export interface Applicant
  extends Pick<WaitOptions, 'signal' | 'waitsUntil'>,
    Pick<ChangeOptions, 'isRelayed'> {
  /** Sends the change. @returns what other runs have on the host, if it is refused */
  send(terms: EntryTerms): Promise<PayloadResult | Underway[]>;
  /** With `--follow`, shows the output of their applies. @throws Waited with the reply, if one makes the same change */
  join(found: readonly Underway[]): Promise<void>;
  /** Waits for them in the change's own shell. @throws Waited, or the refusal */
  outlast(found: readonly Underway[]): Promise<never>;
}

export interface ChangesOptions {
  /** Sends a change when the run may make it. Without this, the session deals with other runs by itself. */
  readonly admit?: ((applicant: Applicant) => Promise<PayloadResult>) | undefined;
  readonly host: string;
  readonly author: Author;
  /** What to do when another run is changing the host. A session refuses by default. */
  readonly patience: Patience;
  /** Called with a text for the user when a change waits for another run, or the host weakens a guarantee. */
  readonly onWait?: ((text: string) => void) | undefined;
  readonly shared: Shared;
  readonly holdings: Holdings;
  /** Awaited before each change, when the run has the lease. So who ends that lease knows that no change follows. */
  readonly beforeChange?: (() => Promise<void>) | undefined;
}

export interface WaitOptions extends PayloadOptions {
  /** After so many seconds of waiting, the caller looks again. */
  readonly roundSeconds?: number | undefined;
  /** Until when to wait for other runs without `--wait`, as a value of `performance.now()`. */
  readonly waitsUntil?: number | undefined;
}

export interface ChangeOptions extends WaitOptions {
  readonly record: ApplyRecord;
  /** Whether it is a command of another program. */
  readonly isRelayed?: boolean;
  /** The identity that this change would have in another run. The play's user is the same: only that user's logs are read. */
  identify(run: string): string;
}

/**
 * Nothing was changed, because another run was changing the host until now. The state may have changed: probe again. With a
 * reply, that run has made this very change.
 */
export class Waited extends Error {
  readonly reply: Reply | undefined;

  constructor(reply?: Reply) {
    super('another run was changing the host');
    this.reply = reply;
  }
}

/** The payloads of a host that change something. Only one run at a time may send them. */
export class HostChanges {
  readonly #payloads: HostPayloads;
  readonly #options: ChangesOptions;
  /** The changes that wait for their admission. */
  readonly #unsent = new Set<Promise<void>>();

  constructor(payloads: HostPayloads, options: ChangesOptions) {
    this.#payloads = payloads;
    this.#options = options;
  }

  /** Like {@link HostPayloads.exclusively}, but also after the changes that still wait for their admission. */
  afterEarlier<T>(work: () => Promise<T>): Promise<T> {
    const queued = () => this.#payloads.exclusively(work);
    return this.#unsent.size === 0 ? queued() : Promise.all(this.#unsent).then(queued);
  }

  /** See {@link HostPayloads.failed}. */
  failed(what: string, why: string): PlayError {
    return this.#payloads.failed(what, why);
  }

  /** @throws PlayError `failed` when another run is changing the host, {@link Waited} when it has ended meanwhile */
  async make(parts: readonly Part[], limitSeconds: number, options: ChangeOptions): Promise<PayloadResult> {
    const { beforeChange } = this.#options;
    if (beforeChange && !this.#payloads.lease.isHeld)
      await this.#make([], PROBE_SECONDS, { ...options, restartSeconds: undefined });
    if (beforeChange) await beforeChange();
    return this.#make(parts, limitSeconds, options);
  }

  async #make(parts: readonly Part[], limitSeconds: number, options: ChangeOptions): Promise<PayloadResult> {
    const { host, shared, admit, holdings } = this.#options;
    const made = [...shared.followed].find((each) => isSame(each, options));
    if (made && shared.followed.delete(made)) throw new Waited(made.reply);
    shared.followed.clear();
    const { signal, waitsUntil, isRelayed = false } = options;
    const unsent = Promise.withResolvers<void>();
    const onSent = () => this.#unsent.delete(unsent.promise) && unsent.resolve();
    const send = (terms: EntryTerms) => {
      onSent();
      return this.#send(parts, limitSeconds, { ...options, record: { ...options.record, terms } });
    };
    const join = (found: readonly Underway[]) => this.#join(found, options);
    const outlast = async (found: readonly Underway[]): Promise<never> => {
      if (await this.outlast(found, options)) throw new Waited();
      throw holdings.refusal(host, found);
    };
    this.#unsent.add(unsent.promise);
    if (admit) return admit({ signal, waitsUntil, isRelayed, send, join, outlast }).finally(onSent);
    const sent = await send({});
    if (!Array.isArray(sent)) return sent;
    await join(sent);
    return outlast(sent);
  }

  async #send(...given: Parameters<HostPayloads['run']>): ReturnType<Applicant['send']> {
    const { host, shared, onWait, holdings } = this.#options;
    const result = await this.#payloads.run(...given);
    const refused = result.frames.reply(REFUSED);
    if (refused !== undefined) {
      // Its lease would block the other run.
      await this.#payloads.lease.release();
      holdings.requireAll();
      return [...readUnderway(refused.stdout)];
    }
    holdings.noteChange(host);
    for (const text of readCaveats(result.frames.reply(CAVEATS)?.stdout ?? '')) {
      if (!shared.caveats.has(text)) onWait?.(text);
      shared.caveats.add(text);
    }
    return result;
  }

  /** Runs a payload that restarts the host, and waits until the host accepts commands again. @returns the reply of a failure */
  async restart(
    parts: readonly Part[],
    seconds: number,
    options: ChangeOptions,
  ): Promise<PayloadResult | undefined> {
    const until = performance.now() + seconds * 1000;
    const { boot } = this.#payloads;
    try {
      const reserving = [this.#payloads.lease.reserve(seconds), ...parts];
      const result = await this.make(reserving, seconds, { ...options, restartSeconds: seconds });
      // A script that a signal has ended was stopped by the shutdown. The probes of other tasks may have any exit code.
      if (parts.some(({ id, apply }) => apply && isFailure(result.frames.reply(id)?.code))) return result;
    } catch (thrown) {
      if (!isLoss(thrown)) throw thrown;
    }
    if (this.#payloads.boot !== boot) return undefined;
    const within = (until - performance.now()) / 1000;
    for await (const _ of attempts({ within, pause: RESTART_SECONDS, pausesFirst: true })) {
      const left = Math.max(1, Math.ceil((until - performance.now()) / 1000));
      await this.#payloads.run([], PROBE_SECONDS, { restartSeconds: left });
      if (this.#payloads.boot !== boot) return undefined;
    }
    throw this.failed(`the host did not restart within ${seconds} s`, 'it has not shut down');
  }

  /**
   * Waits until other runs have ended, if that is what the user wants. Their end is awaited for a moment in any case: they may
   * be closing, or giving up. So is the end of a lease whose run may still connect again.
   * @returns false if the user must decide
   */
  async outlast(
    found: readonly Underway[],
    { signal, waitsUntil = 0, roundSeconds }: WaitOptions = {},
  ): Promise<boolean> {
    const { patience, onWait, author } = this.#options;
    if (found.length === 0) return true;
    const secondsLeft = () =>
      patience === 'refuse' ? Math.ceil((waitsUntil - performance.now()) / 1000) : Infinity;
    const waits = secondsLeft() > 0;
    const limit = waits && patience === 'refuse' ? ` up to ${secondsLeft()} s` : '';
    if (!waits && found.some(({ isAbandoned, task }) => isAbandoned && task !== undefined)) return false;
    const isLost = found.every(({ isAbandoned }) => isAbandoned);
    if (waits || (isLost && !found.every(isDead)))
      onWait?.(`waiting${limit} for the end of ${summarizeUnderway(found)}`);
    const seconds = waits
      ? Math.min(roundSeconds ?? WAIT_SECONDS, Math.max(1, secondsLeft()))
      : isLost
        ? LOST_SECONDS
        : CLOSING_SECONDS;
    // A change with the lease is not giving up.
    const changing = found.flatMap(({ run, task }) => (task === undefined ? [] : run));
    for (;;) {
      const part = {
        id: 'wait',
        script: lines(!waits && refuseLeaseOf(changing, author), waitScript(found, seconds)),
      };
      const { frames } = await this.#payloads.run([part], 2 * seconds, { signal });
      if (frames.reply(part.id)?.code === 0) return true;
      if (secondsLeft() <= 0) return false;
      if (roundSeconds !== undefined) return true;
    }
  }

  /** Reads the output of another run's apply up to its end. If that run is dead, an equal change of this one gets its reply. */
  async follow(other: Underway, options: PayloadOptions): Promise<void> {
    const followed = await this.#read(other, options);
    if (!other.isAbandoned || !followed) return;
    this.#options.shared.followed.add(followed);
    this.#options.shared.hasFollowed = true;
  }

  /** Reads the result of a change that an earlier process of this run has sent. @returns undefined if the host does not have it */
  async collect(receipt: string, options: PayloadOptions): Promise<Reply | undefined> {
    const part = { id: 'receipt', script: withReceipt(receipt, sh`echo "$log $mark"`) };
    const found = (await this.#payloads.run([part], PROBE_SECONDS)).frames.reply(part.id)?.stdout ?? '';
    // If several logs have the receipt, the last try is unknown.
    const [, log = '', mark = ''] = /^(\S+) (\w+)$/.exec(found) ?? [];
    return isLog(log)
      ? (await this.#payloads.join({ log, mark }, options))?.frames.reply('apply')
      : undefined;
  }

  async #join(found: readonly Underway[], options: ChangeOptions): Promise<void> {
    if (this.#options.patience !== 'follow') return;
    let reply: Reply | undefined;
    // Its output must not pass for that of this run's own payload.
    const onLine: ChangeOptions['onLine'] = (id, ...line) => options.onLine?.(`${id}.other`, ...line);
    for (const each of found) {
      const followed = await this.#read(each, { ...options, onLine });
      if (followed && isSame(followed, options)) reply = followed.reply;
    }
    if (reply === undefined) return;
    this.#options.shared.hasFollowed = true;
    throw new Waited(reply);
  }

  async #read(
    other: Underway,
    options: PayloadOptions & Partial<Pick<ChangeOptions, 'identify'>>,
  ): Promise<Followed | undefined> {
    const { log = '', mark = '', run, task } = other;
    const { onWait } = this.#options;
    if (!isLog(log) || !/^\w+$/.test(mark)) return undefined;
    onWait?.(`following ${describeUnderway(other)}`);
    let isSameChange = false;
    let isFirstHidden = true;
    const onLine: PayloadOptions['onLine'] = (id, stream, line) => {
      // This run would get the output of an identical change from its own script, too.
      if (id === IDENTITY) isSameChange ||= line === options.identify?.(run);
      if (other.isPublic || (isSameChange && id === 'apply')) options.onLine?.(id, stream, line);
      else if (isFirstHidden && id.startsWith('apply')) {
        isFirstHidden = false;
        onWait?.(`the output of "${task}" is not shown, because it may contain that run's secrets`);
      }
    };
    const { frames } = (await this.#payloads.join({ log, mark }, { ...options, onLine })) ?? {};
    const reply = frames?.reply('apply');
    const change = frames?.reply(IDENTITY)?.stdout;
    if (change !== undefined) return reply && { run, task, change, reply };
    if (frames === undefined || reply !== undefined)
      onWait?.(
        `can't take the result of "${task}": its log is of another user or release, or is gone; an equal task runs again if it is still needed`,
      );
    return undefined;
  }
}

function isSame({ run, task, change }: Followed, { record, identify }: ChangeOptions): boolean {
  return task === record.task.replaceAll(/\p{Cc}+/gu, ' ') && change === identify(run);
}

/** Whether a script has failed by itself: a signal gives it a code above 128. */
function isFailure(code = 0): boolean {
  return code > 0 && code <= 128;
}
