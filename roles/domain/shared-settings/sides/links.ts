import type { HostView } from '../../../../lib/index.ts';
import { linkTitle } from '../../haproxy/facts/reach.ts';
import { BROKER_CONFIG, HAPROXY } from '../../role-parts.ts';
import {
  isChanging,
  needsBothSides,
  type Route,
  routesOf,
  tryRoutes,
  willServe,
} from '../../routes/links.ts';
import { askListeners } from '../../routes/listeners.ts';
import { type Context, factOf, NOTHING, type Side } from '../model.ts';

async function changingRoute(
  proxy: HostView,
  { name }: HostView,
  context: Context,
): Promise<Route | undefined> {
  return (await routesOf(context, [proxy])).find((route) => route.broker.name === name && isChanging(route));
}

/** The address, port and PROXY protocol setting with which a proxy connects to a broker. */
export const usedLink: Side<string> = {
  program: 'HAProxy',
  parts: [HAPROXY],
  isPerPeer: true,
  async read(proxy, context, broker) {
    const route = await changingRoute(proxy, broker, context);
    if (route === undefined) return NOTHING;
    const { link, wanted } = route;
    return {
      deployed: linkTitle(link),
      after: (isSelected) => linkTitle(isSelected(HAPROXY) ? wanted : link),
    };
  },
};

/** Which of a proxy's old and new links the broker serves. The proxy tries both. */
export const servedLinks: Side<readonly string[]> = {
  program: 'RabbitMQ',
  parts: [BROKER_CONFIG],
  isPerPeer: true,
  async read(broker, context, proxy) {
    const route = await changingRoute(proxy, broker, context);
    if (route === undefined) return NOTHING;
    const [[tried], listeners] = await Promise.all([
      tryRoutes(context, [route]),
      factOf(broker, context, askListeners),
    ]);
    if (tried === undefined) return undefined;
    const { link, wanted, fault, wantedFault } = tried;
    const links = (servesOld: boolean, servesNew: boolean) =>
      [...(servesOld ? [link] : []), ...(servesNew ? [wanted] : [])].map(linkTitle);
    return {
      deployed: links(!fault, !wantedFault),
      after: (isSelected) =>
        links(
          !fault && !(isSelected(BROKER_CONFIG) && needsBothSides(route)),
          !wantedFault || (isSelected(BROKER_CONFIG) && willServe(route, listeners)),
        ),
    };
  },
};
