// The rule `lock-out`. Unlike `confirmed`, it starts no timer, because a step may take any time and may reboot its host.

import type { Recording } from '../../../host/session-options.ts';
import type { Login } from '../../../model/flow/confirmation.ts';
import { failedError, PlayError } from '../../../util/errors.ts';
import { perRun } from '../../../util/run-scope.ts';
import { lines, type Script, sh } from '../../../util/sh.ts';
import { someOf } from '../../../util/text/some-of.ts';
import { WARNING_CODES } from '../../../validation/rules/warning-codes.ts';
import { type Entry, entryOf, type RecordedTask, randomId } from '../record/entry.ts';
import type { HostLogin, RecordedStep } from '../recorded-step.ts';
import { customStore } from '../store/location.ts';
import { accountValue, copyLoginFiles, reloadSshd, restoreLoginFiles } from './login-state.ts';
import { controllerFault, logInBefore } from './new-login.ts';
import { restoredKeysIn } from './restored-keys.ts';
import { decide, discard, recordForTimer, type Timer, VERDICT_SECONDS } from './timer.ts';

/** Longer than the 30 seconds for which `ufw limit` counts connections. */
const RETRY_SECONDS = 40;

const NO_ANSWER = { stdout: '', stderr: '' };

const silent = (script: Script) => lines(sh`(`, script, sh`) >/dev/null 2>&1 || :`);

const replacedLogins = perRun(() => new Map<string, Login | 'closed'>());
const loginKey = ({ loginUser, name }: HostLogin) => `${loginUser}@${name}`;

/** Tells later steps that the run has replaced or closed a login on purpose. */
export function replaceLogin(host: HostLogin, login: Login | 'closed'): void {
  replacedLogins().set(loginKey(host), login);
  host.keepConnection();
}

/** Tests a new login for this long, unless the run has closed it. @returns why it fails */
export async function loginFailure(host: HostLogin, seconds: number, signal?: AbortSignal) {
  const replaced = replacedLogins().get(loginKey(host));
  if (replaced === 'closed') return undefined;
  const deadline = performance.now() + seconds * 1000;
  const login = await logInBefore(deadline, replaced ? host.with(replaced) : host, signal);
  return login instanceof PlayError ? login : void (await login.close());
}

/** Ends the tests of a login whose failure is allowed, or is the controller's fault. @returns the warning */
export function stopTesting(host: HostLogin, failure: PlayError, after: string): string {
  replaceLogin(host, 'closed');
  const fault = controllerFault(failure);
  return fault
    ? `the login can't be tested ${after} or later in this run, because ${fault}; renew your credential, and test a login`
    : `a new login fails ${after}, as allow: ['lock-out'] permits: ${failure.what}; if that is not intended, keep any open session, and repair the host there`;
}

/** The changes of one step that may affect the login to one host. */
export class LoginGuard {
  readonly #step: RecordedStep;
  readonly #on: string | undefined;
  readonly #timer: Timer;
  readonly #tasks: RecordedTask[] = [];
  readonly #entries: Entry[] = [];

  constructor(step: RecordedStep, on: string | undefined) {
    this.#step = step;
    this.#on = on;
    this.#timer = { id: randomId(), run: step.author.run, within: 0, store: customStore(step.setting) };
  }

