import { type DesiredState, desiredStatesOf } from '../../model/resources/desired-state.ts';
import { pendingStates, predicted } from '../../model/resources/predicted.ts';
import { DISCARDED_FILE } from '../../model/resources/resource.ts';
import type { Assessment, Change, Pending, Task } from '../../model/task.ts';
import { isSameValue } from './resource-book.ts';
import { type Cause, causesOfDoubt, filledBy } from './side-effects.ts';

/** Limits the size of each task's event in a playbook with many commands. */
const MAX_CAUSES = 20;

/** The changes that check mode predicted for one host, in all plays and roles of the run. */
export class PendingChanges {
  readonly #pending: Pending[] = [];
  /** The indexes of the pending tasks that would change something for certain. */
  readonly #certain = new Set<number>();
  readonly #causes: Cause[] = [];
  #last: string | undefined;
  /** By error, the first task that could not be predicted because of it. */
  readonly firstWithError = new Map<string, string>();

  /** The earlier tasks that would or might change something, in order. */
  get pending(): readonly Pending[] {
    return this.#pending;
  }

  /**
   * The earlier task on which one that can't be predicted most likely depends: the last one with one of its resources, or else
   * with side effects, or else with any change.
   */
  awaited(task: Task): string | undefined {
    if (this.#last === undefined) return undefined;
    const places = desiredStatesOf(task).map(
      ({ kind, id }) => pendingStates(this.#pending, kind, id).at(-1)?.at ?? -1,
    );
    const place = places.reduce((a, b) => Math.max(a, b), -1);
    const cause = this.#causes.findLast(({ effects }) => typeof effects === 'string');
    return this.#pending[place]?.task ?? cause?.title ?? this.#last;
  }

  /**
   * The earlier tasks that may create what a failed task lacks. Tasks whose package or directory appears in the error are
   * the most likely; otherwise any package or script may create it.
   */
  providers(task: Task, error: string): readonly string[] {
    const missingUser = /^the host has no user (\S+):/.exec(error)?.[1];
    const desired =
      missingUser === undefined ? undefined : pendingStates(this.#pending, 'user', missingUser)[0];
    const creator = desired && this.#pending[desired.at];
    if (creator) return [creator.task];
    if (desiredStatesOf(task).some(({ kind, id }) => pendingStates(this.#pending, kind, id).length > 0))
      return [];
    const words = new Set(error.split(/\W+/));
    const packages = pendingStates(this.#pending, 'package').filter(
      ({ id, state }) => state.exists !== false && words.has(id.replace(/\W.*/, '')),
    );
    const named = this.#causes.filter(({ at, effects }) =>
      typeof effects === 'object'
        ? error.includes(`${effects.fills}/`)
        : packages.some((each) => each.at === at),
    );
    const likely =
      named.length > 0 ? named : this.#causes.filter(({ effects }) => typeof effects === 'string');
    return [...new Set(likely.map(({ title }) => title))];
  }

  /** The last earlier task that may bring a program: a package, a script, or files where programs are found. */
  get installer(): string | undefined {
    const causes = new Set(this.#causes.map(({ at }) => at));
    return this.#pending.findLast((task, at) => {
      const desiredStates = desiredStatesOf(task);
      const brings = ({ kind, id, state }: DesiredState) =>
        kind === 'package' || (kind === 'file' && state['exists'] !== false && /\/s?bin(?:\/|$)/.test(id));
      return causes.has(at) || desiredStates.length === 0 || desiredStates.some(brings);
    })?.task;
  }

  /** Whether an earlier task may remove or replace what exists at a path, or change its mode. */
  mayAlter(path: string): boolean {
    const reaches = ({ kind, id, state }: DesiredState) => {
      if (kind === 'file' && id === path) return true;
      const isWhole = state['exists'] === false || state['recurse'] || state['content'] !== undefined;
      // Another kind with a path, such as a mount, may hide all below it.
      return `${path}/`.startsWith(`${id}/`) && (kind !== 'file' || isWhole);
    };
    return (
      this.#causes.some(({ effects }) => effects === 'anything') ||
      this.#pending.map(desiredStatesOf).some((states) => states.length === 0 || states.some(reaches))
    );
  }

  /** The earlier packages and scripts that may change the result of a task. */
  doubt(task: Task, assessment: Partial<Assessment>, isSelfContained: boolean): readonly string[] {
    const causes = this.#causes.filter((cause) => !(isSelfContained && cause.isSelfContained));
    return causesOfDoubt(causes, this.#pending, task, assessment)
      .slice(-MAX_CAUSES)
      .map(({ title }) => title);
  }

  /** The earlier task that would discard one of the task's files, unless a task in between writes the file again. */
  discarder(task: Task): string | undefined {
    if (pendingStates(this.#pending, DISCARDED_FILE).length === 0) return undefined;
    const lastAt = (kind: string, id: string) => pendingStates(this.#pending, kind, id).at(-1)?.at ?? -1;
    const lost = desiredStatesOf(task).find(
      ({ kind, id }) => kind === 'file' && lastAt(DISCARDED_FILE, id) > lastAt('file', id),
    );
    return lost && this.#pending[lastAt(DISCARDED_FILE, lost.id)]?.task;
  }

  /** Records a task that would make these changes. Without them, it might change something. */
  record(task: Task, isSelfContained: boolean, changes?: readonly Change[]): void {
    const { type, title, resources, sideEffects } = task;
    if (changes) this.#certain.add(this.#pending.length);
    const effects = sideEffects?.(changes);
    // The scripts of self-contained roles concern only their own programs.
    if (effects && !(isSelfContained && effects === 'anything'))
      this.#causes.push({ title, at: this.#pending.length, effects, isSelfContained });
    for (const filled of filledBy(task))
      this.#causes.push({ title, at: this.#pending.length, effects: filled, isSelfContained });
    this.#pending.push({ task: title, type, resources });
    this.#last = title;
  }

  /** Records a task of this host that would or might change another host. This host's later tasks may depend on it. */
  elsewhere({ title }: Task): void {
    this.#last = title;
  }

  /** Whether earlier tasks would already have made all changes of this one. */
  covers(task: Task): boolean {
    const desiredStates = desiredStatesOf(task);
    return (
      desiredStates.length > 0 &&
      desiredStates.every(({ kind, id, state }) => {
        if (!pendingStates(this.#pending, kind, id).some(({ at }) => this.#certain.has(at))) return false;
        const known = predicted(this.#pending, kind, id);
        return (
          !task.predicts && Object.entries(state).every(([name, value]) => isSameValue(known?.[name], value))
        );
      })
    );
  }
}
