import { type HandlerTask, isHandlerTask, notified, notifies } from '../../model/handler.ts';
import { handlersCommand, type Marker, readMarkers } from '../../model/handler-marker.ts';
import type { MarkingPlaybook } from '../../model/handler-notes.ts';
import type { Assessment, Task } from '../../model/task.ts';
import { randomHex } from '../../util/random-hex.ts';
import { lines, type Script } from '../../util/sh.ts';
import type { Reply } from '../../util/shell/reply.ts';
import type { CodedWarn } from '../../validation/rules/warning.ts';
import type { StepBuilds } from '../sources/step-builds.ts';

interface List {
  readonly tasks: readonly Task[];
  willNotify?(handler: string): boolean;
}

interface Options {
  readonly host: string;
  readonly playbook?: MarkingPlaybook | undefined;
  readonly warn: CodedWarn;
  readonly prelude?: (task: Task, assessment: Assessment) => Script | undefined;
}

/** The order of a run's steps. They overlap on a machine in branches, and if it has several names. */
export class StepOrder {
  readonly #prefix = `${randomHex(6)}-`;
  /** For each step that has ended: how many had begun until then. */
  readonly #ended = new Map<string, number>();
  #begun = 0;
  /** The running steps, by id. */
  readonly running = new Map<string, StepMarkers>();

  /** @returns the id of the new step */
  begin(): string {
    return `${this.#prefix}${++this.#begun}`;
  }

  end(id: string): void {
    this.#ended.set(id, this.#begun);
    this.running.delete(id);
  }

  /** Whether another step of this run had not ended when this one began. */
  overlaps(id: string, other: string): boolean {
    const number = Number(id.slice(this.#prefix.length));
    return other !== id && other.startsWith(this.#prefix) && (this.#ended.get(other) ?? number) >= number;
  }
}

/** The markers of one step's handlers. It leaves those of overlapping steps alone: their changes may not be complete. */
export class StepMarkers {
  readonly #list: List;
  readonly #order: StepOrder;
  readonly #id: string;
  readonly #options: Options;
  readonly #named = new Set<string>();

  constructor(list: List, order: StepOrder, options: Options) {
    this.#list = list;
    this.#order = order;
    this.#id = order.begin();
    this.#options = options;
    order.running.set(this.#id, this);
  }

  /** Waits for the changes of other hosts that notify a delegated handler, so that it runs once for all of them. */
  async awaitNotifiers({ title }: Task, builds: StepBuilds): Promise<void> {
    const { host } = this.#options;
    for (const other of this.#list.willNotify?.(title) ? [] : [...this.#order.running.values()]) {
      const name = other.#options.host;
      const isOver = () => !other.#list.willNotify?.(title) || builds.isWaiting(name, host);
      if (name !== host) await builds.waitFor(name, isOver, host);
    }
  }

  /** The task's prelude, and the script that marks its handlers as pending, or a handler's turn as begun. They must run before the task's change. */
  before(task: Task, assessment?: Assessment): Script | undefined {
    const turn = isHandlerTask(task) && task.turnOn(this.#options.host);
    if (turn) return task.markTurn(turn);
    const mark = (handler: HandlerTask) => handler.mark(task, this.#id, this.#options.playbook);
    const marks = assessment?.notifies !== false && this.#forHandlers(task, mark);
    const record = assessment && this.#options.prelude?.(task, assessment);
    return marks || record ? lines(task.prelude?.(), record, marks) : task.prelude?.();
  }

  /** The script that takes back {@link StepMarkers.before}, for a task that turned out to change nothing. */
  withdraw(task: Task): Script | undefined {
    return this.#forHandlers(task, (handler) => handler.unmark(this.#id));
  }

  #forHandlers(task: Task, scriptOf: (handler: HandlerTask) => Script): Script | undefined {
    if (notified(task).length === 0) return undefined;
    const handlers = this.#list.tasks.filter(isHandlerTask);
    return lines(...handlers.filter(({ title }) => notifies(task, title)).map(scriptOf));
  }

  /** The part of the answer to a task's probe that concerns this step. */
  visible(task: Task, reply: Reply): Reply {
    if (!isHandlerTask(task)) return reply;
    const overlaps = ({ step }: Marker) => this.#order.overlaps(this.#id, step);
    // A delegated handler that is pending for this step also runs for the steps that have made all their changes.
    const isShared =
      task.options.on !== undefined &&
      readMarkers(reply.stdout).some((each) => !overlaps(each) && task.owns(each));
    const isComplete = (marker: Marker) => {
      const other = this.#order.running.get(marker.step);
      return other && !other.#list.willNotify?.(task.title) && marker.path.includes(task.markerPrefix);
    };
    const stdout = reply.stdout
      .split('\n')
      .filter((line) => !readMarkers(line).some((each) => overlaps(each) && !(isShared && isComplete(each))))
      .join('\n');
    for (const marker of readMarkers(stdout)) {
      if (task.owns(marker) || this.#named.has(marker.path)) continue;
      this.#named.add(marker.path);
      this.#options.warn(
        `another handler named "${task.title}" is pending: run the play that has notified it, or discard it: ${handlersCommand(task.options.on ?? this.#options.host, 'drop', marker)}`,
        'pending-handler',
      );
    }
    return { ...reply, stdout };
  }

  end(): void {
    this.#order.end(this.#id);
  }
}
