import type { StepContext } from '../../lib/index.ts';
import { withMembers } from './with-members.ts';

type Querying = Pick<StepContext<unknown>, 'query'>;

const never = (): Promise<never> => new Promise(() => {});
const ignore = (): void => {};

/**
 * Sends the first queries of a step or a gate whose call has to wait for another query, so that all share a round trip. The run caches
 * the answers for the real call, which also reports any error. This call has no other effect, and never continues.
 * @returns the queries, which the function adds until it waits for one
 */
export function askEarly<C extends Querying>(
  work: (context: C) => unknown,
  context: C,
): readonly Promise<unknown>[] {
  const queries: Promise<unknown>[] = [];
  const query: Querying['query'] = (hosts, fact) => {
    if (!fact.fresh) queries.push(context.query(hosts, fact).catch(ignore));
    return never();
  };
  const silent = { warn: ignore, report: ignore, handOff: ignore, download: never, differing: never };
  const members: object = { ...silent, query };
  Promise.try(work, withMembers(context, members as Partial<C>)).catch(ignore);
  return queries;
}
