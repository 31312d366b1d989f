import { identifyChange, needsKey } from '../../model/change-identity.ts';
import { isRescue } from '../../model/flow/block.ts';
import type { TaskRef } from '../../model/results/events.ts';
import type { Apply, Task } from '../../model/task.ts';
import { hasTrait } from '../../model/type-traits.ts';
import type { Shells } from '../../run/schedule/hosts/shells.ts';
import type { Running } from '../../run/schedule/running.ts';
import { asPlayError } from '../../util/errors.ts';
import { someOf } from '../../util/text/some-of.ts';
import { type AllowOption, strictFailure } from '../../validation/rules/strict.ts';
import { isFatal } from '../../validation/rules/warning-codes.ts';
import { earlierRuns } from './earlier-runs.ts';

type RoleOnHost = Pick<TaskRef, 'play' | 'role' | 'host'>;

/** The changes that the roles of a play make, by identity. A run that resumes this one compares what it skips with them. */
export class MadeChanges {
  readonly #identities = new Map<string, Set<string>>();
  readonly #shells: Shells;
  readonly #running: Running;

  constructor(shells: Shells, running: Running) {
    this.#shells = shells;
    this.#running = running;
  }

  add(of: RoleOnHost, task: Task, apply: Apply): void {
    if (this.#running.options.hashKey) this.#of(of).add(this.#identify(of, task, apply));
  }

  /** For the event `role-end`. */
  summary(of: RoleOnHost): { readonly made?: readonly string[] } {
    return this.#running.options.hashKey ? { made: [...this.#of(of)] } : {};
  }

  /**
   * Probes tasks that are skipped as finished.
   * @throws PlayError `failed` if one needs a change that the earlier run did not make
   */
  async compare(of: RoleOnHost, skipped: readonly Task[], owner: AllowOption): Promise<void> {
    const { options } = this.#running;
    if (options.made === undefined) return;
    const earlier = options.made(of.play, of.host, of.role);
    for (const identity of earlier ?? []) this.#of(of).add(identity);
    const isOnceDone = earlierRuns(options).resumed?.hasOnceElsewhere(of.play, of.host, of.role);
    const tasks = skipped.filter(
      (task) =>
        !task.wait && !hasTrait(task, 'isCheck') && !isRescue(task) && !(task.options.once && isOnceDone),
    );
    // A shell sends probes that wait at the same time together.
    const done = await Promise.all(tasks.map((task) => this.#isDone(of, task, earlier !== undefined)));
    const titles = tasks.filter((_, index) => !done[index]).map(({ title }) => `"${title}"`);
    const code = 'resume-skips-change';
    if (titles.length > 0 && isFatal(code, owner))
      throw strictFailure(
        `skipped as finished, but the task or the host has changed since: ${someOf(titles, 3)}`,
        code,
      );
  }

  /** @param isRecorded false for a journal without identities: then tasks that run every time count as done */
  async #isDone(of: RoleOnHost, task: Task, isRecorded: boolean): Promise<boolean> {
    try {
      const shell = await this.#shells.of(task.options.on ?? of.host, task.options.become === false);
      const [answer] = await shell.ask([task.probe]);
      if (typeof answer !== 'object') return false;
      const assessment = task.assess(answer, []);
      if (assessment.changes.length === 0) return true;
      const apply = assessment.apply();
      const identity = this.#identify(of, task, apply);
      if (!isRecorded && task.always) this.#of(of).add(identity);
      // Journals of earlier releases identify a change without regard to its plain secrets.
      const earlier = this.#identify(of, task, { ...apply, hasPlainSecrets: false });
      return this.#of(of).has(identity) || this.#of(of).has(earlier);
    } catch (thrown) {
      if (asPlayError(thrown, 'failed').kind === 'aborted') throw thrown;
      // The earlier run could read this state.
      return false;
    }
  }

  #of({ role, host }: RoleOnHost): Set<string> {
    return this.#identities.getOrInsertComputed(`${role}\n${host}`, () => new Set());
  }

  #identify({ host }: RoleOnHost, task: Task, apply: Apply): string {
    const key = needsKey(apply) ? this.#running.options.hashKey?.() : undefined;
    return identifyChange({ ...apply, user: this.#shells.targetOf(host, task).user }, key);
  }
}
