import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import type { HostSession, Shell } from '../../host/session.ts';
import type { Confirmation } from '../../model/flow/confirmation.ts';
import { notified } from '../../model/handler.ts';
import { mergeOrders } from '../../model/handler-order.ts';
import type { Sent } from '../../run/converge/outcome.ts';
import { isRefusal, logIn, userOf, withLogin } from '../../run/schedule/hosts/login.ts';
import type { LoginTarget, Running } from '../../run/schedule/running.ts';
import { asPlayError, PlayError } from '../../util/errors.ts';
import type { Script } from '../../util/sh.ts';
import { type Footprint, keyOf } from '../record/footprint.ts';
import { entryOf } from '../record/recording.ts';
import { askOthers, beforeChange, decide, forget, type Timer } from './timer.ts';

/** The most seconds of one login, and of the host's work after a verdict. */
const [LOGIN_SECONDS, VERDICT_SECONDS] = [20, 600];
/** For how many seconds after the deadline the run tries to learn the verdict. A host may be booting. */
const LATE_SECONDS = 90;
const MAX_REFUSALS = 2;

export interface TransactionOptions {
  readonly target: LoginTarget;
  readonly shell: Shell;
  readonly store: string | undefined;
  readonly running: Running;
}

/** The changes of one `confirmed` on one host, from the first one to the verdict. */
export class Transaction {
  readonly #timer: Timer;
  readonly #options: TransactionOptions;
  /** The login that must work afterwards. */
  readonly #next: LoginTarget;
  /** When the first change was sent, plus `within`. The host's timer starts a little later. */
  #deadline: number | undefined;
  /** For each change so far, the scripts that a revert runs, with their keys. */
  readonly #lists: (readonly [key: string, script: Script])[][] = [];

  constructor({ within, login }: Confirmation, options: TransactionOptions) {
    this.#timer = { id: randomBytes(6).toString('hex'), within, store: options.store };
    this.#options = options;
    this.#next = withLogin(options.target, login, options.running);
  }

  get isBegun(): boolean {
    return this.#deadline !== undefined;
  }

