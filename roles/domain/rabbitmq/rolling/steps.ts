import {
  type HostView,
  type NoVars,
  type Step,
  type StepContext,
  step,
  type Task,
} from '../../../../lib/index.ts';
import { brokerOf } from '../../haproxy/facts/servers.ts';
import { virtualAddresses } from '../../keepalived/instances.ts';
import { awaitVips } from '../../keepalived/vip.ts';
import { deadLettersHandedOver } from '../dead-letters/handover.ts';
import { askHealth, queueTitle } from '../facts/health.ts';
import { noteRestarts } from '../leaders/steps.ts';
import { pausedBy } from '../rules/safety.ts';
import { keepalived, maintenance, putBackHost, takeOutOfProxies } from './components.ts';
import { othersServe } from './last-server.ts';
import { takeOut } from './out-of-service.ts';
import { controlled, handover, hasSubstitute, type ProxyState, proxyStates } from './proxies.ts';

/** The parts of a rolling operation that differ from one operation to another. */
export interface Rolling<T> {
  /** The inventory group of the proxies. */
  readonly proxyGroup: string;
  /** The hosts that still need the operation, by name, with their targets. Read again in each step. */
  readonly due: (context: StepContext<NoVars>) => Promise<ReadonlyMap<string, T>>;
  /** The tasks for a broker that is out of service. They leave it running. */
  readonly action: (target: T) => readonly Task[];
  /** The tasks after it is back in service. */
  readonly after: readonly Task[];
}

/**
 * Steps that take one host out of service, run tasks for its broker and put it back. First the virtual IP moves to
 * another proxy. Then the proxies send the broker no new clients. Then the broker closes its connections.
 */
export function rollingSteps<T>({ proxyGroup, due, action, after }: Rolling<T>): readonly Step<NoVars>[] {
  return [
    ...drainSteps({ proxyGroup, due }),
    step('stop and start the broker', async (context) => {
      const [at, seen] = await Promise.all([due(context), proxyStates(context, proxyGroup)]);
      return (host) => {
        const target = at.get(host.name);
        if (target === undefined) return [];
        return [
          ...closeToClients(),
          ...action(target),
          ...putBackHost(host, controlled(seen), context.check),
          ...after,
        ];
      };
    }),
  ];
}

/** The last tasks before a broker stops. */
export function closeToClients(): readonly Task[] {
  return [deadLettersHandedOver(), takeOut(maintenance, { timeLimit: 300 })];
}

/** Whether a host is a proxy without a broker. */
export function isOnlyProxy({ groups }: HostView, proxyGroup: string): boolean {
  return groups.includes(proxyGroup) && !groups.includes('brokers');
}

/**
 * The steps after which a host has no virtual IP, and its broker gets no new clients.
 * @param isWhole the whole host goes down: it may be only a proxy, and must not stand by for the virtual IP
 */
export function drainSteps<T>(
  { proxyGroup, due }: Pick<Rolling<T>, 'proxyGroup' | 'due'>,
  isWhole = false,
): readonly Step<NoVars>[] {
  const brokersIn = (context: StepContext<NoVars>, at: ReadonlyMap<string, T>) =>
    context.hosts.filter((host) => at.has(host.name) && !(isWhole && isOnlyProxy(host, proxyGroup)));
  return [
    step('move the virtual addresses away', async (context) => {
      const [at, seen] = await Promise.all([due(context), proxyStates(context, proxyGroup)]);
      const brokers = brokersIn(context, at);
      await noteRestarts(context, brokers.length > 0);
      if (brokers.length > 0) {
        await warnAboutPausedQueues(context, brokers);
        warnAboutProxies(context, proxyGroup, seen);
      }
      const leaving = context.hosts.filter((host) => {
        if (!at.has(host.name)) return false;
        const move = handover(host.name, virtualAddresses([host]), seen);
        if (move === 'no other proxy')
          context.warn(`no other proxy can take the virtual IP: it stays on ${host.name}`);
        return move === 'hand over' || (isWhole && seen.has(host.name) && hasSubstitute(host.name, seen));
      });
      const isAlone = context.playHosts.length === 1;
      return (host) => [
        ...(has(brokers, host) && !isAlone ? othersServe(brokerOf(host), [...seen.keys()]) : []),
        ...(has(leaving, host) ? [takeOut(keepalived)] : []),
      ];
    }),
    step('take the broker out of the proxies', async (context) => {
      const [at, seen] = await Promise.all([due(context), proxyStates(context, proxyGroup)]);
      const vips = virtualAddresses(context.hosts);
      // If Keepalived runs on no proxy, no proxy can take the addresses, and none has lost them.
      const kept = [...seen.values()].some((proxy) => proxy.keepalived);
      if (!context.check && at.size > 0 && kept && vips.length > 0)
        await awaitVips({ ...context, playHosts: context.group(proxyGroup) }, vips);
      return (host) => (has(brokersIn(context, at), host) ? takeOutOfProxies(host, controlled(seen)) : []);
    }),
  ];
}

function has(hosts: readonly HostView[], host: HostView): boolean {
  return hosts.some(({ name }) => name === host.name);
}

function warnAboutProxies(
  { group, warn }: StepContext<NoVars>,
  proxyGroup: string,
  seen: ReadonlyMap<string, ProxyState>,
): void {
  for (const { name } of group(proxyGroup))
    if (!seen.has(name)) warn(`${name} does not answer: the state of its HAProxy is not changed`);
  for (const [name, { uncontrolled }] of seen)
    if (uncontrolled)
      warn(
        `the HAProxy of ${name} can't be told to send no clients to a broker: it has no runtime socket with \`level admin\`. It notices a restart by its own check`,
      );
}

/** Warns about queues that are unavailable in the meantime. They come back with their messages. */
export async function warnAboutPausedQueues(
  { query, playHosts, warn }: Pick<StepContext<unknown>, 'query' | 'playHosts' | 'warn'>,
  hosts: readonly HostView[],
): Promise<void> {
  const health = await query(playHosts, askHealth);
  for (const { name } of hosts) {
    const view = health.get(name);
    if (view === undefined) continue;
    const paused = pausedBy(view, [view.node]).map(queueTitle);
    if (paused.length > 0)
      warn(`queues that are only on ${name} are unavailable while it is down: ${paused.join(', ')}`);
  }
}
