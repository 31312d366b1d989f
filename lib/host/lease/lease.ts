import { setTimeout as sleep } from 'node:timers/promises';
import { runScript } from '../../connection/become/become.ts';
import type { BecomeUser } from '../../connection/become/become-user.ts';
import type { Connection } from '../../connection/connection.ts';
import { isLoss } from '../../connection/renewable.ts';
import type { FrameReader } from '../../connection/shell/frame.ts';
import type { PlayError } from '../../util/errors.ts';
import { lines, sh } from '../../util/sh.ts';
import type { Part } from '../payload.ts';
import { HostShell, type PayloadResult, type ShellOptions } from '../shell.ts';
import { emptyLogs, endConnection, removeLogs } from './apply-log.ts';
import { type ApplyRecord, type Author, makeRecord } from './apply-record.ts';
import { REFUSED, SINCE, TAKEN } from './guard.ts';
import type { Holdings } from './holdings.ts';
import { removeReservations, reserve } from './reservation.ts';

/** How long a shell may take to end by itself, in seconds. */
const END_SECONDS = 2;
/** Time limit for taking the lease again, in seconds. */
const RETAKE_SECONDS = 60;
/** How long an idle host stays disconnected. If it restarts as planned, its task connects first, and gives it more time. */
const IDLE_SECONDS = 2;
/** What a lease gets in addition to the time for connecting again, in seconds. */
const SPARE_SECONDS = 5;
/** After so many bytes in a log, the next change gets a new shell, so that its own output has room. */
const FULL_LOG = 8 * 1024 * 1024;

export interface LeaseOptions {
  readonly host: string;
  /** Shared by all sessions of a run. */
  readonly holdings: Holdings;
  readonly connection: Connection;
  /** The user to become; undefined for the login user. */
  readonly become: BecomeUser | undefined;
  /** Who is named to other runs that find an apply of this one. */
  readonly author: Author;
  /** For how long the run tries to connect again. The host keeps its lease meanwhile. */
  readonly reconnectSeconds?: number;
  /** Whether the run reads the logs of runs that refuse it. */
  readonly follows: boolean;
  /** True for a controller without Linux. */
  readonly isPosixOnly?: boolean;
}

/** The successive shells of a session. From its first change on, each one hands the run's lease to the next. */
export class Lease {
  readonly #options: LeaseOptions;
  readonly #onIdleLoss: (lost: PlayError) => Promise<unknown>;
  #shell: HostShell | undefined;
  /** The log of the last shell that got the lease. */
  #held: string | undefined;
  /** A shell with a full log or an expired login. It keeps the lease until the next one has it. */
  #previous: HostShell | undefined;
  #expired: HostShell | undefined;
  /** The logs that are still on the host, and those of them with a payload that was given up. */
  readonly #logs = new Set<string>();
  readonly #givenUp = new Set<string>();
  /** The logs of shells whose connection was lost, which the host may not know yet. */
  readonly #lost = new Set<string>();
  #hasReserved = false;

  /** @param onIdleLoss called if the connection is lost and no payload notices it; it must connect again and send one */
  constructor(options: LeaseOptions, onIdleLoss: (lost: PlayError) => Promise<unknown>) {
    this.#options = options;
    this.#onIdleLoss = onIdleLoss;
  }

  get isHeld(): boolean {
    return this.#held !== undefined;
  }

