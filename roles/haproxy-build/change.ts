import { setTimeout as sleep } from 'node:timers/promises';
import {
  flushHandlers,
  type HostView,
  lines,
  type RoleHost,
  reload,
  restart,
  type Script,
  type StepContext,
  sh,
  type Task,
} from '../../lib/index.ts';
import { findingsOf, type Scope, tryClients } from '../domain/client-test/try-clients.ts';
import { failedError } from '../domain/errors.ts';
import { askDeployedHaproxy, type DeployedHaproxy } from '../domain/haproxy/facts/deployed.ts';
import { listensOn } from '../domain/haproxy/facts/greeting.ts';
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
import { askDeployedKeepalived, type DeployedKeepalived } from '../domain/keepalived/deployed.ts';
import { virtualAddresses } from '../domain/keepalived/instances.ts';
import { priorities, rankOf } from '../domain/keepalived/priority.ts';
import { type Component, returnScript, takeOut } from '../domain/markers/out-of-service.ts';
import { askBroker } from '../domain/rabbitmq/node/snapshot.ts';
import { afterProxies } from '../domain/rolling/brokers/both-sides.ts';
import { serverOn } from '../domain/rolling/brokers/components.ts';
import type { ProxyChange } from '../domain/rolling/proxies/change.ts';
import { ALWAYS } from '../domain/rolling/sequence.ts';
import { type Route, routesOf, tryRoutes } from '../domain/routes/links.ts';
import { askListeners } from '../domain/routes/listeners.ts';
import { clientsSettings } from '../domain/settings/clients.ts';
import { backendsOf, bindAddressesOf, type HaproxyVars } from '../domain/settings/haproxy.ts';
import { type KeepalivedVars, keepalivedSettings, managesKeepalived } from '../domain/settings/keepalived.ts';
import { wantedHealthPorts } from '../domain/shared-settings/sides/haproxy.ts';
import { varsOf } from '../domain/vars-of.ts';
import { askCheckedBroker, listensForVips, reachesBroker } from './client-tests.ts';
import { verifiedReload } from './reload.ts';

/** Milliseconds between two tries. */
const PAUSE = 2000;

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

/**
 * Runs the client check on changed proxies, while they can still be rolled back.
 * @throws PlayError `failed` if clients fail there, although they work at the brokers
 */
export async function testLogins(
  context: Pick<StepContext<unknown>, 'query' | 'group'>,
  proxies: readonly HostView[],
  vips: readonly string[],
): Promise<void> {
  const configured = new Set(proxies.map(({ name }) => name));
  const brokers = [...new Set(proxies.flatMap((proxy) => backendsOf(proxy, context)))];
  const nodes = await context.query(brokers, askBroker);
  const without = brokers.filter(({ name }) => !nodes.get(name)?.live?.running);
  const failures = async (scope: Scope) =>
    findingsOf((await tryClients(context, { ...scope, without, configured, vips })).ports, 'broken');
  const until =
    performance.now() + (proxies[0]?.setting(clientsSettings, 'rabbit_clients_within') ?? 0) * 1000;
  for (;;) {
    const isLast = performance.now() >= until;
    const broken = await failures({ brokers: [], proxies });
    // A rollback of HAProxy does not repair the brokers. The final client check reports them.
    if (broken.length === 0 || (await failures({ brokers, proxies: [] })).length > 0) return;
    if (isLast)
      throw failedError(`clients fail with the new configuration of ${[...configured].join(', ')}`, {
        why: broken.join('\n'),
        next: 'correct the haproxy_* variables, and run this again',
      });
    await sleep(PAUSE);
  }
}

/**
 * HAProxy changes first, and a rollback of Keepalived does not undo that. So HAProxy must also work with Keepalived's previous files.
 * @throws PlayError `failed` if a rollback of Keepalived after this change of HAProxy would cause an outage
 */
export async function requireSafeRollback<V>({ hosts, query }: StepContext<V>): Promise<void> {
  const managed = hosts.filter(managesKeepalived);
  const [haproxies, keepaliveds] = await Promise.all([
    query(managed, askDeployedHaproxy),
    query(managed, askDeployedKeepalived),
  ]);
  for (const host of managed) {
    const [haproxy, keepalived] = [haproxies.get(host.name), keepaliveds.get(host.name)];
    if (haproxy === undefined || keepalived === undefined) continue;
    requireOldAddresses(host, haproxy, keepalived);
    if (keepalived.isUnfinished) requireOldHealthPort(host, haproxy);
  }
}

function requireOldAddresses(
  host: HostView,
  { addresses }: DeployedHaproxy,
  { vips }: DeployedKeepalived,
): void {
  const isBound = (vip: string) => ['*', '0.0.0.0', '::', vip].some((each) => addresses.includes(each));
  const lost = vips.filter((vip) => isBound(vip) && !listensOn(host, vip));
  const added = virtualAddresses([host]).filter((vip) => listensOn(host, vip) && !vips.includes(vip));
  if (lost.length === 0 || added.length === 0) return;
  const both = { haproxy_front_bind: '*', haproxy_front_addresses: [...bindAddressesOf(host), ...lost] };
  throw failedError(
    `HAProxy on ${host.name} would stop listening on ${lost.join(', ')} before Keepalived has ${added.join(', ')}`,
    { next: `first run ts-play site.ts -e '${JSON.stringify(both)}', then ts-play site.ts` },
  );
}

function requireOldHealthPort(host: HostView, { healthPorts: [port] }: DeployedHaproxy): void {
  if (port === undefined || wantedHealthPorts(host).includes(port)) return;
  throw failedError(
    `the health port of ${host.name} cannot change while a change of Keepalived is unfinished`,
    {
      next: `first run ts-play site.ts -e haproxy_health_port=${port} -e keepalived_check_port=${port}, then ts-play site.ts`,
    },
  );
}
