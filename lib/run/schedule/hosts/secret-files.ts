import type { Task } from '../../../model/task.ts';

const CLAIM = 'secret file ';

/** The paths to which a task of the run writes a secret, on any host. Such a task claims `secret file PATH`. */
export class SecretFiles {
  readonly #claims = new Set<string>();

  add(tasks: readonly Task[]): void {
    for (const { claims } of tasks)
      for (const claim of Object.keys(claims)) if (claim.startsWith(CLAIM)) this.#claims.add(claim);
  }

  /** Whether a task's diff is about such a file: by its path, or by the task's claim `file PATH`. */
  has(task: Task | undefined, path: string | undefined): boolean {
    return [`file ${path}`, ...Object.keys(task?.claims ?? {})].some((claim) =>
      this.#claims.has(`secret ${claim}`),
    );
  }
}
