import type { RecordPlace } from '../../model/resources/undo.ts';
import type { Transfer } from '../../model/results/events.ts';
import type { Assessment } from '../../model/task.ts';
import type { TaskOutcome } from './outcome.ts';

/** Receives the progress of one task. */
export interface Progress {
  /** The text of a `debug`. */
  show?(text: string): void;
  /** In check mode: the change that the task would make. */
  predicted?(assessment: Assessment): void;
  /** In check mode: the arguments of a call that may be shown. */
  called?(args: Readonly<Record<string, unknown>>): void;
  applying(record?: RecordPlace): void;
  /** The apply ended. `done` comes later, because the task may have to be applied again. */
  applied(): void;
  line(stream: 'stdout' | 'stderr', line: string): void;
  transfer?(transfer: Transfer): void;
  done(outcome: TaskOutcome): void;
}
