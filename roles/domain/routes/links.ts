import { defineFact, type HostView, type StepContext, sh } from '../../../lib/index.ts';
import { clusterAddresses } from '../cluster-address/resolve.ts';
import { askReach, type Link, linkTitle } from '../haproxy/facts/reach.ts';
import { BACKEND, clientAddress, serverName } from '../haproxy/names.ts';
import { serversIn } from '../haproxy/parse.ts';
import { CONFIG, LOADED, PID_FILE } from '../haproxy/paths.ts';
import { DRAINED } from '../markers/drained.ts';
import { OUT_FOLDER } from '../markers/out-of-service.ts';
import { askPrivatePorts } from '../rabbitmq/network/private-ports.ts';
import { backendsOf, haproxySettings, managesHaproxy } from '../settings/haproxy.ts';
import { joinSettings } from '../settings/rabbitmq/join.ts';
import { hasPrivatePorts } from '../settings/rabbitmq/listeners.ts';
import { accepts, askListeners, isBoundTo, type Listeners, wantedListeners } from './listeners.ts';

/** A broker behind a running proxy that ts-play configures. */
export interface Route {
  readonly proxy: HostView;
  readonly broker: HostView;
  /** The name of its server in HAProxy. */
  readonly server: string;
  /** As HAProxy has loaded it. */
  readonly link: Link;
  /** According to the variables. */
  readonly wanted: Link;
  /** A run has drained the server, and not put it back yet. */
  readonly isOut: boolean;
  /** drain.ts has drained the server. */
  readonly isDrained: boolean;
}

export function wantedLink({ setting }: HostView, broker: HostView): Link {
  return {
    address: clientAddress(broker),
    port: setting(haproxySettings, 'haproxy_backend_port'),
    proxyProtocol: setting(haproxySettings, 'haproxy_proxy_protocol'),
  };
}

/** From the configuration that HAProxy has loaded. Empty if it does not run. */
const askLinks = defineFact<{ links: ReadonlyMap<string, Link>; out: readonly string[] }>({
  name: 'how HAProxy connects to the brokers',
  script: sh`if [ -e ${PID_FILE} ] || systemctl is-active -q haproxy; then
  f=${CONFIG}
  if [ "$f" -nt ${PID_FILE} ] && [ ${LOADED} -nt ${PID_FILE} ]; then f=${LOADED}; fi
  sed -n '/^listen ${BACKEND}$/,/^[a-z]/{/^    server /p;}' "$f" 2>/dev/null
  for mark in ${OUT_FOLDER}/*server-*; do
    if [ -e "$mark" ]; then echo "out \${mark##*/}"; fi
  done
fi`,
  parse: ({ stdout }) => ({
    links: new Map(
      serversIn(stdout.split('\n')).flatMap(({ name, address, port, proxyProtocol }) =>
        port ? [[name, { address, port, proxyProtocol }]] : [],
      ),
    ),
    out: stdout.match(/(?<=^out ).+$/gm) ?? [],
  }),
});

type Context = Pick<StepContext<unknown>, 'group' | 'query'>;

/** The proxies of a group that send clients to this broker. */
export function proxiesBefore(context: Context, proxyGroup: string, broker: string): readonly HostView[] {
  return context
    .group(proxyGroup)
    .filter((proxy) => backendsOf(proxy, context).some(({ name }) => name === broker));
}

/** The routes of these proxies. A configuration from before ts-play may have other names for the servers. */
export async function routesOf(context: Context, proxies: readonly HostView[]): Promise<readonly Route[]> {
  const managed = proxies.filter(managesHaproxy);
  const brokers = managed.flatMap((proxy) => backendsOf(proxy, context));
  const [answers, addressed] = await Promise.all([
    context.query(managed, askLinks),
    clusterAddresses(context, brokers, 'ssh'),
  ]);
  return proxies.flatMap((proxy) => {
    const { links = [], out = [] } = answers.get(proxy.name) ?? {};
    return backendsOf(proxy, context).flatMap((broker) => {
      const [wanted, own] = [wantedLink(proxy, addressed(broker)), serverName(broker.name)];
      const [server, link] =
        [...links].find(([name]) => name === own) ??
        [...links].find(([, { address }]) => address === wanted.address) ??
        [];
      const marks = {
        isOut: out.includes(`server-${own}`),
        isDrained: out.includes(`${DRAINED}-server-${own}`),
      };
      return server && link ? [{ proxy, broker, server, link, wanted, ...marks }] : [];
    });
  });
}

