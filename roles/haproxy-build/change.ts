import {
  flushHandlers,
  lines,
  type RoleHost,
  reload,
  restart,
  type Script,
  type StepContext,
  sh,
  type Task,
} from '../../lib/index.ts';
import { brokerOf } from '../domain/haproxy/facts/servers.ts';
import {
  ADMIN_UNIT,
  CHECK_LOGIN,
  CONFIG,
  homeFolder,
  OLD_WORKER_FILES,
  PEM,
  PROFILE,
  UNIT,
  USERS,
} from '../domain/haproxy/paths.ts';
import { CHECK, checkScriptTask } from '../domain/keepalived/check-script.ts';
import { askDeployedKeepalived } from '../domain/keepalived/deployed.ts';
import { priorities, rankOf } from '../domain/keepalived/priority.ts';
import { type Component, returnScript, takeOut } from '../domain/markers/out-of-service.ts';
import { afterProxies } from '../domain/rolling/brokers/both-sides.ts';
import { serverOn } from '../domain/rolling/brokers/components.ts';
import type { ProxyChange } from '../domain/rolling/proxies/change.ts';
import { ALWAYS } from '../domain/rolling/sequence.ts';
import { type Route, routesOf, tryRoutes } from '../domain/routes/links.ts';
import { askListeners } from '../domain/routes/listeners.ts';
import type { HaproxyVars } from '../domain/settings/haproxy.ts';
import { type KeepalivedVars, keepalivedSettings, managesKeepalived } from '../domain/settings/keepalived.ts';
import { varsOf } from '../domain/vars-of.ts';
import { askCheckedBroker, listensForVips, reachesBroker } from './client-tests.ts';
import { requireSafeRollback } from './keepalived-rollback.ts';
import { testLogins } from './logins.ts';
import { verifiedReload } from './reload.ts';

const FILES = [CONFIG, USERS, PEM, CHECK_LOGIN, UNIT, ADMIN_UNIT, PROFILE, ...OLD_WORKER_FILES];

const serverOf = ({ broker, proxy }: Route): Component => serverOn(brokerOf(broker), proxy.name);

/** How running proxies get a new configuration. A reload keeps their connections, so no virtual IP has to move. */
export async function haproxyChange(context: StepContext<HaproxyVars>): Promise<ProxyChange<HaproxyVars>> {
  const [routes, keepaliveds] = await Promise.all([
    routesOf(context, context.hosts),
    context.query(context.hosts.filter(managesKeepalived), askDeployedKeepalived),
    requireSafeRollback(context),
  ]);
  const hasBroker = !context.check && (await isAnyBrokerServing(context, routes));
  // Check mode predicts these drains in the step that sends clients to the ready brokers.
  const mismatched = context.check ? [] : await mismatchedRoutes(context, routes);
  return {
    isSimultaneous: false,
    ...(hasBroker && { testLogins }),
    cycleOf({ host, tasks, isUnfinished }, heldVips) {
      const isOwn = ({ proxy }: Route) => proxy.name === host.name;
      const drains = mismatched.filter(isOwn);
      // An unfinished change may have drained them already.
      const returning = drains.filter(({ isOut, isDrained }) => !isDrained && (isUnfinished || !isOut));
      const drained = routes.filter(
        (route) => isOwn(route) && (route.isOut || route.isDrained) && !returning.includes(route),
      );
      const checkPort = keepaliveds.get(host.name)?.checkPort;
      const following = checkFollows(host, checkPort, rankOf(host.name, priorities(context.playHosts)));
      return {
        paths: [...FILES, homeFolder(host.vars.haproxy_root), ...(checkPort ? [CHECK] : [])],
        change: [
          ...tasks,
          flushHandlers(ALWAYS),
          ...following,
          ...drains.map((route) => takeOut(serverOf(route), ALWAYS)),
        ],
        verify: [...listensForVips(host), ...(hasBroker ? reachesBroker(host, heldVips) : [])],
        activate: activate(drained, returning),
      };
    },
  };
}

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

/** While no broker serves clients, a failed connection says nothing about the new configuration. */
async function isAnyBrokerServing(
  context: StepContext<HaproxyVars>,
  routes: readonly Route[],
): Promise<boolean> {
  const [tried, checked] = await Promise.all([
    tryRoutes(context, routes),
    context.query(context.playHosts, askCheckedBroker),
  ]);
  return (
    [...checked.values()].includes(true) && tried.some(({ fault, wantedFault }) => !fault || !wantedFault)
  );
}

/** Keepalived would release the virtual IPs before its own role has written the new health port. */
function checkFollows(
  host: RoleHost<HaproxyVars>,
  checked: number | undefined,
  rank: number,
): readonly Task[] {
  const port = host.vars.haproxy_health_port;
  const wanted = host.setting(keepalivedSettings, 'keepalived_check_port') ?? port;
  if (checked === undefined || checked === port || wanted !== port) return [];
  return [checkScriptTask({ ...host, vars: varsOf<KeepalivedVars>(host, keepalivedSettings) }, rank)];
}

/**
 * @param drained the servers to drain again, because a reload resets their state
 * @param returning the servers that were drained only for the new configuration
 */
function activate(drained: readonly Route[], returning: readonly Route[]): Script {
  return lines(
    sh`systemctl is-active -q haproxy.service || restored=haproxy.service
case $restored in
  '') ;;
  *.service | *.service' '*)
    systemctl daemon-reload
    ${restart('haproxy').script} ;;
  *) ${verifiedReload(reload('haproxy')).script} ;;
esac`,
    ...drained.map((route) => serverOf(route).remove),
    ...returning.map((route) => returnScript(serverOf(route))),
  );
}
