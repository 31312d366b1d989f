import { posix } from 'node:path';
import { parentsOf } from '../../model/resources/resource.ts';
import { type Wish, wishesOf } from '../../model/resources/wishes.ts';
import type { Change, Task } from '../../model/task.ts';
import { getOrInsert } from '../../util/get-or-insert.ts';
import { disagreement } from './claims.ts';

/** What a finished task required of a resource. */
interface Earlier {
  readonly wish: Wish;
  readonly title: string;
  /** The index of its play, and its index among the tasks of the host. */
  readonly play: number;
  readonly index: number;
  /** The text that a `line` task requires. */
  readonly line: string | undefined;
}

/** The finished tasks of one host. It detects changes that leave work for the next run, because they affect an earlier task. */
export class TaskHistory {
  readonly #earlier = new Map<string, Earlier[]>();
  #count = 0;
  /** The names of the resources of tasks that only the run knows. */
  readonly dynamic = new Set<string>();

  /**
   * Adds a task that has succeeded.
   * @returns a warning, if its changes affect an earlier task
   */
  add(task: Task, changes: readonly Change[], play: number): string | undefined {
    this.#count += 1;
    // These tasks usually set or end a temporary state.
    if (task.always || task.follows || task.options.on || task.blocks?.some(({ part }) => part !== 'tasks'))
      return undefined;
    const wishes = wishesOf(task);
    const created = createdPaths(wishes, changes);
    const [problem] = (changes.length > 0 ? wishes : []).flatMap(
      (wish) =>
        this.#reverted(wish, changes, play) ??
        (created.has(wish.id) ? this.#lateFile(wish) : undefined) ??
        [],
    );
    const own = { title: task.title, play, index: this.#count, line: requiredLine(task) };
    for (const wish of wishes) getOrInsert(this.#earlier, wish.name, () => []).push({ wish, ...own });
    return problem && `"${task.title}" ${problem}`;
  }

  #of(name: string): readonly Earlier[] {
    return this.#earlier.get(name) ?? [];
  }

  #reverted(wish: Wish, changes: readonly Change[], play: number): string | undefined {
    const text = changes.find((change) => change.text)?.text;
    const other = this.#of(wish.name).find((each) => {
      const { line, wish: earlier } = each;
      // A playbook can stop a service or drain a host on purpose, for the tasks or plays in between.
      const isNextPlay = play - each.play <= 1;
      if (line !== undefined && text && hasLine(text.before, line) && !hasLine(text.after, line))
        return isNextPlay;
      if (each.play === play || earlier.yieldsTo?.(wish.state) || !disagreement(earlier, wish)) return false;
      const isToggle =
        wish.kind === 'service' || [earlier, wish].some(({ state }) => state['exists'] === false);
      return isToggle
        ? isNextPlay && each.index === this.#count - 1
        : isNextPlay || wish.state['type'] === 'file';
    });
    return (
      other &&
      `reverts the earlier task "${other.title}", so both change the host on every run: remove one, or make them agree`
    );
  }

  #lateFile({ id, name, state }: Wish): string | undefined {
    const recursive = parentsOf(id)
      .flatMap((path) => this.#of(`file ${path}`))
      .filter(({ wish }) => wish.state['recurse']);
    for (const { title, wish } of [...this.#of(name), ...recursive]) {
      // A new file usually belongs to root, and is not writable for others.
      const lacking = ['mode', 'owner', 'group'].find(
        (key) => key in wish.state && !(key in state) && !/^(?:root|[go]+-w)$/.test(String(wish.state[key])),
      );
      if (lacking)
        return `creates a path that gets its ${lacking} from the earlier task "${title}" only in the next run: swap the tasks, or set ${lacking} in both`;
    }
    return undefined;
  }
}

/** A task with several paths names each new path in its change, relative to its first path. */
function createdPaths(wishes: readonly Wish[], changes: readonly Change[]): ReadonlySet<string> {
  const root = wishes.find(({ kind }) => kind === 'file')?.id;
  return new Set(
    changes.flatMap(({ what, from }) => {
      const found = from === 'absent' && /^(?:file|directory)(?: (.+))?$/s.exec(what);
      return found && root !== undefined ? posix.resolve(root, found[1] ?? '') : [];
    }),
  );
}

function requiredLine(task: Task): string | undefined {
  if (task.type !== 'line') return undefined;
  const { line, state }: Readonly<Record<string, unknown>> = Object([task.given?.()].flat()[0]);
  return typeof line === 'string' && state !== 'absent' ? line : undefined;
}

function hasLine(text: string, line: string): boolean {
  return `\n${text}\n`.includes(`\n${line}\n`);
}
