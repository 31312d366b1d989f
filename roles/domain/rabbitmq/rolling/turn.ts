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
import { namesOn, needsBothSides, type Tried } from './links.ts';
import { putBack, takeOut } from './out-of-service.ts';
import { servesTls } from './previous-certificates.ts';
import { controlled, hasSubstitute, type ProxyState } from './proxies.ts';
import { isLagging } from './switching.ts';
import { answers, onTrial, withoutAlarm } from './trial.ts';

interface Turn {
  readonly restart: readonly Task[];
  /** Whether an earlier turn may move a virtual address to this host, in check mode. */
  readonly mayMove: boolean;
  readonly check: boolean;
  /** Those to this broker. */
  readonly routes: readonly Tried[];
  /** Whether an interrupted run has restarted it already. */
  readonly isUntried: boolean;
  /** Whether it has an alarm before its restart. A member waits until that has ended. */
  readonly hasAlarm: boolean;
  /** Waits for a login that works before the restart. */
  readonly login?: Task | undefined;
  /** The other brokers with new settings. */
  readonly others: readonly string[];
}

const recorded = () => takeOut(restarting, { title: 'record that the broker restarts' });
const finished = () => putBack(restarting, { title: 'remove the record of the restart' });

/** The tasks that restart one member of a cluster, for any host. It stays drained in the proxies that can't use it afterwards. */
export function turnOf(
  host: HostView,
  proxies: ReadonlyMap<string, ProxyState>,
  turn: Turn,
): readonly Task[] {
  const { name } = host;
  const { restart, mayMove, routes, isUntried, others } = turn;
  const vips = virtualAddresses([host]);
  const except = (without: readonly Tried[]) =>
    controlled(proxies).filter((proxy) => !namesOn('proxy', without).includes(proxy));
  const unused = isUntried ? [] : routes.filter(({ fault }) => fault !== undefined);
  return runOn(name, [
    safeToRestart(name, host.setting(configSettings, 'rabbit_config_restart_within')),
    ...othersServe(brokerOf(host), [...proxies.keys()]),
    recorded(),
    ...(vips.length > 0 && hasSubstitute(name, proxies) ? [takeOut(keepalivedWith(vips, mayMove))] : []),
    ...takeOutOfProxies(host, controlled(proxies)),
    deadLettersHandedOver(),
    takeOut(maintenance, { timeLimit: 300 }),
    ...onTrial(name, {
      tasks: [
        ...restart,
        ...putBackHost(host, except(routes.filter(isLagging)), false, proofsOf(host, routes, turn)),
      ],
      back: [...putBackHost(host, except(unused), false), finished()],
      others,
    }),
    finished(),
  ]);
}

/** The same for a broker without a cluster. Only the proxies that use it, or are about to, must get an answer afterwards. */
export function loneTurnOf(host: HostView, turn: Omit<Turn, 'mayMove' | 'others'>): readonly Task[] {
  const { name } = host;
  const routes = turn.routes.filter((route) => turn.isUntried || !route.fault || needsBothSides(route));
  const isRecorded = turn.isUntried || routes.length > 0;
  const end = isRecorded ? [finished()] : [];
  return [
    ...(isRecorded ? [recorded()] : []),
    ...onTrial(name, { tasks: [...turn.restart, ...proofsOf(host, routes, turn)], back: end, others: [] }),
    ...end,
  ];
}

/** Waits until the broker serves clients. */
function proofsOf(
  { name: host, setting }: HostView,
  routes: readonly Tried[],
  turn: Pick<Turn, 'check' | 'hasAlarm' | 'login'>,
): readonly Task[] {
  if (turn.check) return [];
  return [
    ...routes.map((route) => answers(host, route.proxy.name, isLagging(route) ? route.wanted : route.link)),
    ...(setting(configSettings, 'rabbit_config_tls_certificate') === undefined ? [] : [servesTls(host)]),
    ...(turn.login ? [turn.login] : []),
    ...(turn.hasAlarm ? [] : [withoutAlarm(host)]),
  ];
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
