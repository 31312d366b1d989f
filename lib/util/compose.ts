/** Runs around some work. `next` does that work, with the same arguments unless it gets others. */
export type Wrapper<Args extends readonly unknown[], Result> = (
  ...given: [...Args, next: (...others: Args | []) => Promise<Result>]
) => Promise<Result>;

/** A wrapper as its caller sees it: `work` gets the arguments that the last wrapper has passed on. */
type Composed<Own> = Own extends (...given: [...infer Args, never]) => infer Result
  ? (...given: [...Args, work: (...args: Args) => Result]) => Result
  : never;

type Callable = (...given: unknown[]) => unknown;

/** One wrapper for the wrappers that have this name. The first is the outermost. It adds no turn of the event loop. */
export function compose<Owner, Name extends keyof Owner>(
  owners: readonly Owner[],
  name: Name,
): Composed<NonNullable<Owner[Name]>> {
  const composed: Callable = (...given) => {
    const work = given.at(-1) as Callable;
    const from =
      (start: number, known: unknown[]): Callable =>
      (...others) => {
        const args = others.length > 0 ? others : known;
        for (let at = start; at < owners.length; at += 1) {
          const wrapper = owners[at]?.[name] as Callable | undefined;
          if (wrapper) return wrapper(...args, from(at + 1, args));
        }
        return work(...args);
      };
    return from(0, given.slice(0, -1))();
  };
  return composed as unknown as Composed<NonNullable<Owner[Name]>>;
}
