import type { HostView, NoVars, StepBody, StepContext, Task } from '../../../../lib/index.ts';
import { brokerOf } from '../../haproxy/facts/servers.ts';
import { putBack } from '../../markers/out-of-service.ts';
import { restarted } from '../../rabbitmq/boot/restarted.ts';
import { askHealth } from '../../rabbitmq/health/health.ts';
import { askUnfinished } from '../../rabbitmq/rollback/previous-settings.ts';
import { namesOn } from '../../routes/links.ts';
import { returnToService } from '../sequence.ts';
import type { Wants } from './both-sides.ts';
import { brokerBack, keepalived, maintenance, recordRemoved, serverOn } from './components.ts';
import { runOn } from './phases.ts';
import { controlled, isOnlyProxy, proxyStates } from './proxies.ts';
import { triedRoutes } from './switching.ts';
import { ownAlarms, settingsRollback, startedAgain, withoutAlarm } from './trial.ts';

/**
 * Returns to service whatever a failed or interrupted run has marked as taken out. Tasks that can't fail because of a broken broker
 * come first: HAProxy sends no clients to a broker that doesn't answer.
 * @param isUntested keeps the record of the restart, and with it the previous settings
 */
export function recoverBroker(
  host: Parameters<typeof brokerOf>[0],
  proxies: readonly string[],
  isUntested = false,
): readonly Task[] {
  return [
    ...proxies.map((on) => putBack(serverOn(brokerOf(host), on), { on })),
    putBack(keepalived),
    brokerBack({}, { timeLimit: 900 }),
    putBack(maintenance),
    ...(isUntested ? [] : [recordRemoved(host.name)]),
  ];
}

/** Recovery before an operation. Unless the operation restarts the brokers, untested settings are left to site.ts. */
export function recoverForOperation(
  proxyGroup: string,
  { restarts }: { restarts: boolean },
): StepBody<NoVars> {
  return async (context) => {
    const [proxies, unfinished] = await Promise.all([
      proxyStates(context, proxyGroup),
      restarts ? [] : context.query(context.hosts, askUnfinished),
    ]);
    const untested = [...unfinished].flatMap(([name, state]) => (state && state !== 'begun' ? name : []));
    for (const name of untested)
      context.warn(`${name} has untested settings from an interrupted run: run ts-play site.ts`);
    return (host) =>
      isOnlyProxy(host, proxyGroup)
        ? [putBack(keepalived)]
        : recoverBroker(host, controlled(proxies), untested.includes(host.name));
  };
}

/**
 * Recovery for the roles of site.ts. A broker with untried settings keeps its record, so that it
 * has the next cycle, and gets clients only from the proxies that it serves.
 * @param mayGoBack whether such a broker gets its previous settings if it does not boot, or has an alarm
 */
export async function recoverForRole<V>(
  context: StepContext<V>,
  proxyGroup: string,
  wants: Wants,
  mayGoBack: boolean,
): Promise<readonly Task[]> {
  const { playHosts, hosts, query } = context;
  const answers = await query(playHosts, askUnfinished);
  // Untried settings are left to the role that manages their files.
  const left = playHosts.filter(({ name }) =>
    wants.size > 0 ? answers.get(name) : answers.get(name) === 'begun',
  );
  if (left.length === 0) return [];
  const [states, routes, health] = await Promise.all([
    proxyStates(context, proxyGroup),
    triedRoutes(context, proxyGroup),
    query(left, askHealth),
  ]);
  const proxies = controlled(states);
  const tasksOf = (host: HostView): readonly Task[] => {
    const { name } = host;
    if (answers.get(name) === 'begun') return recoverBroker(host, proxies);
    const broken = routes.filter(({ broker, fault }) => broker.name === name && fault !== undefined);
    const usable = proxies.filter((proxy) => !namesOn('proxy', broken).includes(proxy));
    const parts = recoverBroker(host, usable, true);
    if (!mayGoBack) return parts;
    const others = hosts.map((each) => each.name).filter((each) => each !== name);
    const trial = (change: readonly Task[]) =>
      returnToService({
        change,
        verify: [withoutAlarm(name)],
        rollback: settingsRollback(name, others, recoverBroker(host, proxies)),
      });
    const want = wants.get(name);
    // With an alarm it would never get its cycle. This run may have corrected its files, so it loads them before it is evaluated.
    if (want && ownAlarms(health.get(name)).length > 0) return [...trial([restarted(want)]), ...parts];
    return [...parts, ...trial(answers.get(name) === 'failing' ? [startedAgain(name)] : [])];
  };
  return left.flatMap((host) => runOn(host.name, tasksOf(host)));
}
