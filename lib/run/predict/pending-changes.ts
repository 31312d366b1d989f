import type { Pending, Predicted, Task } from '../../model/task.ts';

type TaskClaims = Pick<Task, 'type' | 'title' | 'claims'>;

/** The changes that check mode predicted for one host, in all plays and roles of the run. */
export class PendingChanges {
  readonly #pending: Pending[] = [];
  readonly #done = new Map<string, string>();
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
  changed({ type, title, claims }: TaskClaims): void {
    this.unknown({ type, title, claims });
    for (const [thing, word] of Object.entries(claims)) this.#done.set(thing, word);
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
  unknown({ type, title, claims }: TaskClaims): void {
    this.#pending.push({ task: title, type, claims });
    this.#awaited = title;
  }

  /** Records a task of this host that would or might change another host. This host's later tasks may depend on it. */
  elsewhere({ title }: TaskClaims): void {
    this.#awaited = title;
  }

  /** Whether earlier tasks would already have made all changes of this one. */
  covers({ claims }: TaskClaims): boolean {
    const entries = Object.entries(claims);
    return entries.length > 0 && entries.every(([thing, word]) => this.#done.get(thing) === word);
  }
}

function stateKey({ type, probe }: Task): string {
  return `${type} ${probe.as ?? ''} ${probe.script.reveal()}`;
}
