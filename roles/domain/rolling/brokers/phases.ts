import { type HostView, type StepContext, type Task, until, withResult } from '../../../../lib/index.ts';
import { brokerOf } from '../../haproxy/facts/servers.ts';
import { virtualAddresses } from '../../keepalived/instances.ts';
import { awaitVips } from '../../keepalived/vip.ts';
import { type Component, putBack, takeOut } from '../../markers/out-of-service.ts';
import { deadLettersAtRisk, KEEP_DEAD_LETTERS } from '../../rabbitmq/dead-letters/gate.ts';
import { deadLettersHandedOver } from '../../rabbitmq/dead-letters/handover.ts';
import { askHealth } from '../../rabbitmq/health/health.ts';
import { risksOfRestart } from '../../rabbitmq/health/safety.ts';
import { BROKER_SERVICE } from '../../rabbitmq/node/commands.ts';
import { servesTls } from '../../rabbitmq/rollback/previous-certificates.ts';
import { namesOn, needsBothSides, type Tried } from '../../routes/links.ts';
import { configSettings } from '../../settings/rabbitmq/config.ts';
import { verdict } from '../../verdict.ts';
import { releaseVips } from '../release.ts';
import type { Phases } from '../sequence.ts';
import type { Baseline } from './baseline.ts';
import {
  keepalived,
  keepalivedWith,
  maintenance,
  recordRemoved,
  restartRecorded,
  serverOn,
} from './components.ts';
import { othersServe } from './last-server.ts';
import { controlled, hasSubstitute } from './proxies.ts';
import { seenUp } from './server.ts';
import { isLagging } from './switching.ts';
import { answers, settingsRollback, withoutAlarm } from './trial.ts';

/** What a host takes out of service, and how it records that. */
export interface Components {
  /** Undefined if Keepalived keeps running. */
  readonly keepalived: Component | undefined;
  readonly maintenance: Component;
  /** Adapts the tasks that move queue leaders and clients to the other brokers. */
  readonly handOver?: ((usual: readonly Task[]) => readonly Task[]) | undefined;
  server(proxy: string): Component;
  readonly record: Task;
  readonly removeRecord: Task;
}

/** What differs from one rolling change of a broker to another. */
interface Cycle {
  readonly change?: readonly Task[];
  /** Default: the components of a restart. */
  readonly components?: Partial<Components>;
  /** Whether an earlier turn may move a virtual IP to this host, in check mode. */
  readonly mayMove?: boolean;
  /** A gate has evaluated the cluster that remains, so the broker's own view does not count. */
  readonly isEvaluated?: boolean;
  /** Set if the change loads new settings, which a failure rolls back. */
  readonly settings?: NewSettings | undefined;
}

interface NewSettings {
  /** The other brokers that have them. */
  readonly others: readonly string[];
  /** Whether an interrupted run has already restarted the broker. */
  readonly isUntried: boolean;
}

/** The phases for a member of a cluster. It stays drained in the proxies that can't use it afterwards. */
export function brokerPhases(host: HostView, baseline: Baseline, cycle: Cycle): Phases {
  const { change = [], settings } = cycle;
  const components = { ...restartComponents(host, baseline, cycle), ...cycle.components };
  const routes = baseline.routes.filter(({ broker }) => broker.name === host.name);
  const unused = settings?.isUntried ? [] : routes.filter(({ fault }) => fault !== undefined);
  const [revive, commit] = [putBack(components.maintenance), [components.removeRecord]];
  // A real run also lists when the broker stops and starts to serve clients.
  const listed = baseline.context.check ? {} : { isAuxiliary: false };
  const resume = (without: readonly Tried[]) => resumeTasks(host, baseline, components, without);
  const handOver = [
    deadLettersHandedOver(),
    { ...takeOut(components.maintenance, { timeLimit: 300 }), ...listed },
  ];
  return {
    check: [
      ...(cycle.isEvaluated
        ? []
        : [safeToRestart(host.name, host.setting(configSettings, 'rabbit_config_restart_within'))]),
      ...(baseline.context.playHosts.length > 1
        ? othersServe(brokerOf(host), [...baseline.proxies.keys()])
        : []),
    ],
    drain: [
      components.record,
      ...vipsHandedOver(host, baseline, components.keepalived),
      ...controlled(baseline.proxies).map((on) => takeOut(components.server(on), { on })),
      ...(components.handOver?.(handOver) ?? handOver),
    ],
    change: [...change, { ...revive, ...listed }],
    verify: clientTests(host, baseline, routes),
    resume: resume(routes.filter(isLagging)),
    rollback: settings
      ? settingsRollback(host.name, settings.others, [revive, ...resume(unused), ...commit])
      : [],
    commit,
  };
}

