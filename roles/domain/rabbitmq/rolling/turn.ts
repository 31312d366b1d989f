import { check, type HostView, type StepContext, sh, type Task, until } from '../../../../lib/index.ts';
import { brokerOf } from '../../haproxy/facts/servers.ts';
import { virtualAddresses } from '../../keepalived/instances.ts';
import { deadLettersAtRisk, KEEP_DEAD_LETTERS } from '../dead-letters/gate.ts';
import { deadLettersHandedOver } from '../dead-letters/handover.ts';
import { askHealth } from '../facts/health.ts';
import { risksOfRestart } from '../rules/safety.ts';
import { BROKER_SERVICE } from '../scripts/commands.ts';
import { configSettings } from '../settings/config.ts';
import { keepalivedWith, maintenance, putBackHost, restarting, takeOutOfProxies } from './components.ts';
import { othersServe } from './last-server.ts';
import { putBack, takeOut } from './out-of-service.ts';
import { controlled, hasSubstitute, type ProxyState } from './proxies.ts';

interface Turn {
  readonly restart: readonly Task[];
  /** Whether an earlier turn may move a virtual address to this host, in check mode. */
  readonly mayMove: boolean;
  /** Proxies that can't use the broker after its restart. It stays drained there. */
  readonly lagging: readonly string[];
}

/** The tasks that restart one member of a cluster, for any host. */
export function turnOf(
  host: HostView,
  proxies: ReadonlyMap<string, ProxyState>,
  { restart, mayMove, lagging }: Turn,
): readonly Task[] {
  const { name } = host;
  const vips = virtualAddresses([host]);
  const following = controlled(proxies).filter((proxy) => !lagging.includes(proxy));
  return runOn(name, [
    safeToRestart(name, host.setting(configSettings, 'rabbit_config_restart_within')),
    ...othersServe(brokerOf(host), [...proxies.keys()]),
    takeOut(restarting, { title: 'record that the broker restarts' }),
    ...(vips.length > 0 && hasSubstitute(name, proxies) ? [takeOut(keepalivedWith(vips, mayMove))] : []),
    ...takeOutOfProxies(host, controlled(proxies)),
    deadLettersHandedOver(),
    takeOut(maintenance, { timeLimit: 300 }),
    ...restart,
    ...putBackHost(host, following, false),
    putBack(restarting, { title: 'remove the record of the restart' }),
  ]);
}

/** Waits until the cluster can do without this broker, as the broker itself sees it directly before its restart. */
function safeToRestart(host: string, within: number): Task {
  return until({
    that: 'the cluster can do without this broker',
    probe: askHealth.script,
    holds(reply) {
      const risks = risksOfRestart(askHealth.parse(reply));
      return risks.length === 0 || risks.join('; ');
    },
    within,
    every: 2,
    next: `repair this and run it again: the restart is still pending. To restart the broker in spite of this, run on ${host}: systemctl restart ${BROKER_SERVICE}`,
  });
}

/** A task that fails if the restarts of these hosts would lose dead letters; otherwise none. */
export async function deadLetterRefusal(
  { query }: Pick<StepContext<unknown>, 'query'>,
  hosts: readonly HostView[],
): Promise<readonly Task[]> {
  const reasons = await deadLettersAtRisk(query, hosts);
  if (reasons.length === 0) return [];
  const next = `the restart is still pending; ${KEEP_DEAD_LETTERS}`;
  return [
    check({ that: 'the restart loses no dead letters', probe: sh`:`, holds: () => reasons.join('\n'), next }),
  ];
}

/** The same tasks for another host than the one that runs them. Those with a host of their own keep it. */
export function runOn(host: string, tasks: readonly Task[]): readonly Task[] {
  return tasks.map((task) => ({
    ...task,
    options: { ...task.options, on: task.options.on ?? host },
  }));
}
