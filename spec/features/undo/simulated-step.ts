// A step whose host executes nothing, for the decisions of the controller about records and logins.

import { StepRecords } from '../../../lib/features/undo/record/step-records.ts';
import type { HostLogin, RecordedStep } from '../../../lib/features/undo/recorded-step.ts';
import type { Shell } from '../../../lib/host/session.ts';
import { file, PlayError, sh, type Task, type TaskOptions } from '../../../lib/index.ts';
import type { TaskChange } from '../../../lib/model/task.ts';
import { elapsed } from '../../support/simulated-clock.ts';

export const REFUSED = new PlayError({
  kind: 'unreachable',
  code: 'login-refused',
  what: 'h refused the login',
  why: 'bad key',
  next: 'add a key',
});
export const SILENT = new PlayError({ kind: 'unreachable', what: 'no route' });

export const writing = (path: string, options: TaskOptions = {}): Task =>
  file({ path, content: 'x' }, options);

export function changeOf(
  task: Task,
  more: Partial<TaskChange['assessment']> = {},
  script = sh`the-change`,
): TaskChange {
  const apply = { script };
  return {
    task,
    apply,
    assessment: { state: '', changes: [], apply: () => apply, leaves: () => task.resources ?? [], ...more },
  };
}

const REQUESTS = {
  confirm: /ln -s confirmed/,
  revert: /ln -s reverted/,
  forget: /rm -rf "\$run"/,
  others: /another run/,
  'sudo restore': /^sudo.*ts-play-replaced/s,
  restore: /ts-play-replaced/,
  discard: /erase "\$run"/,
};
let hostCount = 0;

export class SimulatedStep {
  /** The logins and requests, in order. */
  readonly log: string[] = [];
  readonly loginTimes: number[] = [];
  readonly warnings: string[] = [];
  readonly records: StepRecords;
  /** A run remembers logins and files by the name of their host. */
  readonly name = `h${++hostCount}`;
  /** The errors of the next logins. Later logins succeed. */
  failures: (PlayError | undefined)[] = [];
  /** The output or the exit code of the next requests. */
  answers: (string | number | PlayError)[] = [];

  constructor(step: Partial<RecordedStep> = {}, login: Partial<HostLogin> = {}) {
    const shell = { ask: this.#ask('old'), outdate: () => void this.log.push('outdate') } as Shell;
    this.records = new StepRecords({
      guardsLogins: false,
      isLockOutAllowed: false,
      isSelfContained: false,
      tasks: [],
      playbook: { plays: [] },
      setting: '/store',
      unfinished: [],
      signal: undefined,
      author: { run: 'run1', playbook: 'site', who: 'me', since: 'today' } as RecordedStep['author'],
      host: (name = this.name, becomesRoot = false) =>
        this.#host({ name, ...login, ...(becomesRoot && { user: 'root' }) }),
      shell: () => shell,
      warn: (text) => void this.warnings.push(text),
      ...step,
    });
  }

  /** Returns the options of a batch with these changes. */
  apply(...changes: readonly (Task | TaskChange)[]) {
    return this.records.around(
      changes.map((each) => ('assessment' in each ? each : changeOf(each))),
      { title: 't', apply: { script: sh`:` }, onLine() {} },
    );
  }

  #host(given: Partial<HostLogin>): HostLogin {
    const host: HostLogin = {
      name: this.name,
      loginUser: 'ops',
      user: 'root',
      isPlayLogin: false,
      with: ({ user }) => this.#host({ ...given, ...(user && { loginUser: user, user }) }),
      logIn: async () => {
        this.log.push(`login ${host.user}`);
        this.loginTimes.push(elapsed());
        return (
          this.failures.shift() ?? { ask: this.#ask('new'), close: async () => void this.log.push('close') }
        );
      },
      useAsFallback: () => void this.log.push('fallback'),
      keepConnection() {},
      verifyAtEnd: (task) => void this.log.push(`later ${task}`),
      ...given,
    };
    return host;
  }

  #ask(shell: string): Shell['ask'] {
    return async ([probe], options) => {
      const [request] =
        Object.entries(REQUESTS).find(([, pattern]) => pattern.test(String(probe?.script))) ?? [];
      this.log.push(`${shell} ${request}${options?.fresh ? '' : ' cached'}`);
      const answer = this.answers.shift() ?? '';
      if (answer instanceof PlayError) throw answer;
      return [
        typeof answer === 'string'
          ? { code: 0, stdout: answer, stderr: '' }
          : { code: answer, stdout: '', stderr: 'busy' },
      ];
    };
  }
}
