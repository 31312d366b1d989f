import type { InventoryHost } from '../../inventory/inventory.ts';
import { flatTasks } from '../../model/flow/task-list.ts';
import { notified } from '../../model/handler.ts';
import type { CheckedVars } from '../../model/host-view.ts';
import { notePrinted } from '../../model/slips/odd-texts.ts';
import type { Layout } from '../../model/step.ts';
import type { ScriptResult, Task } from '../../model/task.ts';
import { taskSlips } from '../prepare/slips/task-slips.ts';
import type { Reading, Stage } from '../prepare/steps/stage.ts';

/** A step on one host. */
interface StepOnHost {
  readonly stage: Stage;
  readonly layout: Layout<CheckedVars>;
  readonly host: InventoryHost;
  readonly first: string | undefined;
  readonly reading: Reading;
  warn(text: string): void;
}

/** Gets the tasks of `withResult` for one host's step. */
export class Continuations {
  readonly #step: StepOnHost;
  readonly #tasks: Task[];
  /** For each added task, the function that has returned it. */
  readonly #layouts = new Map<Task, Layout<CheckedVars>>();

  constructor(step: StepOnHost, tasks: readonly Task[]) {
    this.#step = step;
    this.#tasks = [...tasks];
  }

  /** The tasks that follow from a result, and the handlers that only they notify. @throws the error of the user's function */
  async after(source: Task, result: ScriptResult): Promise<readonly Task[]> {
    const { stage, host, first, warn } = this.#step;
    notePrinted(result);
    const reading = { ...this.#step.reading, after: { source, tasks: this.#tasks } };
    const next = (task: Task | undefined) => task?.continuation?.(result) as readonly Task[];
    const tasks = await stage.layOutReading(host, () => next(source), first, reading);
    // The search for unset variables calls the function with another view of the host, which only the outer function takes.
    const outer = this.#layouts.get(source) ?? this.#step.layout;
    const again: unknown = async (view: Parameters<typeof outer>[0]) =>
      next(flatTasks(await outer(view)).find((each) => each.continuation && each.title === source.title));
    const layout = again as Layout<CheckedVars>;
    const call = { stage, layout, first, hosts: [host], tasks: new Map([[host.name, tasks]]) };
    const [slip] = (await taskSlips({ ...call, reading: () => reading }, warn)).values();
    if (slip) throw slip;
    for (const task of tasks) this.#layouts.set(task, layout);
    this.#tasks.push(...tasks);
    return tasks;
  }

  /** The titles under which check mode has reported a task as unknown. A handler has those of the tasks that notify it. */
  follows(task: Task): readonly string[] {
    if (task.type !== 'handler') return task.follows ?? [];
    const notifies = (each: Task) => notified(each).some(({ name }) => name === task.title);
    return this.#tasks.filter(notifies).flatMap(({ follows = [] }) => follows);
  }
}