  /** Adds the records for a rollback to a payload. If the host can't write them, the payload still runs. */
  around(tasks: readonly RecordedTask[], phase: string, recording?: Recording): Recording {
    const [taskCount, entryCount] = [this.#tasks.length, this.#entries.length];
    const onUnreached = () => {
      this.#tasks.splice(taskCount);
      this.#entries.splice(entryCount);
    };
    return { ...this.#withRecords(tasks, phase, recording), onUnreached };
  }

  #withRecords(tasks: readonly RecordedTask[], phase: string, recording?: Recording): Recording | undefined {
    const before = this.#tasks.length > 0 ? this.#needsSudo : undefined;
    this.#tasks.push(...tasks);
    if (this.#step.isLockOutAllowed) return recording;
    const recorded = this.#recorded(tasks, phase, recording);
    if (before === this.#needsSudo) return recorded;
    const copy = this.#privileged(copyLoginFiles(this.#step.host(this.#on).loginUser));
    return { ...recorded, before: lines(silent(copy), recorded?.before) };
  }

  /** Whether only single tasks become root. */
  get #needsSudo(): boolean {
    return (
      this.#step.host(this.#on).user !== 'root' && this.#tasks.some(({ task }) => task.options.as === 'root')
    );
  }

  #privileged(script: Script): Script {
    return this.#needsSudo ? sh`sudo -n sh -c ${script.quoted()}` : script;
  }

  #recorded(tasks: readonly RecordedTask[], phase: string, recording?: Recording): Recording | undefined {
    const restorable = tasks.filter(({ paths, values }) => paths.length + values.length > 0);
    const { user, loginUser } = this.#step.host(this.#on);
    const account = user === 'root' && this.#entries.length === 0 ? [accountValue(loginUser)] : [];
    if (restorable.length + account.length === 0) return recording;
    const own = entryOf(restorable, this.#step.tasks, phase);
    const reload = own.paths.some(({ path }) => path.startsWith('/etc/ssh/')) ? [reloadSshd] : [];
    const entry = { ...own, values: [...own.values, ...account], repeats: [...own.repeats, ...reload] };
    const { before, after, functions } = recordForTimer(this.#timer, entry, this.#entries);
    this.#entries.push(entry);
    return {
      ...recording,
      before: lines(silent(before), recording?.before),
      after: lines(after, recording?.after),
      functions: [...functions, ...(recording?.functions ?? [])],
    };
  }

  /** Tests a new login, and rolls back if the step may have closed it. @returns the error of the host */
  async verify(): Promise<PlayError | undefined> {
    const failure = this.#tasks.length > 0 && (await this.#logIn());
    if (!failure) return undefined;
    const titles = this.#tasks.map(({ task }) => `"${task.title}"`);
    const after = `after ${someOf(titles, 3)}`;
    if (!controllerFault(failure) && !this.#step.isLockOutAllowed) return this.#rollBack(failure, after);
    this.#step.warn(stopTesting(this.#step.host(this.#on), failure, after), 'lock-out', this.#on);
    return undefined;
  }

  async #rollBack(failure: PlayError, after: string): Promise<PlayError> {
    const { stdout: answer } = await this.#ask(decide(this.#timer, 'reverted'));
    const second = await this.#logIn();
    const restore = this.#privileged(restoreLoginFiles(this.#step.host(this.#on).loginUser));
    const { stdout: copies, stderr } =
      second && !controllerFault(second) ? await this.#ask(restore) : NO_ANSWER;
    const [replaced] = copies.split('\n');
    this.#step.shell(this.#on).outdate();
    const isLost = second && (controllerFault(second) || (await this.#logIn()));
    await this.close();
    const repair =
      'repair the host from an open session or its console, unless the cause is a one-time password or key';
    return failedError(
      `a new login failed ${after}; ${isLost ? 'the login could not be restored' : 'the changes to the login were rolled back'}`,
      {
        why: [
          failure.what,
          failure.why,
          /^failed$.*?^log\n(.*)/ms.exec(answer)?.[1],
          ...restoredKeysIn(`${answer}\n${copies}`.split('\n')),
          isLost && stderr,
          replaced && `the replaced files are in ${replaced}`,
        ]
          .filter(Boolean)
          .join('\n'),
        next: `${isLost ? repair : 'correct the tasks'}; ${WARNING_CODES['lock-out'].declaration}`,
      },
    );
  }

  /** Deletes the records, and starts anew. */
  async close(): Promise<void> {
    this.#tasks.length = 0;
    if (this.#entries.splice(0).length > 0) await this.#ask(discard(this.#timer));
  }

  /** Leaves the test to the end of the run, because the step has ended early. */
  abandon(): void {
    const last = this.#tasks.at(-1);
    if (last && !this.#step.isLockOutAllowed) this.#step.host(this.#on).verifyAtEnd(last.task.title);
  }

  async #ask(script: Script): Promise<typeof NO_ANSWER> {
    const [answer] = await this.#step
      .shell(this.#on)
      .ask([{ script }], { fresh: true, seconds: VERDICT_SECONDS });
    return typeof answer === 'object' ? answer : NO_ANSWER;
  }

  #logIn(): Promise<PlayError | undefined> {
    const becomesRoot = this.#tasks.some(({ task }) => task.options.as === 'root');
    const seconds = this.#step.isLockOutAllowed ? 5 : RETRY_SECONDS;
    return loginFailure(this.#step.host(this.#on, becomesRoot), seconds, this.#step.signal);
  }
}
