/** The keys of inputs whose values are inputs with optional properties themselves. */
type Nested = PlayKey | 'gates' | 'notify' | 'handlers' | 'retry' | 'vault' | 'facts';
type PlayKey = 'playbook' | 'plays' | 'first' | 'last';

/**
 * An input as a function accepts it: each optional property may also be `undefined`, which means the same as omitting it.
 * @typeParam V further values that the property `vars` accepts
 */
export type WithUndefined<T, V = never> = T extends (...args: never) => unknown
  ? T
  : T extends readonly (infer Item)[]
    ? readonly WithUndefined<Item>[]
    : Widened<T, V>;

/** The compiler's messages show this name. */
type Widened<T, V> = {
  [K in keyof T]:
    | (K extends Nested ? WithUndefined<T[K]> : T[K])
    | (K extends 'vars' ? V : never)
    | (object extends Pick<T, K> ? undefined : never);
};

/** An input without its undefined properties. Any other value stays the same, so that its check can reject it. */
export function withoutUndefined<T>(given: NoInfer<WithUndefined<T, unknown>>): T {
  if (!Object.values(given ?? {}).includes(undefined)) return given as T;
  const defined = Object.entries(Object(given)).filter(([, value]) => value !== undefined);
  return Object.setPrototypeOf(Object.fromEntries(defined), Object.getPrototypeOf(given));
}
