import { pendingWishes, predicted } from '../../model/resources/predicted.ts';
import { wishesOf } from '../../model/resources/resource.ts';
import type { Pending, Predicted, Task } from '../../model/task.ts';
import { isSameValue } from './claims.ts';

type TaskClaims = Pick<Task, 'type' | 'title' | 'claims' | 'resources' | 'predicts'>;

/** The changes that check mode predicted for one host, in all plays and roles of the run. */
export class PendingChanges {
  readonly #pending: Pending[] = [];
  /** The indexes of the pending tasks that would change something for certain. */
  readonly #certain = new Set<number>();
  readonly #states = new Map<string, Predicted>();
  #awaited: string | undefined;

  /** The earlier tasks that would or might change something, in order. */
  get pending(): readonly Pending[] {
    return this.#pending;
  }

  /** The last task that would or might change something. A later task that can't be predicted may depend on it. */
  get awaited(): string | undefined {
    return this.#awaited;
  }

  /** Records a task that would change something. */
  changed(task: TaskClaims): void {
    this.#certain.add(this.#pending.length);
    this.unknown(task);
  }

  /** The state that earlier tasks of the same type and with the same probe would leave. */
  stateFor(task: Task): Predicted | undefined {
    return this.#states.get(stateKey(task));
  }

  /** Records the state after a task. Without one, later tasks use what was read from the host. */
  leaves(task: Task, state: Predicted | undefined): void {
    if (state === undefined) this.#states.delete(stateKey(task));
    else this.#states.set(stateKey(task), state);
  }

  /** Records a task that might change something. */
  unknown({ type, title, claims, resources }: TaskClaims): void {
    this.#pending.push({ task: title, type, claims, resources });
    this.#awaited = title;
  }

  /** Records a task of this host that would or might change another host. This host's later tasks may depend on it. */
  elsewhere({ title }: TaskClaims): void {
    this.#awaited = title;
  }

  /** Whether earlier tasks would already have made all changes of this one. */
  covers(task: TaskClaims): boolean {
    const wishes = wishesOf(task);
    return (
      wishes.length > 0 &&
      wishes.every(({ kind, id, state, word, isTyped }) => {
        const last = pendingWishes(this.#pending, kind, id).findLast(({ at }) => this.#certain.has(at));
        if (last === undefined) return false;
        if (!isTyped || !last.isTyped) return word !== undefined && word === last.word;
        const known = predicted(this.#pending, kind, id);
        return (
          !task.predicts && Object.entries(state).every(([name, value]) => isSameValue(known?.[name], value))
        );
      })
    );
  }
}

function stateKey({ type, probe }: Task): string {
  return `${type} ${probe.as ?? ''} ${probe.script.reveal()}`;
}
