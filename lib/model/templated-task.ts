import type { Secret } from '../util/secrets/secret.ts';
import type { Task } from './task.ts';

/** A template file, and what its task adds to the variables of the host. */
export interface TemplateUse {
  /** The absolute path on the controller. */
  readonly source: string;
  /** The folder of the file that uses the template. */
  readonly folder: string;
  /** The path on the host. */
  readonly path: string;
  readonly vars: object;
  readonly trimBlocks: boolean;
  readonly lstripBlocks: boolean;
}

/** Stands for a task that needs the text of a template. The engine replaces it for each host. */
export interface TemplatedTask extends Task {
  readonly template: TemplateUse;
  withText(text: string | Secret): Task;
}

export function isTemplatedTask(task: Task): task is TemplatedTask {
  return 'template' in task;
}
