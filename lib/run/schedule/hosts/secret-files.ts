import { desiredStatesOf } from '../../../model/resources/desired-state.ts';
import type { Task } from '../../../model/task.ts';

/** The paths to which a task of the run writes a secret, on any host. */
export class SecretFiles {
  readonly #paths = new Set<string | undefined>();

  add(tasks: readonly Task[]): void {
    for (const { id, isSecret } of tasks.flatMap(desiredStatesOf)) if (isSecret) this.#paths.add(id);
  }

  /** Whether a task's diff is about such a file: by its path, or by the file that the task writes. */
  has(task: Task | undefined, path: string | undefined): boolean {
    const files =
      task && this.#paths.size > 0 ? desiredStatesOf(task).filter(({ kind }) => kind === 'file') : [];
    // Each diff of a tree has its own path.
    const own = files.some(({ id }) => id === path) ? [] : files;
    return this.#paths.has(path) || own.some(({ id }) => this.#paths.has(id));
  }
}
