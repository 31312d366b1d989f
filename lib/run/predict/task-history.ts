import { notified } from '../../model/handler.ts';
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

const UNIT_FILE = /\/systemd\/system\/([^/]+?)(?:\.service)?(?:\.d\/[^/]+\.conf)?$/;

/** The finished tasks of one host. It detects changes that leave work for the next run, because they affect an earlier task. */
export class TaskHistory {
  readonly #earlier = new Map<string, Earlier[]>();
  #count = 0;

  /**
   * Adds a task that has succeeded.
   * @param later returns the remaining tasks of its step
   * @returns a warning, if its changes affect an earlier task
   */
  add(
    task: Task,
    changes: readonly Change[],
    play: number,
    later: () => readonly Task[],
  ): string | undefined {
    this.#count += 1;
    // These tasks usually set or end a temporary state.
    if (task.always || task.follows || task.options.on || task.blocks?.some(({ part }) => part !== 'tasks'))
      return undefined;
    const wishes = wishesOf(task);
    const [problem] = (changes.length > 0 ? wishes : []).flatMap(
      (wish) =>
        this.#reverted(wish, changes, play) ??
        this.#lateFile(wish, changes) ??
        this.#lateUnit(wish, task, later) ??
        [],
    );
    const own = { title: task.title, play, index: this.#count, line: requiredLine(task) };
    for (const wish of wishes) getOrInsert(this.#earlier, wish.name, () => []).push({ ...own, wish });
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

  #lateFile({ kind, id, name, state }: Wish, changes: readonly Change[]): string | undefined {
    const isCreated = changes.some(
      ({ what, from }) => from === 'absent' && /^(?:file|directory)\b/.test(what),
    );
    if (kind !== 'file' || !isCreated) return undefined;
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

  #lateUnit({ kind, id }: Wish, task: Task, later: () => readonly Task[]): string | undefined {
    const unit = kind === 'file' ? UNIT_FILE.exec(id)?.[1] : undefined;
    const service = unit === undefined ? undefined : this.#of(`service ${unit}`).at(-1);
    if (!service || !(service.wish.state['running'] ?? service.wish.state['enabled'])) return undefined;
    const mayReload = (each: Task) =>
      ['command', 'action', 'reboot'].includes(each.type) ||
      wishesOf(each).some(({ name }) => name === service.wish.name);
    if (notified(task).length > 0 || later().some(mayReload)) return undefined;
    return `changes a unit file after "${service.title}", so systemd reloads it only in the next run: swap the tasks, or add notify: restart('${unit}')`;
  }
}

function requiredLine(task: Task): string | undefined {
  if (task.type !== 'line') return undefined;
  const { line, state }: Readonly<Record<string, unknown>> = Object([task.given?.()].flat()[0]);
  return typeof line === 'string' && state !== 'absent' ? line : undefined;
}

function hasLine(text: string, line: string): boolean {
  return `\n${text}\n`.includes(`\n${line}\n`);
}
