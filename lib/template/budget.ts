// A short template can describe gigabytes. So every computed value is measured, and an operation whose result can be many times
// larger than its arguments calls `reserve` first.
import { inputError, type PlayError } from '../util/errors.ts';
import { LIMITS, refuseDeep } from '../util/limits.ts';

/** The size of an item in a list or a map, and of the list or map itself. A character has the size 1. */
export const ITEM = 8;
export const CONTAINER = 48;

const NEXT = 'compute the value in the playbook, or put it in a file';

interface Measure {
  readonly size: number;
  readonly depth: number;
}

/** A list can contain another one many times. */
const measures = new WeakMap<object, Measure>();
let used: { size: number; iterations: number } | undefined;

/** Runs an evaluation. Those that it starts share its limits. @throws PlayError `input` past a limit, also one of JavaScript */
export function budgeted<T>(code: () => T): T {
  const outer = used;
  used ??= { size: 0, iterations: 0 };
  try {
    return code();
  } catch (thrown) {
    // As for a map in place of a key, or for half of a surrogate pair in a URL.
    if (thrown instanceof TypeError || thrown instanceof URIError)
      throw inputError('an operation of the template does not work with its value', { cause: thrown });
    if (!(thrown instanceof RangeError)) throw thrown;
    // Its message can contain a number of a secret.
    if (/call stack/.test(thrown.message))
      throw inputError('the template is nested too deeply, or has too many operators', { next: NEXT });
    throw inputError('a width, a count or another number in the template is out of range');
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

function measure(value: unknown, level: number): Measure {
  if (typeof value !== 'object' || value === null) {
    const size = typeof value === 'string' ? value.length : 0;
    spend(size);
    return { size, depth: 0 };
  }
  const known = measures.get(value);
  if (known !== undefined) return known;
  refuseDeep(level, 'a value');
  const items: readonly unknown[] = Array.isArray(value)
    ? value
    : [...Object.keys(value), ...Object.values(value)];
  let size = CONTAINER + items.length * ITEM;
  let depth = 1;
  spend(size);
  for (const item of items) {
    const inner = measure(item, level + 1);
    size += inner.size;
    depth = Math.max(depth, inner.depth + 1);
    reserve(size);
  }
  refuseDeep(depth, 'a value');
  measures.set(value, { size, depth });
  return { size, depth };
}

function tooLarge(subject: string, limit: number): PlayError {
  return inputError(`${subject} too large: more than ${limit / 1024 ** 2} MiB`, { next: NEXT });
}
