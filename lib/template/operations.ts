import { inputError } from '../util/errors.ts';
import { didYouMean } from '../util/text/nearest.ts';

/** Calls filters and tests by name, for filters that apply others to each item. */
export interface Operations {
  filter(name: string, value: unknown, args: Arguments): unknown;
  test(name: string, value: unknown, args: Arguments): boolean;
}

/** Evaluated arguments. */
export interface Arguments {
  readonly positional: readonly unknown[];
  readonly named: ReadonlyMap<string, unknown>;
}

/** A filter or a test: the names of its parameters, and its code. A missing argument is `undefined`. With `*`, the code gets all {@link Arguments} as one. */
export type Operation = readonly [parameters: string, run: (...args: unknown[]) => unknown];

/** A filter that gets its arguments as they are, and can call others. */
export type Special = (value: unknown, args: Arguments, operations: Operations) => unknown;

/** Calls one operation of a table. @throws PlayError `input` for an argument that it doesn't have */
export function run([parameters, code]: Operation, name: string, value: unknown, args: Arguments): unknown {
  if (parameters === '*') return code(value, args);
  const known = parameters === '' ? [] : parameters.split(' ');
  if (args.positional.length > known.length) {
    throw inputError(`"${name}" takes at most ${known.length} arguments, not ${args.positional.length}`);
  }
  const unknown = args.named.keys().find((each) => !known.includes(each));
  if (unknown !== undefined) {
    throw inputError(`"${name}" has no argument "${unknown}"`, { next: didYouMean(unknown, known) });
  }
  const { positional, named } = args;
  return code(value, ...known.map((each, i) => (i < positional.length ? positional[i] : named.get(each))));
}

/** A value that a template can call: a macro, `super`, `loop.cycle`. */
export type Callable = (args: Arguments) => unknown;
