import { inspect, isDeepStrictEqual } from 'node:util';
import { parentsOf, type Wish, wishesOf } from '../../model/resources/resource.ts';
import type { Task } from '../../model/task.ts';
import { PlayError } from '../../util/errors.ts';
import { Secret } from '../../util/secrets/secret.ts';

interface Held extends Wish {
  readonly task: string;
}

/** Collects what the tasks of a play manage on one host, and refuses two tasks that would overwrite each other. */
export class ClaimBook {
  readonly #held = new Map<string, readonly Held[]>();
  /** By path: a wish that removes it, and one for something below it. */
  readonly #removed = new Map<string, Held>();
  readonly #filled = new Map<string, Held>();
  readonly #removers: Held[] = [];

  /** @throws PlayError `failed` that names both tasks */
  add(tasks: readonly Task[]): void {
    for (const task of tasks) for (const wish of wishesOf(task)) this.#add({ ...wish, task: task.title });
  }

  #add(wish: Held): void {
    for (const remover of this.#removers) refuseRemoved(remover, wish);
    if (wish.removes) {
      for (const other of [...this.#held.values()].flat()) refuseRemoved(wish, other);
      this.#removers.push(wish);
    }
    const held = this.#held.get(wish.name) ?? [];
    for (const other of held) {
      const wants = disagreement(other, wish);
      if (wants) throw conflict(other, wish, wants);
    }
    if (held.some(({ state, word }) => word === wish.word && isDeepStrictEqual(state, wish.state))) return;
    this.#held.set(wish.name, [...held, wish]);
    if (wish.kind === 'file') this.#refuseRemovedFolder(wish);
  }

  /** Refuses something in a directory that another task removes. */
  #refuseRemovedFolder(wish: Held): void {
    const isRemoved = wish.state['exists'] === false;
    for (const path of isRemoved ? [wish.id] : parentsOf(wish.id)) {
      (isRemoved ? this.#removed : this.#filled).set(path, wish);
      const [folder, inside] = [this.#removed.get(path), this.#filled.get(path)];
      if (folder && inside) throw conflict(folder, inside, ['absent', inside.name]);
    }
  }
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

/** What each of two wishes wants, if both can't hold together. */
function disagreement(a: Wish, b: Wish): readonly string[] | undefined {
  if (!(a.isTyped && b.isTyped) && a.word !== undefined && b.word !== undefined)
    return a.word === b.word ? undefined : [a.word, b.word];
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
  return `${property}: ${typeof value === 'string' ? value : inspect(value)}`;
}

function conflict(first: Held, second: Held, wants: readonly string[]): PlayError {
  return new PlayError({
    kind: 'failed',
    what: `two tasks want different states of ${first.name} and would overwrite each other on every run`,
    why: `"${first.task}" wants ${wants[0]}\n"${second.task}" wants ${wants[1]}`,
    next: 'remove one of the tasks, or give both the same arguments',
    where: { task: second.task },
  });
}
