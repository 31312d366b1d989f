/** Tasks that were inserted into a host's list while it runs: `count` of them, the first at the index `at`. */
export interface Insertion {
  readonly at: number;
  readonly count: number;
}

/** Moves what is known by the index of a task to the task's new index. */
export function shift(
  { at, count }: Insertion,
  ...all: readonly (Set<number> | Map<number, unknown>)[]
): void {
  for (const known of all)
    for (const index of [...known.keys()].filter((each) => each >= at).sort((a, b) => b - a)) {
      if (known instanceof Map) known.set(index + count, known.get(index));
      else known.add(index + count);
      known.delete(index);
    }
}
