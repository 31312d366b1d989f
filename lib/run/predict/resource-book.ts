import { inspect, isDeepStrictEqual } from 'node:util';
import { argumentsOf } from '../../model/arguments-of.ts';
import { isRescue } from '../../model/flow/block.ts';
import { type DesiredState, desiredStatesOf } from '../../model/resources/desired-state.ts';
import { parentsOf, type Resource } from '../../model/resources/resource.ts';
import type { Task } from '../../model/task.ts';
import { hasTrait } from '../../model/type-traits.ts';
import { PlayError } from '../../util/errors.ts';
import { Secret } from '../../util/secrets/secret.ts';

interface Held extends DesiredState {
  readonly task: string;
}

/** Collects what the tasks of a play manage on one host, and refuses two tasks that would overwrite each other. */
export class ResourceBook {
  readonly #held = new Map<string, readonly Held[]>();
  /** By path: a desired state that removes it, and one for something below it. */
  readonly #removed = new Map<string, Held>();
  readonly #filled = new Map<string, Held>();
  readonly #removers: Held[] = [];
  /** Reverts what the current call of `add` has stored. */
  #reverts: (() => unknown)[] = [];

  /** Adds all tasks of a step, or none. @throws PlayError `failed` that names both tasks */
  add(tasks: readonly Task[]): void {
    const cleanups = tasks.filter(({ blocks }) => blocks?.some(({ part }) => part === 'always'));
    const all = tasks.flatMap((task) =>
      lastingStates(task, cleanups).map((desired) => Object.assign({}, desired, { task: task.title })),
    );
    try {
      for (const [at, desired] of all.entries()) {
        const later = desired.yieldsTo && all.slice(at + 1).find(({ name }) => name === desired.name);
        if (!(later && desired.yieldsTo?.(later.state))) this.#add(desired);
      }
    } catch (thrown) {
      for (const revert of this.#reverts.reverse()) revert();
      throw thrown;
    } finally {
      this.#reverts = [];
    }
  }

  #set<T>(map: Map<string, T>, key: string, value: T): void {
    const old = map.get(key);
    this.#reverts.push(() => (old === undefined ? map.delete(key) : map.set(key, old)));
    map.set(key, value);
  }

  #add(desired: Held): void {
    for (const remover of this.#removers) refuseRemoved(remover, desired);
    if (desired.removes) {
      for (const other of [...this.#held.values()].flat()) refuseRemoved(desired, other);
      this.#removers.push(desired);
      this.#reverts.push(() => this.#removers.pop());
    }
    const held = this.#held.get(desired.name) ?? [];
    for (const other of held) {
      const wants = disagreement(other, desired);
      if (wants) throw conflict(other, desired, wants);
    }
    if (held.some(({ state }) => isDeepStrictEqual(state, desired.state))) return;
    this.#set(this.#held, desired.name, [...held, desired]);
    if (desired.kind === 'file') this.#refuseRemovedFolder(desired);
  }

  /** Refuses something in a directory that another task removes. */
  #refuseRemovedFolder(desired: Held): void {
    const isRemoved = desired.state['exists'] === false;
    for (const path of isRemoved ? [desired.id] : parentsOf(desired.id)) {
      this.#set(isRemoved ? this.#removed : this.#filled, path, desired);
      const [folder, inside] = [this.#removed.get(path), this.#filled.get(path)];
      if (folder && inside) throw conflict(folder, inside, ['absent', inside.name]);
    }
  }
}

/** Omits temporary states, such as a maintenance flag that the `always` tasks of the same block remove. */
function lastingStates(task: Task, cleanups: readonly Task[]): readonly DesiredState[] {
  if (cleanups.length === 0) return desiredStatesOf(task);
  const enclosing = task.blocks?.filter(({ part }) => part === 'tasks').map(({ block }) => block);
  const restored = cleanups
    .filter(({ blocks }) =>
      blocks?.some(({ block, part }) => part === 'always' && enclosing?.includes(block)),
    )
    .flatMap((cleanup) => desiredStatesOf(cleanup));
  return desiredStatesOf(task).filter(({ name }) => !restored.some((desired) => desired.name === name));
}

/** The resources of the tasks that change the same host as this one. A rescue may undo what others want. */
export function resourcesBeside(task: Task, tasks: readonly Task[]): readonly Resource[] {
  if (isRescue(task)) return [];
  const beside = tasks.filter((each) => each.options.on === task.options.on && !isRescue(each));
  const needsScripts = hasTrait(task, 'unpacks');
  // A command declares no resources, so its arguments stand for them.
  return beside.flatMap((each) =>
    needsScripts && hasTrait(each, 'runsScript')
      ? [...(each.resources ?? []), { kind: 'script', id: each.title, state: argumentsOf(each) }]
      : (each.resources ?? []),
  );
}

function refuseRemoved(remover: Held, other: Held): void {
  if (
    other.kind === remover.kind &&
    other.state['exists'] !== false &&
    remover.removes?.(other.id, other.state)
  )
    throw conflict(other, remover, ['present', 'absent, unless it is excluded']);
}

/** Whether two values of a property are the same. */
export function isSameValue(a: unknown, b: unknown): boolean {
  return a instanceof Secret && b instanceof Secret ? a.reveal() === b.reveal() : isDeepStrictEqual(a, b);
}

/** What each of two desired states wants, if both can't hold together. */
export function disagreement(a: DesiredState, b: DesiredState): readonly string[] | undefined {
  const property = Object.keys(a.state).find(
    (name) =>
      name in b.state &&
      !isSameValue(a.state[name], b.state[name]) &&
      !(a.tolerates?.(name, b.state) && b.tolerates?.(name, a.state)),
  );
  return property === undefined ? undefined : [a, b].map(({ state }) => describe(property, state[property]));
}

function describe(property: string, value: unknown): string {
  if (property === 'exists') return value ? 'present' : 'absent';
  const text = typeof value === 'string' ? value : inspect(value);
  return property === 'value' ? text : `${property}: ${text}`;
}

function conflict(first: Held, second: Held, wants: readonly string[]): PlayError {
  const isRewritten =
    first.id === second.id && first.state['exists'] === false && second.state['type'] === 'file';
  return new PlayError({
    kind: 'failed',
    what: `two tasks want different states of ${first.name} and would overwrite each other on every run`,
    why: `"${first.task}" wants ${wants[0]}\n"${second.task}" wants ${wants[1]}`,
    next: isRewritten
      ? 'remove one of the tasks; file and template replace a symbolic link if they have follow: false'
      : (second.repair ?? 'remove one of the tasks, or give both the same arguments'),
    where: { task: second.task },
  });
}