  /** The script that must succeed before these changes. */
  before(sent: readonly Sent[], things: readonly Footprint[]): Script {
    const { target, running } = this.#options;
    const loginOf = ({ host }: LoginTarget) => running.connections.route(host).user;
    // If the changes move the host, the run follows it.
    if (this.#next !== target && loginOf(this.#next) === loginOf(target)) running.pool.alsoVia(this.#next.host);
    this.#deadline ??= performance.now() + this.#timer.within * 1000;
    const lists = sent.map(({ task }) => notified(task).map((each) => each.afterUndo ?? each.script));
    lists.push(things.flatMap(({ repeat }) => repeat?.script ?? []));
    for (const list of lists) this.#lists.push(list.map((script) => [keyOf(script.reveal()), script]));
    const { names } = mergeOrders(this.#lists.map((list) => list.map(([key]) => key)));
    const handlers = new Map(this.#lists.flat().sort(([a], [b]) => names.indexOf(a) - names.indexOf(b)));
    return beforeChange(this.#timer, entryOf(things), handlers);
  }

  /**
   * Confirms the changes with a new login, or has them reverted.
   * @param isComplete whether all tasks and their handlers have succeeded
   * @throws PlayError `failed` unless the host keeps them, `unreachable` if its verdict is not known
   */
  async decide(isComplete: boolean): Promise<void> {
    const { shell, running, target } = this.#options;
    if (!this.isBegun) {
      const [answer] = await shell.ask([{ script: askOthers(this.#timer) }]);
      if (typeof answer !== 'object' || answer.code !== 1) return;
      throw new PlayError({ kind: 'failed', what: answer.stderr });
    }
    const login = isComplete ? await this.#logIn() : undefined;
    const isIn = login !== undefined && !(login instanceof PlayError);
    const isOwner = isIn && userOf(this.#next, running) === userOf(target, running);
    const [verdict, ...rest] = await this.#verdict(isOwner ? login : shell, isIn ? 'confirmed' : 'reverted');
    shell.outdate();
    if (rest.includes('unguarded'))
      running.emit({
        type: 'warning',
        host: target.host.name,
        text: 'confirmed needs root and systemd to revert after a reboot; here only a process has guarded the changes',
      });
    if (verdict === 'confirmed' || (verdict === 'none' && !isComplete)) return;
    if (verdict === 'none')
      throw new PlayError({
        kind: 'failed',
        what: 'the host has lost the records of the changes, so it will not revert them',
      });
    throw this.#reverted(login, rest);
  }

  /** After the run has lost the host: waits for its verdict. @returns what the user must know */
  async afterLoss(): Promise<string> {
    const error = await this.decide(false).catch((thrown: unknown) => asPlayError(thrown, 'failed'));
    return error instanceof PlayError ? error.what : 'no change of confirmed had begun';
  }

  async #logIn(): Promise<HostSession | PlayError> {
    const { running } = this.#options;
    for (let [pause, refusals] = [1, 0]; ; pause = Math.min(2 * pause, 8)) {
      const seconds = Math.min(LOGIN_SECONDS, Math.max(2, this.#left()));
      const login = await logIn(this.#next, seconds, running);
      if (!(login instanceof PlayError)) return login;
      if (isRefusal(login)) refusals += 1;
      if (refusals === MAX_REFUSALS || this.#left() <= pause) return login;
      await sleep(pause * 1000, undefined, { signal: running.options.signal });
    }
  }

  /** Seconds until the deadline. */
  #left(): number {
    return Math.floor(((this.#deadline ?? 0) - performance.now()) / 1000);
  }

  /** Asks through this shell. If that is cut off, through a new login as soon as the host allows one. */
  async #verdict(first: Pick<Shell, 'ask'>, proposed: 'confirmed' | 'reverted'): Promise<readonly string[]> {
    const { target, running } = this.#options;
    const { signal } = running.options;
    const script = decide(this.#timer, proposed);
    const end = Math.min(this.#left(), 0) - LATE_SECONDS;
    for (let shell: Pick<Shell, 'ask'> | PlayError = first; this.#left() > end; ) {
      if (!(shell instanceof PlayError)) {
        const asked = shell.ask([{ script }], { fresh: true, seconds: VERDICT_SECONDS });
        const [answer] = await asked.catch(() => []);
        if (typeof answer === 'object' && answer.code === 0) {
          await shell.ask([{ script: forget(this.#timer) }], { fresh: true }).catch(() => {});
          return answer.stdout.split('\n');
        }
      }
      signal?.throwIfAborted();
      await sleep(3000, undefined, { signal });
      shell = await logIn(target, LOGIN_SECONDS, running);
      if (shell instanceof PlayError && isRefusal(shell) && this.#left() > 0)
        await sleep(this.#left() * 1000, undefined, { signal });
    }
    throw new PlayError({
      kind: 'unreachable',
      what:
        proposed === 'confirmed'
          ? "a new login has worked, but the host's verdict did not arrive"
          : `the changes were not confirmed, so the host reverts them after ${this.#timer.within} s; it could not be asked whether it has`,
      next: 'when the host is back, run with --check',
      where: { host: target.host.name },
    });
  }

  #reverted(login: HostSession | PlayError | undefined, lines: readonly string[]): PlayError {
    const at = lines.indexOf('log');
    const isWhole = !lines.slice(0, at).includes('failed');
    const isRefused = login instanceof PlayError;
    const late = `they were not confirmed within ${this.#timer.within} s`;
    const cause = isRefused
      ? 'a new login failed'
      : login || this.#left() < 0
        ? late
        : 'they did not all succeed';
    const why = [...(isRefused ? [login.what, login.why] : []), ...(isWhole ? [] : lines.slice(at + 1))];
    return new PlayError({
      kind: 'failed',
      what: `the host has reverted the changes${isWhole ? '' : ', with errors'}: ${cause}`,
      why: why.filter(Boolean).join('\n') || undefined,
      next: isRefused
        ? 'correct the tasks; if they close this way in on purpose, give confirmed the other one: login: { user, port }'
        : cause === late
          ? 'give confirmed more time with within'
          : undefined,
    });
  }
}
