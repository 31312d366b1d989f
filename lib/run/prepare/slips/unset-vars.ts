// A template literal turns an unset variable into the text `undefined`, which users' own texts may contain, too. So code that
// returns this word is called again, with null for one unset variable. `??`, `?.` and conditions treat both alike; only a
// conversion to text puts `null` where `undefined` was.

import { notified } from '../../../model/handler.ts';
import { isPlainObject, SLIP } from '../../../model/slips/unknown-keys.ts';
import type { Task } from '../../../model/task.ts';
import { currentStack } from '../../../util/caller.ts';
import { inputError, type PlayError } from '../../../util/errors.ts';
import { Secret } from '../../../util/secrets/secret.ts';
import { Script } from '../../../util/sh.ts';
import { ownPlace, stackLines } from '../../../util/stack.ts';
import { didYouMean } from '../../../util/text/nearest.ts';
import type { OnUnset } from './watch.ts';

/** Calls the code again. Its result returns the tasks of a host, or throws. */
export type Replay = (onUnset: OnUnset) => Promise<(host: string) => Promise<readonly Task[]>>;

/** One place in the code that reads an unset variable. */
interface Read {
  readonly path: string;
  readonly siblings: () => readonly string[];
  readonly trace: Error;
}

const WORD = /undefined/i;
const EITHER = /undefined|null/i;
/** So many characters before the word identify its place in a text. */
const BEFORE = 8;

/** By host, the error for an unset variable that has become text in its tasks. */
export async function findUnsetVars(
  all: ReadonlyMap<string, readonly Task[]>,
  replay: Replay,
): Promise<ReadonlyMap<string, PlayError>> {
  const found = new Map<string, PlayError>();
  const suspects = [...all]
    .map(([host, tasks]) => ({ host, text: textOf(tasks) }))
    .filter(({ text }) => WORD.test(text));
  if (suspects.length === 0) return found;
  const textsWith = async (onUnset: OnUnset) => {
    const tasksOf = await replay(onUnset);
    const texts = suspects.map(async ({ host }) => textOf(await tasksOf(host)));
    return Promise.all(texts.map((text) => text.catch(() => undefined)));
  };
  const reads = new Map<string, Read>();
  const trial = (key?: string, value?: unknown) =>
    textsWith((path, siblings) => {
      // All items of a list share one trial, or the time would grow with the square of its length.
      const name = `${path.replaceAll(/\.\d+\./g, '.')} `;
      // Stacks take long.
      if (key !== undefined && !key.startsWith(name)) return undefined;
      const trace = currentStack();
      // The capture, this function, the watcher, and the code that reads.
      const own = name + stackLines(trace).split('\n', 4);
      if (key === undefined && !reads.has(own)) reads.set(own, { path, siblings, trace });
      return own === key ? value : undefined;
    });
  await trial();
  for (const [key, read] of reads) {
    const withNull = await trial(key, null);
    // A task may refuse null where it takes undefined.
    const withWord = withNull.includes(undefined) ? await trial(key, 'null') : [];
    for (const [index, { host, text }] of suspects.entries())
      if (!found.has(host) && isReplaced(text, withNull[index] ?? withWord[index] ?? text))
        found.set(host, unsetError(host, read));
  }
  return found;
}

/** Whether `null` has taken the place of an `undefined`. */
function isReplaced(before: string, after: string): boolean {
  const growth = (part: string) => after.split(part).length - before.split(part).length;
  if (growth('undefined') >= 0) return false;
  return before
    .split('undefined')
    .slice(0, -1)
    .map((start) => start.slice(-BEFORE).replace(/.*\0/s, '\0'))
    .some((start) => growth(`${start}undefined`) < 0 && growth(`${start}null`) > 0);
}

/** The texts of the tasks that have one of the two words, in lower case, each after a NUL. */
function textOf(tasks: readonly Task[]): string {
  const seen = new Set<unknown>();
  const within = (value: unknown): string => {
    if (typeof value === 'string') return EITHER.test(value) ? `\0${value.toLowerCase()}` : '';
    if (seen.has(value)) return '';
    if (Array.isArray(value) || isPlainObject(value)) {
      seen.add(value);
      return Object.values(value).map(within).join('');
    }
    // The literal code of a script means what it says.
    if (value instanceof Script)
      return EITHER.test(value.reveal()) ? within(value.source?.values ?? value.reveal()) : '';
    return value instanceof Secret && value.matches(EITHER, false) ? within(value.reveal()) : '';
  };
  return within(
    tasks.map((task) => [task.given?.(), task.claims, task.options.as, task.options.env, notified(task)]),
  );
}

function unsetError(host: string, { path, siblings, trace }: Read): PlayError {
  return inputError(`the variable ${path} is not set, but a task uses it as text`, {
    where: { host, ...ownPlace(trace) },
    why: 'the host would get the word "undefined"',
    next:
      didYouMean(path, siblings()) ?? 'set it in the inventory or with -e, or write a default after it: ?? …',
    cause: SLIP,
  });
}