  /** The shell for the next payload. */
  shell(isForChange = false): HostShell {
    const { connection, become, author, isPosixOnly } = this.#options;
    const last = this.#shell;
    if (last?.alive && last !== this.#expired && !(isForChange && last.logged > FULL_LOG)) return last;
    if (last?.alive && last.log !== undefined) this.#previous = last;
    else if (last?.alive) last.close();
    this.drop();
    this.#shell = new HostShell(connection, become, author, isPosixOnly);
    // The next payload reports a host that stays away.
    this.#watch(this.#shell).catch(() => {});
    return this.#shell;
  }

  /** Makes the next payload open a new shell, which takes over the lease. */
  expire(): void {
    this.#expired = this.#shell;
  }

  /** Runs a payload. A change takes the lease, if its shell does not have it. */
  async run(shell: HostShell, ...[parts, options]: Parameters<HostShell['run']>): Promise<PayloadResult> {
    if (options.record === undefined) return shell.run(parts, options);
    try {
      const result = await shell.run(parts, { ...options, record: this.#withTerms(options.record) });
      this.settle(shell.log, result.frames);
      return result;
    } finally {
      const frames = shell.trace?.frames;
      if (frames && (frames.running !== undefined || frames.reply(SINCE))) this.settle(shell.log, frames);
      if (this.#held !== this.#previous?.log) await this.#endPrevious();
    }
  }

  /**
   * Gives a new shell the lease of the last one. If another run was faster, the holdings learn of it.
   * @returns the host's boot, which a shell reports only in its first payload
   */
  async retake(signal: ShellOptions['signal']): Promise<string | undefined> {
    const shell = this.shell();
    if (!this.isHeld || shell.log !== undefined) return undefined;
    const record = makeRecord(this.#options.author, 'keep the lease', '');
    const options = { limitSeconds: RETAKE_SECONDS, onLine: () => {}, signal, record };
    const { frames } = await this.run(shell, [], options);
    if (!this.isHeld) await this.release();
    return frames.boot;
  }

  /** The first part of a change that restarts the host within some seconds. */
  reserve(seconds: number): Part {
    this.#hasReserved = true;
    this.#options.holdings.expectReboot(this.#options.host);
    return { id: 'reserve', script: reserve(this.#options.author, seconds), aside: 'now' };
  }

  /** Notes whether a change has got the lease. */
  settle(log: string | undefined, frames: FrameReader): void {
    this.#held = frames.reply(REFUSED) === undefined ? log : undefined;
    const { host, holdings } = this.#options;
    const [since, taken] = [frames.reply(SINCE), frames.reply(TAKEN)];
    if (since) holdings.take(host, since.stdout);
    if (taken) holdings.lose(host, taken.stdout);
  }

  /** Forgets the current shell, because its caller deals with its end. */
  drop(): void {
    if (this.#shell?.log !== undefined) this.#logs.add(this.#shell.log);
    this.#shell = undefined;
  }

  /** For a log with a payload that has not begun, and must not if it arrives later. */
  giveUp(log: string): void {
    this.#logs.delete(log);
    this.#givenUp.add(log);
  }

  /** After connecting again: see {@link endConnection}. */
  async endLost(): Promise<void> {
    const { connection, become } = this.#options;
    for (const log of this.#lost) {
      const error = await runScript(connection, become, endConnection(log)).catch(
        (thrown: unknown) => thrown,
      );
      if (!isLoss(error)) this.#lost.delete(log);
    }
  }

  /** Ends the shell, and with it the lease. */
  async release(): Promise<void> {
    const shell = this.#shell;
    this.#held = undefined;
    this.drop();
    await this.#endPrevious();
    await this.#end(shell);
  }

  /** Also removes the logs and the reservation from the host. */
  async close(): Promise<void> {
    const { connection, become, author } = this.#options;
    await this.release();
    await this.endLost();
    if (this.#logs.size + this.#givenUp.size === 0 && !this.#hasReserved) return;
    const script = lines(
      this.#hasReserved && removeReservations(author.run),
      removeLogs([...this.#logs]),
      emptyLogs([...this.#givenUp]),
    );
    await runScript(connection, become, script).catch(() => {});
  }

  #withTerms(record: ApplyRecord): ApplyRecord {
    const { reconnectSeconds = 0, follows, host, holdings } = this.#options;
    const graceSeconds = reconnectSeconds > 0 ? reconnectSeconds + SPARE_SECONDS : 0;
    return { ...record, terms: { ...record.terms, graceSeconds, follows, since: holdings.since(host) } };
  }

  async #endPrevious(): Promise<void> {
    const previous = this.#previous;
    this.#previous = undefined;
    await this.#end(previous);
  }

  async #end(shell: HostShell | undefined): Promise<void> {
    if (!shell?.alive) return;
    // Closing would also end the background processes of tasks, which have no session of their own there.
    if (this.#options.isPosixOnly) return shell.end(sh`:`, END_SECONDS);
    if (shell.log === undefined) return shell.close();
    this.#logs.delete(shell.log);
    await shell.end(removeLogs([shell.log]), END_SECONDS);
  }

  async #watch(shell: HostShell): Promise<void> {
    const lost = await shell.ended();
    if (!isLoss(lost) || shell.log === undefined) return;
    this.#lost.add(shell.log);
    await sleep(IDLE_SECONDS * 1000, undefined, { ref: false });
    if (this.#shell === shell && this.isHeld) await this.#onIdleLoss(lost);
  }
}
