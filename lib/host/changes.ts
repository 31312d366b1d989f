import { setTimeout as sleep } from 'node:timers/promises';
import { isLoss } from '../connection/renewable.ts';
import type { Reply } from '../model/fact.ts';
import type { PlayError } from '../util/errors.ts';
import { isLog } from './apply-log.ts';
import { type ApplyRecord, readUnderway, type Underway } from './apply-record.ts';
import { type Part, REFUSED } from './batch.ts';
import type { BatchOptions, HostBatches } from './batches.ts';
import { describeUnderway, type Patience, stillUnderway, waitScript } from './busy.ts';
import type { BatchResult } from './shell.ts';

/** How long one script waits on the host for other runs, in seconds. It is repeated until they have ended. */
const WAIT_SECONDS = 30;
/** How long the shell of a run that has just ended may still be there, in seconds. */
const CLOSING_SECONDS = 2;
/** The time between two looks at a host that restarts, in milliseconds. */
const RESTART_MS = 1000;
/** Time limit for a look at such a host, in seconds. */
const LOOK_SECONDS = 30;

/** The replies of a dead run's applies that this run has followed, by their change. Valid until it changes the host itself. */
export type Followed = Map<string, Reply>;

export interface ChangesOptions {
  readonly host: string;
  /** What to do when another run is changing the host. */
  readonly patience: Patience;
  /** Called with a text for the user when a change waits for another run. */
  readonly onWait: (text: string) => void;
  readonly followed: Followed;
}

export type ChangeOptions = BatchOptions & { readonly record: ApplyRecord };

/**
 * Nothing was changed, because another run was changing the host until now. The state may have changed: look again. With a
 * reply, that run has made this very change.
 */
export class Waited extends Error {
  readonly reply: Reply | undefined;

  constructor(reply?: Reply) {
    super('another run was changing the host');
    this.reply = reply;
  }
}

/** The batches of a host that change something. Only one run at a time may send them. */
export class HostChanges {
  readonly #batches: HostBatches;
  readonly #options: ChangesOptions;

  constructor(batches: HostBatches, options: ChangesOptions) {
    this.#batches = batches;
    this.#options = options;
  }

  /** See {@link HostBatches.failed}. */
  failed(what: string, why: string): PlayError {
    return this.#batches.failed(what, why);
  }

  /** @throws PlayError `failed` when another run is changing the host, {@link Waited} when it has ended meanwhile */
  async make(parts: readonly Part[], limitSeconds: number, options: ChangeOptions): Promise<BatchResult> {
    const { followed } = this.#options;
    const made = followed.get(options.record.change);
    if (followed.delete(options.record.change)) throw new Waited(made);
    followed.clear();
    const result = await this.#batches.run(parts, limitSeconds, options);
    const refused = result.frames.reply(REFUSED);
    if (refused === undefined) return result;
    // Its lease would block the other run.
    await this.#batches.release();
    const found = readUnderway(refused.stdout);
    const reply = await this.#join(found, options);
    if (reply !== undefined || (await this.outlast(found, options))) throw new Waited(reply);
    throw stillUnderway(this.#options.host, found);
  }

  /** Runs a batch that restarts the host, and waits until the host accepts commands again. @returns the reply of a failure */
  async restart(
    parts: readonly Part[],
    seconds: number,
    options: ChangeOptions,
  ): Promise<BatchResult | undefined> {
    const until = performance.now() + seconds * 1000;
    const { boot } = this.#batches;
    try {
      const result = await this.make(parts, seconds, { ...options, restartSeconds: seconds });
      // A script that a signal has ended was stopped by the shutdown.
      if (parts.some(({ id }) => isFailure(result.frames.reply(id)?.code))) return result;
    } catch (thrown) {
      if (!isLoss(thrown)) throw thrown;
    }
    while (this.#batches.boot === boot) {
      const left = Math.ceil((until - performance.now()) / 1000);
      if (left <= 0)
        throw this.failed(`the host did not restart within ${seconds} s`, 'it has not shut down');
      await sleep(RESTART_MS);
      await this.#batches.run([], LOOK_SECONDS, { restartSeconds: left });
    }
    return undefined;
  }

  /**
   * Waits until other runs have ended, if that is what the user wants. The end of an idle run is awaited for a moment in any
   * case: its connection may just be closing.
   * @returns false if the user must decide
   */
  async outlast(found: readonly Underway[], { signal }: BatchOptions = {}): Promise<boolean> {
    const { patience, onWait } = this.#options;
    const waits = patience !== 'refuse';
    if (!waits && found.some(({ task }) => task !== undefined)) return false;
    if (waits) onWait(`waiting for the end of ${found.map(describeUnderway).join(' and ')}`);
    const seconds = waits ? WAIT_SECONDS : CLOSING_SECONDS;
    for (;;) {
      const part = { id: 'wait', script: waitScript(found, seconds) };
      const { frames } = await this.#batches.run([part], 2 * seconds, { signal });
      if (frames.reply(part.id)?.code === 0) return true;
      if (!waits) return false;
    }
  }

  /** Reads the output of another run's apply up to its end. If that run is dead, an equal change of this one gets its reply. */
  async follow(other: Underway, options: BatchOptions): Promise<void> {
    const { change, isAbandoned } = other;
    const reply = await this.#replyOf(other, options);
    if (isAbandoned && change !== undefined && reply !== undefined) this.#options.followed.set(change, reply);
  }

  /** With `--follow`, shows the output of another run's apply. @returns its reply, if it makes the same change */
  async #join(found: readonly Underway[], options: ChangeOptions): Promise<Reply | undefined> {
    if (this.#options.patience !== 'follow') return undefined;
    for (const each of found) {
      const reply = await this.#replyOf(each, options);
      if (each.change === options.record.change && reply !== undefined) return reply;
    }
    return undefined;
  }

  async #replyOf(other: Underway, options: BatchOptions): Promise<Reply | undefined> {
    const { log, mark } = other;
    if (log === undefined || mark === undefined || !isLog(log)) return undefined;
    this.#options.onWait(`following ${describeUnderway(other)}`);
    return (await this.#batches.join({ log, mark }, options))?.frames.reply('apply');
  }
}

/** Whether a script has failed by itself: a signal gives it a code above 128. */
function isFailure(code = 0): boolean {
  return code > 0 && code <= 128;
}
