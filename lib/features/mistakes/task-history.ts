import { posix } from 'node:path';
import { argumentsOf } from '../../model/arguments-of.ts';
import { type DesiredState, desiredStatesOf } from '../../model/resources/desired-state.ts';
import { parentsOf } from '../../model/resources/resource.ts';
import type { Change, Task } from '../../model/task.ts';
import { hasTrait } from '../../model/type-traits.ts';
import { disagreement } from '../../run/predict/resource-book.ts';

const ATTRIBUTES = ['mode', 'owner', 'group'];

/** What a finished task required of a resource. */
interface Earlier {
  readonly desired: DesiredState;
  readonly title: string;
  /** The index of its play, and its index among the tasks of the host. */
  readonly play: number;
  readonly index: number;
  /** The text that a `line` task requires. */
  readonly line: string | undefined;
}

/** The `mode`, `owner` or `group` of a new path, and the title of the earlier task that sets it. */
export type LateAttribute = Readonly<Record<'path' | 'key' | 'title', string>>;

/** The finished tasks of one host. It detects changes that leave work for the next run, because they affect an earlier task. */
export class TaskHistory {
  readonly #earlier = new Map<string, Earlier[]>();
  #count = 0;

  /**
   * Adds a task that has succeeded.
   * @returns a warning, if its changes affect an earlier task
   */
  add(task: Task, changes: readonly Change[], play: number): string | undefined {
    this.#count += 1;
    if (isTemporary(task)) return undefined;
    const desiredStates = desiredStatesOf(task);
    const [problem] = (changes.length > 0 ? desiredStates : []).flatMap(
      (desired) => this.#reverted(desired, changes, play) ?? [],
    );
    const own = { title: task.title, play, index: this.#count, line: requiredLine(task) };
    for (const desired of desiredStates)
      this.#earlier.getOrInsertComputed(desired.name, () => []).push({ desired, ...own });
    return problem && `"${task.title}" ${problem}`;
  }

  #of(name: string): readonly Earlier[] {
    return this.#earlier.get(name) ?? [];
  }

  #sinceRemoval(name: string): readonly Earlier[] {
    const all = this.#of(name);
    return all.slice(all.findLastIndex(({ desired }) => desired.state['exists'] === false) + 1);
  }

  #reverted(desired: DesiredState, changes: readonly Change[], play: number): string | undefined {
    const text = changes.find((change) => change.text)?.text;
    const other = this.#of(desired.name).find((each) => {
      const { line, desired: earlier } = each;
      // A playbook can stop a service or drain a host on purpose, for the tasks or plays in between.
      const isNextPlay = play - each.play <= 1;
      if (line !== undefined && text && hasLine(text.before, line) && !hasLine(text.after, line))
        return isNextPlay;
      if (each.play === play || earlier.yieldsTo?.(desired.state) || !disagreement(earlier, desired))
        return false;
      const isToggle =
        desired.kind === 'service' || [earlier, desired].some(({ state }) => state['exists'] === false);
      return isToggle
        ? isNextPlay && each.index === this.#count - 1
        : isNextPlay || desired.state['type'] === 'file';
    });
    return (
      other &&
      `reverts the earlier task "${other.title}", so both change the host on every run: remove one, or make them agree`
    );
  }

  /**
   * An attribute that a path of the task would lack after its creation, although an earlier task requires it.
   * @param user who runs the task
   * @param later the following tasks of its step
   */
  lateAttribute(
    task: Task,
    changes: readonly Change[],
    user: string | undefined,
    later: () => readonly Task[],
  ): LateAttribute | undefined {
    if (isTemporary(task)) return undefined;
    const desiredStates = desiredStatesOf(task);
    const created = createdPaths(desiredStates, changes);
    for (const own of desiredStates.filter(({ id }) => created.has(id))) {
      const parents = parentsOf(own.id).map((path) => `file ${path}`);
      const covers = ({ name, state }: DesiredState) =>
        name === own.name || (state['recurse'] === true && parents.includes(name));
      const earlier = [
        ...this.#of(own.name).slice(-1),
        ...parents.flatMap((name) => this.#sinceRemoval(name)),
      ];
      for (const { title, desired } of earlier.filter((each) => covers(each.desired))) {
        const key = ATTRIBUTES.find(
          (key) =>
            key in desired.state &&
            (own.state[key] ?? argumentsOf(task)[key]) === undefined &&
            !acceptsDefault(desired, key, own, user) &&
            !later().some((next) => desiredStatesOf(next).some((each) => key in each.state && covers(each))),
        );
        if (key) return { path: own.id, key, title };
      }
    }
    return undefined;
  }
}

/** The tasks that do not set an attribute which the preceding task for the same path requires. */
export function lackingAttributes(tasks: readonly Task[]): ReadonlySet<Task> {
  const last = new Map<string, DesiredState['state']>();
  const found = new Set<Task>();
  for (const task of tasks)
    for (const { name, state } of desiredStatesOf(task)) {
      if (ATTRIBUTES.some((key) => last.get(name)?.[key] !== undefined && !(key in state))) found.add(task);
      last.set(name, state);
    }
  return found;
}

/** These tasks usually set or end a temporary state. */
function isTemporary({ always, follows, options, blocks }: Task): boolean {
  return Boolean(always || follows || options.on || blocks?.some(({ part }) => part !== 'tasks'));
}

/** Whether a desired state holds for a path that this user creates without naming the attribute. */
function acceptsDefault(desired: DesiredState, key: string, created: DesiredState, user = 'root'): boolean {
  const { state } = desired;
  const isInherited = key === 'group' && /g[^,]*[+=][^,]*s|^0?[26]\d{3}$/.test(String(state['mode']));
  if (key !== 'mode') return isInherited || state[key] === user;
  const entry = created.state['type'] ?? 'file';
  const mode = entry === 'directory' ? '0755' : created.isSecret ? '0600' : '0644';
  return desired.tolerates?.(key, { type: entry, mode }) ?? true;
}

/** A task with several paths names each new path in its change, relative to its first path. */
function createdPaths(
  desiredStates: readonly DesiredState[],
  changes: readonly Change[],
): ReadonlySet<string> {
  const root = desiredStates.find(({ kind }) => kind === 'file')?.id;
  return new Set(
    changes.flatMap(({ what, from }) => {
      // biome-ignore lint/plugin: this is the name of a change, which plans store
      const found = from === 'absent' && /^(?:file|directory)(?: (.+))?$/s.exec(what);
      return found && root !== undefined ? posix.resolve(root, found[1] ?? '') : [];
    }),
  );
}

function requiredLine(task: Task): string | undefined {
  if (!hasTrait(task, 'writesLine')) return undefined;
  const { line, state } = argumentsOf(task);
  return typeof line === 'string' && state !== 'absent' ? line : undefined;
}

function hasLine(text: string, line: string): boolean {
  return `\n${text}\n`.includes(`\n${line}\n`);
}
