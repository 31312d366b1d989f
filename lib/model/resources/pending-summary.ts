import type { Pending } from './pending.ts';

/**
 * Returns a function that summarises the tasks that check mode did not apply. Each task asks about all earlier ones, and their
 * list only grows, so a call adds only those that are new.
 */
export function pendingSummary<Summary>(
  empty: () => Summary,
  add: (summary: Summary, task: Pending, at: number) => void,
): (pending: readonly Pending[]) => Summary {
  const known = new WeakMap<readonly Pending[], { readonly summary: Summary; readonly count: number }>();
  return (pending) => {
    const { summary, count } = known.get(pending) ?? { summary: empty(), count: 0 };
    for (const [offset, task] of pending.slice(count).entries()) add(summary, task, count + offset);
    known.set(pending, { summary, count: pending.length });
    return summary;
  };
}