/** The phases for a broker without a cluster. Only the proxies that use it, or are about to, must get an answer afterwards. */
export function standalonePhases(
  host: HostView,
  baseline: Baseline,
  {
    change,
    isUntried,
    hasAlarm,
  }: { readonly change: readonly Task[]; readonly isUntried: boolean; readonly hasAlarm: boolean },
): Phases {
  const { name } = host;
  const routes = baseline.routes.filter(
    (route) => route.broker.name === name && (isUntried || !route.fault || needsBothSides(route)),
  );
  const isRecorded = isUntried || routes.length > 0;
  const commit = isRecorded ? [recordRemoved(name)] : [];
  return {
    drain: isRecorded ? [restartRecorded(name)] : [],
    change,
    verify: clientTests(host, baseline, routes, hasAlarm),
    rollback: settingsRollback(name, [], commit),
    commit,
  };
}

/** The phases for a proxy without a broker. @param stopped its Keepalived; undefined if that keeps running */
export function proxyPhases(host: HostView, baseline: Baseline, stopped: Component | undefined): Phases {
  const id = `keepalived of ${host.name}`;
  const warning = `Keepalived of ${host.name} may still be stopped. Run the same command again, or: ts-play undrain.ts --node ${host.name}`;
  const drain = vipsHandedOver(host, baseline, stopped);
  return {
    drain: stopped?.persist ? drain : drain.map((task) => ({ ...task, temporary: { id, warning } })),
    resume: [{ ...putBack(stopped ?? keepalived), temporary: { id } }],
  };
}

function restartComponents(host: HostView, { proxies }: Baseline, { mayMove }: Cycle): Components {
  const vips = virtualAddresses([host]);
  return {
    keepalived:
      vips.length > 0 && hasSubstitute(host.name, proxies) ? keepalivedWith(vips, mayMove) : undefined,
    maintenance,
    server: (proxy) => serverOn(brokerOf(host), proxy),
    record: restartRecorded(host.name),
    removeRecord: recordRemoved(host.name),
  };
}

/** Stops Keepalived, and waits until other proxies have the virtual IPs that are in use. */
function vipsHandedOver(
  host: HostView,
  { context, proxyGroup, proxies }: Baseline,
  stopped: Component | undefined,
): readonly Task[] {
  if (stopped === undefined) return [];
  const stop = takeOut({ ...stopped, remove: releaseVips(virtualAddresses([host]), !!stopped.persist) });
  if (context.check) return [stop];
  const inUse = virtualAddresses([host]).filter((vip) =>
    proxies.values().some(({ addresses }) => addresses.includes(vip)),
  );
  return withResult(stop, async ({ changed }) => {
    if (changed) await awaitVips({ ...context, playHosts: context.group(proxyGroup) }, inUse);
    return [];
  });
}

/** @param without the routes that stay drained */
function resumeTasks(
  host: HostView,
  baseline: Baseline,
  components: Components,
  without: readonly Tried[],
): readonly Task[] {
  const proxies = controlled(baseline.proxies).filter((proxy) => !namesOn('proxy', without).includes(proxy));
  return [
    ...proxies.map((on) => putBack(components.server(on), { on })),
    ...(baseline.drained.get(host.name) ? [] : proxies.map((on) => seenUp(brokerOf(host), on))),
    putBack(components.keepalived ?? keepalived),
  ];
}

/** Waits until the broker serves clients. A drained broker accepts none, so undrain.ts tests it. */
function clientTests(
  { name, setting }: HostView,
  { context, logins, drained }: Baseline,
  routes: readonly Tried[],
  hadAlarm = false,
): readonly Task[] {
  if (context.check) return [];
  const alarm = hadAlarm ? [] : [withoutAlarm(name)];
  if (drained.get(name)) return alarm;
  const login = logins?.get(name);
  return [
    ...routes.map((route) => answers(name, route.proxy.name, isLagging(route) ? route.wanted : route.link)),
    ...(setting(configSettings, 'rabbit_config_tls_certificate') === undefined ? [] : [servesTls(name)]),
    ...(login ? [login] : []),
    ...alarm,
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
  return [verdict({ that: 'the restart loses no dead letters', next }, reasons)];
}

/** The same tasks for another host than the one that runs them. Those with a host of their own keep it. */
export function runOn(host: string, tasks: readonly Task[]): readonly Task[] {
  return tasks.map((task) => ({
    ...task,
    options: { ...task.options, on: task.options.on ?? host },
  }));
}
