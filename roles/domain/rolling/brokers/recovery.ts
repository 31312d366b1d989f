import type { HostView, StepContext, Task } from '../../../../lib/index.ts';
import { askHealth } from '../../rabbitmq/facts/health.ts';
import { askUnfinished } from '../../rabbitmq/rollback/previous-settings.ts';
import { restarted } from '../../rabbitmq/tasks/restarted.ts';
import { namesOn } from '../../routes/links.ts';
import { returnToService } from '../sequence.ts';
import type { Wants } from './both-sides.ts';
import { putBackAll, putBackParts } from './components.ts';
import { runOn } from './phases.ts';
import { controlled, proxyStates } from './proxies.ts';
import { triedRoutes } from './switching.ts';
import { ownAlarms, settingsRollback, startedAgain, withoutAlarm } from './trial.ts';

/**
 * Puts back into service what an earlier run or step left out of it. A broker with untried settings keeps its record, so that it
 * has the next turn, and gets clients only from the proxies that it serves.
 * @param mayGoBack whether such a broker gets its previous settings if it does not boot, or has an alarm
 */
export async function repairTasks<V>(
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
    if (answers.get(name) === 'begun') return putBackAll(host, proxies);
    const unused = namesOn(
      'proxy',
      routes.filter(({ broker, fault }) => broker.name === name && fault !== undefined),
    );
    const parts = putBackParts(
      host,
      proxies.filter((proxy) => !unused.includes(proxy)),
    );
    if (!mayGoBack) return parts;
    const others = hosts.map((each) => each.name).filter((each) => each !== name);
    const trial = (change: readonly Task[]) =>
      returnToService({
        change,
        verify: [withoutAlarm(name)],
        rollback: settingsRollback(name, others, putBackAll(host, proxies)),
      });
    const want = wants.get(name);
    // With an alarm it would never get its turn. This run may have corrected its files, so it loads them before it is judged.
    if (want && ownAlarms(health.get(name)).length > 0) return [...trial([restarted(want)]), ...parts];
    return [...parts, ...trial(answers.get(name) === 'failing' ? [startedAgain(name)] : [])];
  };
  return left.flatMap((host) => runOn(host.name, tasksOf(host)));
}
