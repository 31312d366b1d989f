import type { Traced } from '../../util/caller.ts';
import { getOrInsert } from '../../util/get-or-insert.ts';
import { Script } from '../../util/sh.ts';
import { isEngineError } from '../../util/stack.ts';

/** Who has written the templates of a script. */
export interface Authors {
  /** The outermost scripts in it that are not ts-play's. */
  readonly theirs: readonly Script[];
  /** Whether ts-play has written any of the code around them. */
  readonly hasOurs: boolean;
}

const known = new WeakMap<Traced, boolean>();

/** Whether the template that made a script stands in ts-play or in one of its roles. */
function isOurs(place: Traced): boolean {
  return getOrInsert(known, place, () => isEngineError(place));
}

export function authorsOf(script: Script): Authors {
  const { source } = script;
  if (source === undefined || (source.place && !isOurs(source.place)))
    return { theirs: [script], hasOurs: false };
  const inner = source.values.filter((value) => value instanceof Script).map(authorsOf);
  return {
    theirs: inner.flatMap(({ theirs }) => theirs),
    hasOurs: source.place !== undefined || inner.some(({ hasOurs }) => hasOurs),
  };
}
