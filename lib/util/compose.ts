/** Runs around some work. `next` does that work, with the same arguments unless it gets others. */
export type Wrapper<Args extends readonly unknown[], Result> = (
  ...given: [...Args, next: (...others: Args | []) => Promise<Result>]
) => Promise<Result>;

/** One wrapper for all of these. The first is the outermost. It adds no turn of the event loop. */
export function compose<Args extends readonly unknown[], Result>(
  wrappers: readonly (Wrapper<Args, Result> | undefined)[],
): (...given: [...Args, work: (...args: Args) => Promise<Result>]) => Promise<Result> {
  const all = wrappers.filter((wrapper) => wrapper !== undefined);
  return (...given) => {
    const work = given.at(-1) as (...args: Args) => Promise<Result>;
    const from = (index: number, args: Args): Promise<Result> => {
      const next = (...others: Args | []) => from(index + 1, others.length > 0 ? (others as Args) : args);
      return all[index]?.(...args, next) ?? work(...args);
    };
    return from(0, given.slice(0, -1) as unknown as Args);
  };
}
