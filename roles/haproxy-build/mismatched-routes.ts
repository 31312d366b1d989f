import type { StepContext } from '../../lib/index.ts';
import { afterProxies } from '../domain/rolling/brokers/both-sides.ts';
import type { Route } from '../domain/routes/links.ts';
import { askListeners } from '../domain/routes/listeners.ts';

/**
 * The routes to brokers that get the proxy's new setting for the PROXY protocol only with a later restart. Their ports stay open, so
 * a health check may pass although each client fails. A proxy that has no other broker has no such routes.
 */
export async function mismatchedRoutes(
  context: Pick<StepContext<unknown>, 'query' | 'received'>,
  routes: readonly Route[],
): Promise<readonly Route[]> {
  const waiting = await context.received(afterProxies, () => new Map());
  const brokers = new Set(routes.map(({ broker }) => broker).filter(({ name }) => waiting.has(name)));
  const running = await context.query([...brokers], askListeners);
  const isMismatched = ({ broker, wanted }: Route) =>
    running.get(broker.name)?.proxyProtocol === !wanted.proxyProtocol;
  const hasOther = ({ proxy }: Route) =>
    routes.some((route) => route.proxy.name === proxy.name && !isMismatched(route));
  return routes.filter((route) => isMismatched(route) && hasOther(route));
}
