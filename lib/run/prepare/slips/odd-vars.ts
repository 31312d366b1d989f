// A template literal turns a map into `[object Object]` and a variable without a value into `null`. As for unset variables, the
// code that has returned such a text is called again, with watched variables.

import type { Vars } from '../../../inventory/inventory.ts';
import { withoutTemplates } from '../../../inventory/vars/templates.ts';
import { isPlainObject, SLIP } from '../../../model/slips/unknown-keys.ts';
import type { Task } from '../../../model/task.ts';
import { currentStack } from '../../../util/caller.ts';
import { inputError, type PlayError } from '../../../util/errors.ts';
import { ownPlace, stackLines } from '../../../util/stack.ts';
import type { OnUnset } from './watch.ts';

/**
 * The error for such a variable in the tasks of one host.
 * @param again calls the code again
 * @param vars all that the code can read
 */
export async function findOddVar(
  tasks: readonly Task[],
  again: (onUnset: OnUnset) => Promise<readonly Task[]>,
  vars: readonly Vars[],
): Promise<PlayError | undefined> {
  const text = tasks.flatMap(({ odd }) => odd?.texts ?? []).join();
  const hasMap = text.includes('[object Object]');
  if (!hasMap && !(/\bnull\b/.test(text) && hasNull(vars.map(withoutTemplates)))) return undefined;
  const textWith = (watchers: Pick<OnUnset, 'onNull' | 'onText'>) =>
    again(Object.assign(() => undefined, watchers))
      .then((own) => JSON.stringify(own.map((task) => task.given?.())))
      .catch(() => '');
  // Each place in the code that reads a variable has a trial of its own.
  const reads = new Map<string, { readonly path: string; readonly trace: Error }>();
  const readAs = (key?: string, value?: unknown) => (path: string) => {
    const trace = currentStack();
    // The capture, this function, the watcher, and the code that reads.
    const own = path.replaceAll(/\.\d+(?=\.|$)/g, '') + stackLines(trace).split('\n', 4);
    if (key === undefined && !reads.has(own)) reads.set(own, { path, trace });
    return own === key ? value : null;
  };
  if (hasMap) {
    await textWith({ onText: readAs() });
    const [read] = reads.values();
    const next = 'use one of its fields, or write JSON.stringify(…) around it';
    if (read) return oddError(`${read.path} is a map`, '[object Object]', read.trace, next);
  }
  const before = await textWith({ onNull: readAs() });
  for (const [key, { path, trace }] of reads) {
    // `??` hides the first, and JSON the second. Only a conversion to text shows both.
    const shows = async (value: unknown) =>
      count(await textWith({ onNull: readAs(key, value) }), String(value)) > count(before, String(value));
    const next = "give it one, or write a default after it, as in ?? '' or ?? 'null'";
    if ((await shows(undefined)) && (await shows(Number.NaN)))
      return oddError(`${path} has no value`, 'null', trace, next);
  }
  return undefined;
}

function count(text: string, word: string): number {
  return text.split(word).length;
}

function hasNull(value: unknown): boolean {
  return (
    value === null || ((Array.isArray(value) || isPlainObject(value)) && Object.values(value).some(hasNull))
  );
}

function oddError(state: string, text: string, trace: Error, next: string): PlayError {
  return inputError(`the variable ${state}, but a task uses it as text`, {
    where: ownPlace(trace),
    why: `the host would get "${text}"`,
    next,
    cause: SLIP,
  });
}
