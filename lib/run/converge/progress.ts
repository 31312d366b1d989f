import type { RecordPlace } from '../../model/resources/undo.ts';
import type { Transfer } from '../../model/results/events.ts';
import type { Task } from '../../model/task.ts';
import type { TaskOutcome } from './outcome.ts';

/** Receives the progress of `converge`. `index` is the index in its list of tasks, which includes the handlers. */
export interface Progress {
  /** Tasks were inserted before this index. */
  inserted?(index: number, tasks: readonly Task[]): void;
  /** The text of a `debug`. */
  show?(index: number, text: string): void;
  applying(index: number, record?: RecordPlace): void;
  /** The apply ended. `done` comes later, because the task may have to be applied again. */
  applied(index: number): void;
  warn(text: string): void;
  line(index: number, stream: 'stdout' | 'stderr', line: string): void;
  transfer?(index: number, transfer: Transfer): void;
  done(index: number, outcome: TaskOutcome): void;
}
