import type { Step } from '../../lib/index.ts';

/** One step from several parts. They read their facts in the same round trip, and a host gets their tasks in order. */
export function together<V>(...parts: readonly Step<V>[]): Step<V> {
  return async (context) => {
    const layouts = await Promise.all(parts.map((part) => part(context)));
    return (host) => layouts.flatMap((layout) => layout(host));
  };
}
