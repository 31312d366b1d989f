// A short template can describe gigabytes. So every computed value is measured, and an operation whose result can be many times
// larger than its arguments calls `reserve` first.
import { inputError, type PlayError } from '../util/errors.ts';
import { LIMITS, refuseDeep } from '../util/limits.ts';
import { fromJavaScript } from './errors.ts';

/** The size of an item in a list or a map, and of the list or map itself. A character has the size 1. */
export const ITEM = 8;
export const CONTAINER = 48;

const NEXT = 'compute the value in the playbook, or put it in a file';

interface Measure {
  readonly size: number;
  readonly depth: number;
  /** The value of `changes` when it was measured. */
  readonly changes?: number;
}

/** A list can contain another one many times. */
const measures = new WeakMap<object, Measure>();
let used: { size: number; iterations: number; hasChanges?: true } | undefined;
/** How often a list or a map was changed. Each time, all others that contain it change their size. */
let changes = 0;
let calls = 0;

/** Runs an evaluation. Those that it starts share its limits. @throws PlayError `input` past a limit, also one of JavaScript */
export function budgeted<T>(code: () => T): T {
  const outer = used;
  used ??= { size: 0, iterations: 0 };
  try {
    return code();
  } catch (thrown) {
    throw fromJavaScript(thrown);
  } finally {
    used = outer;
  }
}

/** @throws PlayError `input` if no value may have this size */
export function reserve(size: number): void {
  if (size > LIMITS.templateValue) throw tooLarge('the result of a template is', LIMITS.templateValue);
}

/** Counts memory that the evaluation takes. @throws PlayError `input` */
export function spend(size: number): void {
  if (used === undefined) return;
  used.size += size;
  if (used.size > LIMITS.templateValues)
    throw tooLarge('the values of a template together are', LIMITS.templateValues);
}

/** Counts the iterations of a loop before it begins. @throws PlayError `input` */
export function iterated<T>(items: readonly T[]): readonly T[] {
  if (used === undefined) return items;
  used.iterations += items.length;
  if (used.iterations <= LIMITS.templateIterations) return items;
  throw inputError(`the loops of a template have more than ${LIMITS.templateIterations} iterations`, {
    next: NEXT,
  });
}

/** Runs a macro, a block or another file. It counts as a level and as an iteration. @throws PlayError `input` */
export function called<T>(code: () => T): T {
  iterated([code]);
  refuseDeep(calls + 1, 'the chain of macros and files that use each other');
  calls += 1;
  try {
    return code();
  } finally {
    calls -= 1;
  }
}

/** Counts the items that are about to be put in an existing list or map. */
export function grown(items: number): void {
  spend(items * ITEM);
  changes += 1;
  if (used !== undefined) used.hasChanges = true;
}

/** Checks a value that may have grown since it was counted, or may now contain itself. */
export function recounted<T>(value: T): T {
  return used?.hasChanges && typeof value === 'object' ? counted(value) : value;
}

/** Counts the new parts of a computed value. @throws PlayError `input` if it is too large or too deep */
export function counted<T>(value: T): T {
  reserve(measure(value, 1).size);
  return value;
}

/** Counts all of a value that is about to be copied. */
export function copied<T>(value: T): T {
  const { size } = measure(value, 1);
  reserve(size);
  if (typeof value !== 'string') spend(size);
  return value;
}

/** `texts.join(separator)` within the limit. */
export function joinTexts(texts: readonly string[], separator: string): string {
  reserve(texts.reduce((size, each) => size + each.length + separator.length, 0));
  return texts.join(separator);
}

/** `[...text]` within the limit. */
export function lettersOf(text: string): string[] {
  reserve(text.length * ITEM);
  return [...text];
}

function measure(value: unknown, level: number, isNew = true): Measure {
  if (typeof value !== 'object' || value === null) {
    const size = typeof value === 'string' ? value.length : 0;
    if (isNew) spend(size);
    return { size, depth: 0 };
  }
  const known = measures.get(value);
  if (known?.changes === changes) return known;
  refuseDeep(level, 'a value');
  const items: readonly unknown[] = Array.isArray(value)
    ? value
    : [...Object.keys(value), ...Object.values(value)];
  let size = CONTAINER + items.length * ITEM;
  let depth = 1;
  if (known === undefined) spend(size);
  for (const item of items) {
    const inner = measure(item, level + 1, known === undefined);
    size += inner.size;
    depth = Math.max(depth, inner.depth + 1);
    reserve(size);
  }
  refuseDeep(depth, 'a value');
  measures.set(value, { size, depth, changes });
  return { size, depth };
}

function tooLarge(subject: string, limit: number): PlayError {
  return inputError(`${subject} too large: more than ${limit / 1024 ** 2} MiB`, { next: NEXT });
}
