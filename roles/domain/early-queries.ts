import type { Step, StepContext } from '../../lib/index.ts';

const never = (): Promise<never> => new Promise(() => {});
const ignore = (): void => {};

/**
 * Sends the first queries of a step whose call has to wait for another query, so that all share a round trip. The run caches
 * the answers for the real call, which also reports any error. This call has no other effect, and never continues.
 * @returns the queries, which the step adds until it waits for one
 */
export function askEarly<V>(step: Step<V>, context: StepContext<V>): readonly Promise<unknown>[] {
  const queries: Promise<unknown>[] = [];
  const query: StepContext<V>['query'] = (hosts, fact) => {
    if (!fact.fresh) queries.push(context.query(hosts, fact).catch(ignore));
    return never();
  };
  const silent = { warn: ignore, report: ignore, handOff: ignore, download: never, differing: never };
  Promise.try(step, { ...context, ...silent, query }).catch(ignore);
  return queries;
}
