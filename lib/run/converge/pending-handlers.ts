import { notified } from '../../model/handler.ts';
import type { Task } from '../../model/task.ts';
import { type Insertion, shift } from './shift.ts';

/**
 * The pending handlers of one host's step, identified by their index in the list of tasks. Only handlers that a task before a
 * wait notifies may run before this wait: a wait can also protect the tasks after it.
 */
export class PendingHandlers {
  readonly #tasks: readonly Task[];
  readonly #selected: (task: Task) => boolean;
  /** Notified in this run and not run since then. */
  readonly #due = new Set<number>();
  /** Handlers that already ran in this run. An earlier answer about their markers is outdated. */
  readonly #ran = new Set<number>();

  constructor(tasks: readonly Task[], selected: (task: Task) => boolean) {
    this.#tasks = tasks;
    this.#selected = selected;
  }

  /** Call it before a task changes something. */
  notifiedBy(task: Task): void {
    for (const { name } of notified(task)) {
      const place = this.#tasks.findIndex(({ type, title }) => type === 'handler' && title === name);
      if (place >= 0) this.#due.add(place);
    }
  }

  inserted(insertion: Insertion): void {
    shift(insertion, this.#due, this.#ran);
  }

  ran(handler: number): void {
    this.#due.delete(handler);
    this.#ran.add(handler);
  }

  isDue(handler: number): boolean {
    return this.#due.has(handler);
  }

  hasRun(handler: number): boolean {
    return this.#ran.has(handler);
  }

  /** The handlers that tasks before this index notify, in order. Tasks that the tags exclude count too. */
  before(index: number): readonly number[] {
    return this.#tasks.flatMap((task, place) =>
      task.type === 'handler' && this.#selected(task) && this.#notifiers(place).some((each) => each < index)
        ? [place]
        : [],
    );
  }

  /** Whether a task after this index can notify the handler again. Such a task may also fix what makes the handler fail. */
  isNotifiedAfter(index: number, handler: number): boolean {
    return this.#notifiers(handler).some((each) => {
      const task = this.#tasks[each];
      return each > index && task !== undefined && this.#selected(task);
    });
  }

  /** Whether a task after this index has a continuation, whose tasks may notify any handler. */
  isContinuedAfter(index: number): boolean {
    return this.#tasks.some((task, place) => place >= index && task.continuation && this.#selected(task));
  }

  #notifiers(handler: number): readonly number[] {
    const name = this.#tasks[handler]?.title;
    return this.#tasks.flatMap((task, place) =>
      notified(task).some((each) => each.name === name) ? [place] : [],
    );
  }
}
