import { setTimeout as sleep } from 'node:timers/promises';
import type { Shell } from '../../../host/session.ts';
import type { ApplyOptions } from '../../../host/session-options.ts';
import type { Confirmation } from '../../../model/flow/confirmation.ts';
import { isUnreported } from '../../../model/resources/reversible.ts';
import { asPlayError, failedError, PlayError } from '../../../util/errors.ts';
import { lines, sh } from '../../../util/sh.ts';
import { type Entry, isUndo, randomId } from '../record/entry.ts';
import type { HostLogin, RecordedStep } from '../recorded-step.ts';
import { customStore } from '../store/location.ts';
import { controllerFault, isRefusal, LOGIN_SECONDS, type LoginResult, logInBefore } from './new-login.ts';
import { restoredKeysIn } from './restored-keys.ts';
import { askOthers, decide, forget, recordForTimer, type Timer, VERDICT_SECONDS } from './timer.ts';

/** For how many seconds after the deadline the run tries to learn the verdict. A host may be booting. */
const LATE_SECONDS = 90;

const UNGUARDED =
  'confirmed needs root and systemd to revert after a reboot; here only a process guards the changes';

const ADVICE = {
  confirmed: {
    login:
      'correct the tasks; if they change the SSH user or port on purpose, set login: { user, port } to the new values',
    time: 'give confirmed more time with within',
  },
  undo: {
    login: 'if the rollback changes the login on purpose, add --login-user, --login-port or --login-address',
    time: 'allow more time with --within SECONDS',
  },
};

/** The changes of one `confirmed` on one host, from the first change to the verdict. */
export class Transaction {
  readonly #timer: Timer;
  readonly #step: RecordedStep;
  readonly #host: HostLogin;
  /** The login that must work afterwards. */
  readonly #next: HostLogin;
  /** When the first change was sent, plus `within`. The host's timer starts a little later. */
  #deadline: number | undefined;
  readonly #entries: Entry[] = [];

  constructor({ within, login }: Confirmation, step: RecordedStep) {
    this.#timer = { id: randomId(), within, store: customStore(step.setting) };
    this.#step = step;
    this.#host = step.host();
    this.#next = login ? this.#host.with(login) : this.#host;
  }

  get isBegun(): boolean {
    return this.#deadline !== undefined;
  }

  /** Adds the timer's records to the options of a payload. @throws Error for a change that can't be rolled back */
  around(entry: Entry, { before, recording, ...options }: ApplyOptions): ApplyOptions {
    for (const { task } of entry.tasks.filter(({ isComplete }) => !isComplete)) {
      if (!isUnreported(task))
        throw new Error(`confirmed can't revert "${task.title}": move it outside confirmed()`);
      this.#step.warn(
        `confirmed can't repeat "${task.title}" after a rollback: if it reloads a service, use a handler`,
      );
    }
    if (!this.isBegun) this.#begin();
    const own = recordForTimer(this.#timer, entry, this.#entries);
    this.#entries.push(entry);
    return {
      ...options,
      before: lines(sh`(`, own.before, sh`)`, before),
      recording: {
        ...recording,
        after: lines(own.after, recording?.after),
        functions: [...own.functions, ...(recording?.functions ?? [])],
      },
    };
  }

  #begin(): void {
    // If the changes move the host to another address or port, the run follows it.
    if (this.#next !== this.#host && this.#next.loginUser === this.#host.loginUser)
      this.#next.useAsFallback();
    if (this.#host.user !== 'root') this.#step.warn(UNGUARDED);
    this.#deadline = performance.now() + this.#timer.within * 1000;
  }

  /**
   * Confirms the changes with a new login, or has them reverted.
   * @param isComplete whether all tasks and their handlers have succeeded
   * @throws PlayError `failed` unless the host keeps them, `unreachable` if its verdict is not known
   */
  async decide(isComplete: boolean): Promise<void> {
    const shell = this.#step.shell();
    if (!this.isBegun) {
      const [answer] = await shell.ask([{ script: askOthers(this.#timer) }]);
      if (typeof answer !== 'object' || answer.code !== 1) return;
      throw failedError(answer.stderr);
    }
    const login = isComplete
      ? await logInBefore(this.#deadline ?? 0, this.#next, this.#step.signal)
      : undefined;
    const isIn = login !== undefined && !(login instanceof PlayError);
    const isOwner = isIn && this.#next.user === this.#host.user;
    const [verdict, ...rest] = await this.#verdict(isOwner ? login : shell, isIn ? 'confirmed' : 'reverted');
    shell.outdate();
    if (rest.includes('unguarded') && this.#host.user === 'root') this.#step.warn(UNGUARDED);
    if (verdict === 'confirmed' || (verdict === 'none' && !isComplete)) return;
    if (verdict === 'none')
      throw failedError('the host has lost the records of the changes, so it will not revert them');
    throw this.#reverted(login, rest);
  }

  /** After the run has lost the host: waits for its verdict. @returns what the user must know */
  async afterLoss(): Promise<string> {
    const error = await this.decide(false).catch((thrown: unknown) => asPlayError(thrown, 'failed'));
    return error instanceof PlayError ? error.what : 'no change of confirmed had begun';
  }

  /** Seconds until the deadline. */
  #left(): number {
    return Math.floor(((this.#deadline ?? 0) - performance.now()) / 1000);
  }

  /** Asks through this shell. If that is cut off, through a new login as soon as the host allows one. */
  async #verdict(first: Pick<Shell, 'ask'>, proposed: 'confirmed' | 'reverted'): Promise<readonly string[]> {
    const { signal } = this.#step;
    const script = decide(this.#timer, proposed);
    const end = Math.min(this.#left(), 0) - LATE_SECONDS;
    for (let shell: Pick<Shell, 'ask'> | PlayError = first; this.#left() > end;) {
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
      shell = await this.#host.logIn(LOGIN_SECONDS);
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
      where: { host: this.#host.name },
    });
  }

  #reverted(login: LoginResult | undefined, answer: readonly string[]): PlayError {
    const flags = answer.slice(0, answer.indexOf('log'));
    const hasErrors = flags.includes('failed');
    const trash = flags.find((line) => line.startsWith('/'));
    const subject = this.#entries.some(isUndo) ? 'undo' : 'confirmed';
    const [cause, next] = this.#causeOf(login, ADVICE[subject]);
    const why = [
      ...(login instanceof PlayError ? [login.what, controllerFault(login), login.why] : []),
      ...(hasErrors ? answer.slice(flags.length + 1) : []),
      ...restoredKeysIn(flags),
      trash && `the replaced files are in ${trash}`,
    ];
    return failedError(
      `the host has reverted the changes${subject === 'undo' ? ' of undo' : ''}${hasErrors ? ', with errors' : ''}: ${cause}`,
      {
        why: why.filter(Boolean).join('\n') || undefined,
        next,
      },
    );
  }

  #causeOf(
    login: LoginResult | undefined,
    advice: typeof ADVICE.undo,
  ): readonly [string, string | undefined] {
    if (login instanceof PlayError)
      return ['a new login failed', this.#next === this.#host ? advice.login : login.next];
    if (login || this.#left() < 0)
      return [`they were not confirmed within ${this.#timer.within} s`, advice.time];
    return ['they did not all succeed', undefined];
  }
}
