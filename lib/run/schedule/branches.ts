import type { BranchPart } from '../../model/flow/branch.ts';
import { groupAdjacent } from '../../util/group-adjacent.ts';
import type { OmitOptions } from '../options.ts';

/** Plays or steps that run one after the other, or branches that run side by side. */
export type Section<T> = { readonly items: readonly T[] } | { readonly branches: readonly BranchOf<T>[] };

export interface BranchOf<T> {
  /** Different for branches that run at the same time. Empty for the first one, which keeps the shells of its parent. */
  readonly key: string;
  readonly sections: readonly Section<T>[];
}

/**
 * Restores the structure of a list from the marks of `parallel`. With `--start-at-task` there are no branches: it would depend
 * on their speed which tasks come before that one.
 */
export function sectionsOf<T>(
  all: readonly T[],
  marksOf: (item: T) => readonly BranchPart[] | undefined,
  { startAtTask }: OmitOptions,
): readonly Section<T>[] {
  const split = (list: readonly T[], depth: number): readonly Section<T>[] => {
    const markOf = (item: T) => marksOf(item)?.[depth];
    return groupAdjacent(list, (item) => markOf(item)?.parallel ?? 'none').map((items) => {
      if (markOf(items[0]) === undefined) return { items };
      const branches = groupAdjacent(items, (item) => markOf(item)?.branch).map((own, index) => ({
        key: index === 0 ? '' : `/${depth}.${index}`,
        sections: split(own, depth + 1),
      }));
      return { branches };
    });
  };
  return startAtTask === undefined ? split(all, 0) : [{ items: all }];
}
