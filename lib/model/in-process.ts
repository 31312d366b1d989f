import type { Play } from './play.ts';
import type { Change, Task } from './task.ts';

/** A play on the controller that opens no shell, so that the controller need not be a supported host. */
export interface InProcessPlay extends Play {
  readonly inProcess: true;
}

/** A task that Node.js can do by itself in an {@link InProcessPlay}. */
export interface InProcessTask extends Task {
  readonly inProcess: { diff(): readonly Change[]; apply(): void };
}

export function isInProcessPlay(play: Play): boolean {
  return 'inProcess' in play;
}

export function isInProcessTask(task: Task): task is InProcessTask {
  return 'inProcess' in task;
}
