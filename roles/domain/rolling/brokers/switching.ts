import type { Gate, HostView, StepContext, Task } from '../../../../lib/index.ts';
import { brokerOf } from '../../haproxy/facts/servers.ts';
import { CONFIG } from '../../haproxy/paths.ts';
import { namesFollowed } from '../../haproxy/tasks/names-followed.ts';
import { drainStates, lasting } from '../../markers/drained.ts';
import { isTakenOutBy, putBack, takeOut } from '../../markers/out-of-service.ts';
import { needsRestart, timesOf } from '../../rabbitmq/boot/restarted.ts';
import { hasResource } from '../../resources.ts';
import {
  isChanging,
  namesOn,
  needsBothSides,
  type Route,
  routesTo,
  type Tried,
  tryRoutes,
} from '../../routes/links.ts';
import { accepts, askListeners, CONF } from '../../routes/listeners.ts';
import { PARTIAL_CLUSTER } from '../../self-contained-steps.ts';
import { afterProxies } from './both-sides.ts';
import { serverOn } from './components.ts';

type Context = Pick<StepContext<unknown>, 'group' | 'query' | 'playHosts' | 'pending'>;

/** The routes to the brokers of the play, as they work now. */
export async function triedRoutes(context: Context, proxyGroup: string): Promise<readonly Tried[]> {
  const routes = await routesTo(context, proxyGroup, context.playHosts);
  // In check mode, the proxies may have had their turn.
  const isWritten = ({ proxy }: Route) =>
    context.pending(proxy.name).some((each) => hasResource(each, `file ${CONFIG}`));
  return tryRoutes(
    context,
    routes.map((route) => (isWritten(route) ? { ...route, link: route.wanted } : route)),
  );
}

/** Whether the proxy can't use the broker after its restart until the proxy has changed too. */
export function isLagging(route: Tried): boolean {
  return needsBothSides(route) || (isChanging(route) && route.fault !== undefined);
}

/**
 * Which brokers restart before the proxies change. A broker accepts connections either with the PROXY protocol or without it, and
 * HAProxy checks all its servers in one way. So half of the brokers that change go first, then the proxies, then the other brokers:
 * each proxy always has one that it can use. This is decided from what runs, so that a run continues where another has ended.
 * @param due the members that have to restart, in their order
 */
export function beforeProxies<H extends HostView>(routes: readonly Tried[], due: readonly H[]): readonly H[] {
  const lagging = routes.filter(isLagging);
  if (lagging.length === 0) return due;
  const changing = namesOn('broker', lagging);
  const unready = namesOn(
    'broker',
    lagging.filter(({ wantedFault }) => wantedFault !== undefined),
  );
  const needed = Math.max(1, Math.floor(changing.length / 2)) - (changing.length - unready.length);
  return due.filter(({ name }) => unready.includes(name)).slice(0, Math.max(0, needed));
}

/**
 * For proxies that have changed: tasks that give clients to the brokers that a run has drained and that serve them, and none to those
 * that still wait for their restart. Not every health check sees the difference.
 */
export async function admitReady(
  context: Pick<StepContext<unknown>, keyof Context | 'check' | 'received'>,
  routes: readonly Route[],
): Promise<(proxy: string) => readonly Task[]> {
  const { check, pending } = context;
  const waiting = await context.received(afterProxies, () => new Map());
  const serverOf = ({ broker, proxy }: Route) => serverOn(brokerOf(broker), proxy.name);
  const isPending = (route: Route) => isTakenOutBy(pending(route.proxy.name), serverOf(route));
  const isOut = (route: Route) => route.isOut || isPending(route);
  const isWaiting = ({ broker }: Route) => waiting.has(broker.name);
  if (!routes.some((route) => isOut(route) || isWaiting(route))) return () => [];
  const tried = await tryRoutes(context, routes);
  const serves = (route: Tried) =>
    isPending(route) || (check ? route.wantedFault : route.fault) === undefined;
  return (proxy) => {
    const own = tried.filter((route) => route.proxy.name === proxy);
    if (!own.some(serves)) return [];
    return [
      ...own
        .filter((route) => isOut(route) && serves(route))
        .map((route) => ({
          ...putBack(serverOf(route)),
          isAuxiliary: isPending(route),
          ...(isPending(route) && { followUpFor: route.broker.name }),
        })),
      ...own.filter((route) => isWaiting(route) && !serves(route)).map((route) => takeOut(serverOf(route))),
    ];
  };
}

/** Drains the servers of drained brokers again after a reload, and returns them to service on a proxy that has missed undrain.ts. */
export async function followDrains(
  context: Context,
  routes: readonly Route[],
): Promise<(proxy: string) => readonly Task[]> {
  const marked = routes.filter(({ isDrained }) => isDrained);
  const drained = await drainStates(
    context,
    marked.map(({ broker }) => broker),
  );
  const taskOf = ({ broker, proxy }: Route): Task => {
    const server = lasting(serverOn(brokerOf(broker), proxy.name));
    if (drained.get(broker.name) === false) return putBack(server);
    const mayReload = context.pending(proxy.name).some(({ type }) => type === 'handler');
    const task = takeOut({
      ...server,
      mayReturn: mayReload ? 'a reload resets the state of the server' : undefined,
    });
    return mayReload ? { ...task, followUpFor: proxy.name } : task;
  };
  return (name) => marked.filter(({ proxy }) => proxy.name === name).map(taskOf);
}

/** Tasks for a proxy whose servers have host names: it uses the addresses that these have now. */
export function currentAddresses(routes: readonly Route[], on: string): readonly Task[] {
  const own = routes.filter(({ proxy }) => proxy.name === on);
  return namesFollowed(new Map(own.map(({ server, link }) => [server, link])));
}

/** A restart makes no broker read a port, or a setting for the PROXY protocol, that the proxies don't have. */
export function noHalfSwitch(proxyGroup: string): Gate {
  return {
    name: 'brokers and proxies agree on the port and the PROXY protocol after the restart',
    allow: PARTIAL_CLUSTER,
    at: ['preflight'],
    async check(context) {
      const routes = await routesTo(context, proxyGroup, context.next);
      if (routes.length === 0) return [];
      const answers = await context.query(context.next, askListeners);
      const times = await context.query(context.next, timesOf([CONF]));
      const cut = routes.filter((route) => {
        const { broker, link } = route;
        const [running, found] = [answers.get(broker.name), times.get(broker.name)];
        if (running === undefined || found === undefined || !accepts(running, link)) return false;
        if (!needsRestart(found, { what: 'configuration', files: [CONF] }, [])) return false;
        const { file } = running;
        // The file does not show an address or a port that it has lost.
        const moves = needsBothSides(route) && link.proxyProtocol === route.wanted.proxyProtocol;
        return moves || !accepts(file.arePortsSet ? file : { ...file, ports: running.ports }, link);
      });
      return cut.length === 0
        ? []
        : [
            `rabbitmq.conf on ${namesOn('broker', cut).join(', ')} has a new value for the listeners or proxy_protocol, and the proxies have the old one: finish that change first with ts-play site.ts`,
          ];
    },
  };
}
