import { byHandlerOrder } from '../../model/handler.ts';
import type { BlockPart, Task } from '../../model/task.ts';
import { PlayError } from '../../util/errors.ts';
import { groupAdjacent } from '../../util/group-adjacent.ts';

type Item = Single | Nested;

/** A task with its index in the host's list. */
interface Single {
  index: number;
  readonly task: Task;
  /** The tasks that its result has added. */
  added?: readonly Item[];
}

interface Nested extends Readonly<Record<BlockPart['part'], readonly Item[]>> {
  readonly block: symbol;
}

export interface BlocksOptions {
  /** False for a task that the tags exclude. */
  readonly selected: (task: Task) => boolean;
  /** Runs a task and reports its result. @returns false if it failed */
  readonly run: (index: number, task: Task) => Promise<boolean>;
  /** Reports that the task did not run. */
  readonly skip: (index: number, reason: string) => void;
}

/** The order in which the tasks of one host run: one after the other, until one fails. A block can handle the failure. */
export class Blocks {
  readonly #items: Item[];
  readonly #singles: Single[];
  readonly #options: BlocksOptions;
  /** The number of blocks around the current task that have tasks to rescue it. */
  #rescuers = 0;
  /** The blocks whose `rescue` is running. */
  readonly #rescuing = new Set<symbol>();
  /** Set when the connection to the host is lost. */
  #lost: PlayError | undefined;

  constructor(tasks: readonly Task[], options: BlocksOptions) {
    this.#singles = tasks.map((task, index) => ({ index, task }));
    this.#items = [...itemsOf(this.#singles)];
    this.#options = options;
  }

  /** Inserts tasks behind the one that is running, or handlers at the end. */
  insert(at: number, tasks: readonly Task[]): void {
    const singles = tasks.map((task, index) => ({ index: at + index, task }));
    const before = this.#singles[at - 1];
    for (const later of this.#singles.slice(at)) later.index += tasks.length;
    this.#singles.splice(at, 0, ...singles);
    if (before === undefined || tasks[0]?.type === 'handler') this.#items.push(...singles);
    else before.added = itemsOf(singles, before.task.blocks?.length);
    // The new tasks may have `notify` lists. The handlers are the last items.
    const compare = byHandlerOrder(this.#singles.map(({ task }) => task));
    const handlers = this.#singles.filter(({ task }) => task.type === 'handler');
    handlers.sort((a, b) => compare(a.task, b.task));
    this.#items.splice(-handlers.length, handlers.length, ...handlers);
  }

  /** Whether a block rescues the host if the current task fails. */
  get isRescued(): boolean {
    return this.#rescuers > 0;
  }

  /** Whether the task runs if nothing fails from now on. Only such tasks are probed in advance. */
  isNext(task: Task): boolean {
    const { blocks = [], options } = task;
    if (this.#lost !== undefined && options.on === undefined) return false;
    return (
      this.#options.selected(task) &&
      blocks.every(({ block, part }) => part !== 'rescue' || this.#rescuing.has(block))
    );
  }

  /**
   * Runs all tasks.
   * @returns false if a task failed and no block rescued the host
   * @throws PlayError `unreachable` after the blocks around the current task have ended
   */
  async run(): Promise<boolean> {
    const isOk = await this.#runAll(this.#items);
    if (this.#lost !== undefined) throw this.#lost;
    return isOk;
  }

  async #runAll(items: readonly Item[]): Promise<boolean> {
    for (const item of items) {
      const isOk = 'task' in item ? await this.#runTask(item) : await this.#runBlock(item);
      if (!isOk) return false;
    }
    return true;
  }

  async #runTask(single: Single): Promise<boolean> {
    const { index, task } = single;
    if (this.#lost !== undefined && task.options.on === undefined) return true;
    try {
      const isOk = await this.#options.run(index, task);
      return isOk && single.added ? await this.#runPart(single.added) : isOk;
    } catch (thrown) {
      if (!(thrown instanceof PlayError) || thrown.kind !== 'unreachable') throw thrown;
      this.#lost ??= thrown;
      return false;
    }
  }

  async #runBlock({ block, tasks, rescue, always }: Nested): Promise<boolean> {
    const canRescue = singlesIn(rescue).some(({ task }) => this.#options.selected(task));
    if (canRescue) this.#rescuers += 1;
    let isOk = await this.#runPart(tasks);
    if (canRescue) this.#rescuers -= 1;
    if (isOk) this.#skip(rescue, 'no task of its block failed');
    else {
      this.#rescuing.add(block);
      isOk = (await this.#runPart(rescue)) && canRescue;
      this.#rescuing.delete(block);
    }
    const isFinished = await this.#runPart(always);
    return isOk && isFinished && this.#lost === undefined;
  }

  async #runPart(items: readonly Item[]): Promise<boolean> {
    const isOk = await this.#runAll(items);
    if (!isOk) this.#skip(items, 'an earlier task failed');
    return isOk;
  }

  #skip(items: readonly Item[], reason: string): void {
    if (this.#lost !== undefined) return;
    for (const { index } of singlesIn(items)) this.#options.skip(index, reason);
  }
}

/** Groups adjacent tasks of the same block. Blocks within blocks have a higher depth. */
function itemsOf(all: readonly Single[], depth = 0): readonly Item[] {
  const placeOf = ({ task }: Single) => task.blocks?.[depth];
  return groupAdjacent(all, (single) => placeOf(single)?.block).flatMap((run): readonly Item[] => {
    const block = placeOf(run[0])?.block;
    if (block === undefined) return run;
    const part = (name: BlockPart['part']) =>
      itemsOf(
        run.filter((single) => placeOf(single)?.part === name),
        depth + 1,
      );
    return [{ block, tasks: part('tasks'), rescue: part('rescue'), always: part('always') }];
  });
}

function singlesIn(items: readonly Item[]): readonly Single[] {
  return items.flatMap((item) =>
    'task' in item ? [item] : [item.tasks, item.rescue, item.always].flatMap(singlesIn),
  );
}
