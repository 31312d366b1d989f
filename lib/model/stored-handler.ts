import type { Handler } from './task.ts';

type Options = Omit<Handler, 'name' | 'script' | 'afterUndo' | 'resources' | 'replaces'>;

/** The options of a handler that hosts store, so that a later run can repeat it without its playbook. */
export type StoredOptions = { readonly [Key in keyof Options]?: Options[Key] | undefined };

/**
 * Copies the options into or out of a record of `undo` or `pruned`, or a marker. A new option of `Handler` does not compile
 * until it is copied here or omitted above. `pruned` compares the text of its records, so the order must not change.
 */
export function storedOptions(
  { oneAtATime, timeLimit }: StoredOptions,
  isSet = (value: unknown): boolean => value !== undefined,
): Options {
  const all: Record<keyof Options, unknown> = { oneAtATime, timeLimit };
  return Object.fromEntries(Object.entries(all).filter(([, value]) => isSet(value)));
}
