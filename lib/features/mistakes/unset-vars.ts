// A template literal turns an unset variable into the text `undefined`, which users' own texts may contain, too. So code that
// returns this word is called again, with null for one unset variable. `??`, `?.` and conditions treat both alike; only a
// conversion to text puts `null` where `undefined` was. The same method finds the variables behind `null` and `[object Object]`.

import { notified } from '../../model/handler.ts';
import type { Task } from '../../model/task.ts';
import { currentStack } from '../../util/caller.ts';
import { inputError, type PlayError } from '../../util/errors.ts';
import { callerFile, ownPlace, stackLines } from '../../util/stack.ts';
import { didYouMean } from '../../util/text/nearest.ts';
import { nestedStrings, nestedValues } from '../../validation/mistakes/nested-values.ts';
import { oddTextsOf } from '../../validation/mistakes/odd-texts.ts';
import { MISTAKE } from '../../validation/mistakes/unknown-keys.ts';
import type { OnUnset } from '../../variables/watch.ts';
import { remedyFor } from './odd-texts.ts';

/** Calls the code again. Its result returns the tasks of a host, or throws. */
export type Replay = (onUnset: OnUnset) => Promise<(host: string) => Promise<readonly Task[]>>;

/** One place in the code that reads a variable. */
interface Read {
  readonly path: string;
  readonly siblings: (() => readonly string[]) | undefined;
  readonly trace: Error;
}

/** So many characters before the word identify its place in a text. */
const BEFORE = 8;

/** By host, the error for an unset variable that has become text in its tasks. */
export async function findUnsetVars(
  all: ReadonlyMap<string, readonly Task[]>,
  replay: Replay,
): Promise<ReadonlyMap<string, PlayError>> {
  const found = new Map<string, PlayError>();
  const suspects = [...all]
    .filter(([, tasks]) => !isLibraryText(tasks))
    .map(([host, tasks]) => ({ host, text: textOf(tasks) }))
    .filter(({ text }) => text.includes('undefined'));
  if (suspects.length === 0) return found;
  const textsWith = async (onUnset: OnUnset) => {
    const tasksOf = await replay(onUnset);
    const texts = suspects.map(async ({ host }) => textOf(await tasksOf(host)));
    return Promise.all(texts.map((text) => text.catch(() => undefined)));
  };
  const reads = new Map<string, Read>();
  const trial = (key?: string, value?: unknown) => textsWith(replacing(reads, undefined, key, value));
  await trial();
  for (const [key, read] of reads) {
    const withNull = await trial(key, null);
    // A task may refuse null where it takes undefined.
    const withWord = withNull.includes(undefined) ? await trial(key, 'null') : [];
    const next =
      didYouMean(read.path, read.siblings?.() ?? []) ??
      'set it in the inventory or with -e, or write a default after it: ?? …';
    for (const [index, { host, text }] of suspects.entries())
      if (!found.has(host) && isReplaced(text, withNull[index] ?? withWord[index] ?? text))
        found.set(host, textError(read, 'is not set', 'the word "undefined"', next).at({ host }));
  }
  return found;
}

/** Whether ts-play's own code has written all odd texts of the tasks. As in the other checks, such a text is no mistake. */
function isLibraryText(tasks: readonly Task[]): boolean {
  const origins = tasks.flatMap((task) => oddTextsOf(task)?.origin ?? []);
  return origins.length > 0 && !origins.some(callerFile);
}

/**
 * The error for a map or a variable without a value that has become text in the tasks of one host.
 * @param again calls the code again
 * @param vars all that the code can read
 */
export async function findOddVar(
  tasks: readonly Task[],
  again: (onUnset: OnUnset) => Promise<readonly Task[]>,
  vars: readonly unknown[],
): Promise<PlayError | undefined> {
  const text = tasks.flatMap((task) => oddTextsOf(task)?.texts ?? []).join();
  const hasMap = text.includes('[object Object]');
  if (!hasMap && !(/\bnull\b/.test(text) && nestedValues(vars).includes(null))) return undefined;
  const [maps, nulls] = [new Map<string, Read>(), new Map<string, Read>()];
  const onText = replacing(maps, undefined);
  const trial = (key?: string, value?: unknown) =>
    again(Object.assign(() => undefined, { onText, onNull: replacing(nulls, null, key, value) }))
      .then((own) => JSON.stringify(own.map((task) => task.given?.())))
      .catch(() => '');
  const before = await trial();
  const [map] = hasMap ? maps.values() : [];
  if (map) return textError(map, 'is a map', '"[object Object]"', remedyFor('[object Object]'));
  for (const [key, read] of nulls) {
    // `??` hides the first, and JSON the second. Only a conversion to text shows both.
    const shows = async (value: unknown) => growthOf(before, await trial(key, value))(String(value)) > 0;
    const next = "give it one, or write a default after it, as in ?? '' or ?? 'null'";
    if ((await shows(undefined)) && (await shows(Number.NaN)))
      return textError(read, 'has no value', '"null"', next);
  }
  return undefined;
}

/** A watcher that gives `value` to the read with this key, and `usual` to the others. Without a key, it collects the reads. */
function replacing(reads: Map<string, Read>, usual: unknown, key?: string, value?: unknown) {
  return (path: string, siblings?: Read['siblings']): unknown => {
    // All items of a list share one trial, or the time would grow with the square of its length.
    const name = `${path.replaceAll(/\.\d+(?=\.|$)/g, '')} `;
    // Stacks take long.
    if (key !== undefined && !key.startsWith(name)) return usual;
    const trace = currentStack();
    // The capture, this function, the watcher, and the code that reads.
    const own = name + stackLines(trace).split('\n', 4);
    if (key === undefined && !reads.has(own)) reads.set(own, { path, siblings, trace });
    return own === key ? value : usual;
  };
}

function growthOf(before: string, after: string): (part: string) => number {
  return (part) => after.split(part).length - before.split(part).length;
}

/** Whether `null` has taken the place of an `undefined`. */
function isReplaced(before: string, after: string): boolean {
  const growth = growthOf(before, after);
  if (growth('undefined') >= 0) return false;
  return before
    .split('undefined')
    .slice(0, -1)
    .map((start) => start.slice(-BEFORE).replace(/.*\0/s, '\0'))
    .some((start) => growth(`${start}undefined`) < 0 && growth(`${start}null`) > 0);
}

/** The texts of the tasks that have one of the two words, in lower case, each after a NUL. */
function textOf(tasks: readonly Task[]): string {
  const values = tasks.map((task) => [
    task.given?.(),
    task.resources,
    task.options.as,
    task.options.env,
    notified(task),
  ]);
  return ['', ...nestedStrings(values, /undefined|null/i)].join('\0').toLowerCase();
}

function textError({ path, trace }: Read, state: string, text: string, next: string): PlayError {
  const details = { where: ownPlace(trace), why: `the host would get ${text}`, next, cause: MISTAKE };
  return inputError(`the variable ${path} ${state}, but a task uses it as text`, details);
}
