// Records where the user's code reads a variable that may not be what it looks like.

import { FALSE_WORD, falseTexts } from '../../template/false-text.ts';
import { hasPlainPrototype } from '../../util/absent-reads.ts';
import { perRun } from '../../util/run-scope.ts';
import { readingLine } from '../../util/stack.ts';

/** A text that means false, with the variable and the keys that lead to it. */
export interface FalseText {
  readonly path: readonly string[];
  readonly word: string;
}

export interface CodeRead {
  readonly name: string;
  readonly file: string;
  readonly line: number;
  readonly texts: readonly FalseText[];
}

/** The distinct reads of a run. `check` gets those that follow the checks before the run, and throws to refuse one. */
export const codeReads = perRun(
  (): { readonly all: Map<string, CodeRead>; check?(read: CodeRead): void } => ({
    all: new Map(),
  }),
);

/** For the getter of a variable. @returns the value */
export function noteRead<T>(name: string, value: T): T {
  const place = falseTexts().untyped && !name.startsWith('ansible_') && readingLine(noteRead);
  if (!place) return value;
  const read = { name, ...place, texts: falseTextsIn(name, value) };
  const { all, check } = codeReads();
  const first = all.getOrInsertComputed(JSON.stringify(read), () => read);
  check?.(first);
  return value;
}

/** The texts that mean false at any depth of a variable. `no` and `off` count only if they come from `-e` or INI. */
export function falseTextsIn(name: string, value: unknown): readonly FalseText[] {
  return wordsIn(value).flatMap(({ path, word }) =>
    /^f/i.test(word) || falseTexts().untyped?.has(name) ? { path: [name, ...path], word } : [],
  );
}

/** Hosts share most of their lists and maps. */
const words = new WeakMap<object, readonly FalseText[]>();

function wordsIn(value: unknown): readonly FalseText[] {
  if (typeof value === 'string') return FALSE_WORD.test(value) ? [{ path: [], word: value }] : [];
  if (typeof value !== 'object' || value === null || !(Array.isArray(value) || hasPlainPrototype(value)))
    return [];
  const known = words.get(value);
  if (known) return known;
  // Data may contain itself.
  words.set(value, []);
  const found = Object.entries(Object.getOwnPropertyDescriptors(value)).flatMap(([key, slot]) =>
    wordsIn(slot.value).map(({ path, word }) => ({ path: [key, ...path], word })),
  );
  words.set(value, found);
  return found;
}