/** The routes to these brokers. */
export async function routesTo(
  context: Context,
  proxyGroup: string,
  brokers: readonly HostView[],
): Promise<readonly Route[]> {
  const names = brokers.map(({ name }) => name);
  const proxies = context
    .group(proxyGroup)
    .filter((proxy) => backendsOf(proxy, context).some(({ name }) => names.includes(name)));
  return (await routesOf(context, proxies)).filter(({ broker }) => names.includes(broker.name));
}

/** Whether the proxy has to connect in another way. */
export function isChanging({ link, wanted }: Route): boolean {
  return linkTitle(link) !== linkTitle(wanted);
}

/** Whether the variables of both sides agree on a new link, and the broker can't serve the old one with them. */
export function needsBothSides(route: Route): boolean {
  const { broker, link, wanted } = route;
  const listeners = wantedListeners(broker);
  const keeps =
    accepts(listeners, link) &&
    (link.address === wanted.address || isBoundTo(listeners, link)) &&
    !movesPrivatePorts(route);
  return isChanging(route) && accepts(listeners, wanted) && !keeps;
}

/** Whether the route follows a new cluster address. HAProxy's check may use the management port, which listens on only one address. */
function movesPrivatePorts({ broker, link, wanted }: Route): boolean {
  const hasOwnAddress = broker.setting(haproxySettings, 'haproxy_backend_address') !== undefined;
  return link.address !== wanted.address && hasPrivatePorts(broker) && !hasOwnAddress;
}

/** Whether the broker's variables make it serve a new link that it does not serve now. */
export function willServe(
  route: Route & Pick<Tried, 'isWantedClosed'>,
  running: Listeners | undefined,
): boolean {
  const { broker, link, wanted } = route;
  const isOnlyAddress = link.port === wanted.port && link.proxyProtocol === wanted.proxyProtocol;
  // A broker that listens on all its addresses would answer already, unless its firewall has to admit the proxy first.
  const mayAnswer = !route.isWantedClosed || broker.setting(joinSettings, 'rabbit_firewall') === 'manage';
  return (
    accepts(wantedListeners(broker), wanted) &&
    (running?.hasAddress === true || !isOnlyAddress || (movesPrivatePorts(route) && mayAnswer))
  );
}

/** A route, and why the running broker does not serve each of its links; undefined if it does. */
export interface Tried extends Route {
  readonly fault: string | undefined;
  readonly wantedFault: string | undefined;
  /** The proxy gets no answer on the wanted link. */
  readonly isWantedClosed?: boolean;
}

/** Tries the links from their proxies. The broker is asked too: a port with TLS answers with and without the PROXY protocol. */
export async function tryRoutes({ query }: Context, routes: readonly Route[]): Promise<readonly Tried[]> {
  const hosts = (side: 'proxy' | 'broker') => new Map(routes.map((route) => [route[side].name, route[side]]));
  const moving = new Map(routes.filter(movesPrivatePorts).map(({ broker }) => [broker.name, broker]));
  const [running, ports] = await Promise.all([
    query([...hosts('broker').values()], askListeners),
    query([...moving.values()], askPrivatePorts),
  ]);
  const all = [...hosts('proxy').values()].map(async (proxy) => {
    const own = routes.filter((route) => route.proxy.name === proxy.name);
    const links = own.flatMap(({ link, wanted }) => [link, wanted]);
    const faults = (await query([proxy], askReach(links))).get(proxy.name);
    if (faults === undefined) return [];
    return own.map((route, index) => {
      const listeners = running.get(route.broker.name);
      const bound = ports.get(route.broker.name)?.bound;
      const isElsewhere = (address: string) =>
        bound !== address && [route.link.address, route.wanted.address].includes(bound ?? '');
      const faultOf = ({ proxyProtocol, address }: Link, at: number) =>
        listeners && listeners.proxyProtocol !== proxyProtocol
          ? `it ${proxyProtocol ? 'does not expect' : 'expects'} the PROXY protocol`
          : (faults[at] ?? (isElsewhere(address) ? `its private ports listen on ${bound}` : undefined));
      return {
        ...route,
        fault: faultOf(route.link, 2 * index),
        wantedFault: faultOf(route.wanted, 2 * index + 1),
        isWantedClosed: faults[2 * index + 1] !== undefined,
      };
    });
  });
  return (await Promise.all(all)).flat();
}

/** The names of the brokers or the proxies of routes, each one once. */
export function namesOn(side: 'proxy' | 'broker', routes: readonly Route[]): readonly string[] {
  return [...new Set(routes.map((route) => route[side].name))];
}
