import type { HostView, StepContext, Task } from '../../../../lib/index.ts';
import { virtualAddresses } from '../../keepalived/instances.ts';
import { drainStates } from '../../markers/drained.ts';
import { askHealth, queueTitle } from '../../rabbitmq/health/health.ts';
import { pausedBy } from '../../rabbitmq/health/safety.ts';
import type { Tried } from '../../routes/links.ts';
import { hasSubstitute, type ProxyState, proxyStates } from './proxies.ts';
import { triedRoutes } from './switching.ts';

type Context = Pick<StepContext<unknown>, 'query' | 'group' | 'playHosts' | 'pending' | 'check' | 'warn'>;

/** The state of the cluster before hosts leave service. What works now must work again afterwards. */
export interface Baseline {
  readonly context: Context;
  readonly proxyGroup: string;
  readonly proxies: ReadonlyMap<string, ProxyState>;
  readonly routes: readonly Tried[];
  /** By host: a task that waits for a login that works now. */
  readonly logins: ReadonlyMap<string, Task> | undefined;
  /** By host: whether drain.ts has taken it out of service. */
  readonly drained: ReadonlyMap<string, boolean>;
}

export async function baselineOf(
  context: Context,
  proxyGroup: string,
  brokers: readonly HostView[],
): Promise<Baseline> {
  const [proxies, routes, logins, drained] = await Promise.all([
    proxyStates(context, proxyGroup),
    triedRoutes(context, proxyGroup),
    context.check
      ? undefined
      : import('./kept-logins.ts').then(({ keptLogins }) => keptLogins(context, brokers)),
    drainStates(context, brokers),
  ]);
  return { context, proxyGroup, proxies, routes, logins, drained };
}

/** Reads the cluster, and warns about what clients will notice. Only the routes that work now must work afterwards. */
export async function baselineForOperation(
  context: Context,
  proxyGroup: string,
  brokers: readonly HostView[],
): Promise<Baseline> {
  const baseline = await baselineOf(context, proxyGroup, brokers);
  await warnAboutCycles(baseline, brokers);
  return withCurrentLinks(baseline, ({ fault }) => fault === undefined);
}

/** For an operation that writes no settings: the proxies keep their links, whatever the variables say. */
export function withCurrentLinks(baseline: Baseline, isRequired: (route: Tried) => boolean): Baseline {
  return {
    ...baseline,
    routes: baseline.routes.filter(isRequired).map((route) => ({ ...route, wanted: route.link })),
  };
}

/** Warns about what clients will notice while these brokers are out of service. */
export async function warnAboutCycles(
  { context, proxyGroup, proxies }: Baseline,
  brokers: readonly HostView[],
): Promise<void> {
  if (brokers.length === 0) return;
  await warnAboutPausedQueues(context, brokers);
  const { group, warn } = context;
  for (const { name } of group(proxyGroup))
    if (!proxies.has(name)) warn(`${name} does not answer: the state of its HAProxy is not changed`);
  for (const [name, { uncontrolled }] of proxies)
    if (uncontrolled)
      warn(
        `the HAProxy of ${name} can't be told to send no clients to a broker: it has no runtime socket with \`level admin\`. It notices a restart by its own check`,
      );
  for (const host of brokers) {
    const own = proxies.get(host.name);
    const hasVip = own?.keepalived && virtualAddresses([host]).some((vip) => own.addresses.includes(vip));
    if (hasVip && !hasSubstitute(host.name, proxies))
      warn(`no other proxy can take the virtual IP: it stays on ${host.name}`);
  }
}

/** Warns about queues that are unavailable in the meantime. They come back with their messages. */
async function warnAboutPausedQueues(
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
