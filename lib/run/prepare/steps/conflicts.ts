import { isRescue } from '../../../model/flow/block.ts';
import { driftSupportOf } from '../../../model/kinds/support.ts';
import type { Task } from '../../../model/task.ts';
import { asPlayError, PlayError } from '../../../util/errors.ts';
import { ResourceBook } from '../../predict/resource-book.ts';
import type { PlannedStep } from './planned-step.ts';

/** Limits the memory of a play with many hosts. On further hosts, only the run compares the tasks of different steps. */
const MAX_HOSTS = 1000;

/** Compares the tasks of one play as the run will compare them. */
export class Conflicts {
  readonly #books = { preTasks: new Map<string, ResourceBook>(), others: new Map<string, ResourceBook>() };

  /** @param isAlone compares these tasks only with each other @returns the error for a conflict */
  add(
    tasks: readonly Task[],
    host: string,
    plannedStep: PlannedStep,
    isAlone = false,
  ): PlayError | undefined {
    const { startAtTask, finished, drift } = plannedStep.options;
    // Only the run knows which tasks these options omit.
    if (startAtTask !== undefined || finished !== undefined || plannedStep.use?.foreign) return undefined;
    const books = this.#books[plannedStep.role === 'preTasks' ? 'preTasks' : 'others'];
    const book = (!isAlone && books.get(host)) || new ResourceBook();
    if (!isAlone && books.size < MAX_HOSTS) books.set(host, book);
    const isCompared = (task: Task) =>
      task.options.on === undefined && !isRescue(task) && !(drift && driftSupportOf(task) === 'counted');
    try {
      book.add(tasks.filter((task) => plannedStep.selected(task) && isCompared(task)));
      return undefined;
    } catch (thrown) {
      const error = asPlayError(thrown, 'input', {
        host,
        ...(plannedStep.use && { role: plannedStep.role }),
      });
      const what = `in play "${plannedStep.planned.name}", ${error.what}`;
      return new PlayError({ ...error.toTrouble(), kind: 'input', what });
    }
  }
}
