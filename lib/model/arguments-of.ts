import type { Task } from './task.ts';

/** The arguments with which a task was created. */
export function argumentsOf(task: Task): Readonly<Record<string, unknown>> {
  return Object([task.given?.()].flat()[0]);
}
