import type { Current } from '../current.ts';
import type { Difference, PathDifference } from '../differences.ts';
import type { History } from '../history.ts';

/** A plan while its rules are applied. */
export interface Draft {
  readonly history: History;
  readonly current: Current;
  /** The paths that would be restored. */
  readonly restored: ReadonlyMap<string, PathDifference>;
  /** The paths and values that are known to stay. */
  readonly kept: readonly Difference[];
  /** Files without a copy that the run removed on this host as another user. */
  readonly removedElsewhere: readonly string[];
}

/** Returns a function that tells why a difference must stay; undefined if the rule allows restoring it. */
export type Rule<T = Difference> = (draft: Draft) => (difference: T) => string | undefined;

/** A rule that allows all values. */
export function pathRule(rule: Rule<PathDifference>): Rule {
  return (draft) => {
    const check = rule(draft);
    return (difference) => (difference.kind === 'path' ? check(difference) : undefined);
  };
}

export function pathsIn(differences: readonly Difference[]): readonly PathDifference[] {
  return differences.filter((each) => each.kind === 'path');
}
