import { defineHandoff, type RoleHost, type StepContext } from '../../lib/index.ts';
import {
  connectionsFact,
  type Interruption,
  lastInterruption,
} from '../domain/haproxy/facts/interruption.ts';
import type { HaproxyVars } from '../domain/settings/haproxy.ts';
import { hardStopAfter, positionOf } from './hard-stop.ts';
import { handlers } from './tasks.ts';

type Interruptions = ReadonlyMap<string, Interruption | undefined>;

const earlier = defineHandoff<Interruptions>({
  name: 'earlier reloads',
  from: 'the step that configures HAProxy',
  scope: 'play',
});

/** Call it before the handlers run. */
export async function rememberInterruptions(context: StepContext<HaproxyVars>): Promise<void> {
  context.handOff(earlier, await context.query(context.hosts, lastInterruption));
}

/** Warns about the connections that this run's reloads and restarts cost. Call it after the handlers. */
export async function warnAboutInterruptions(context: StepContext<HaproxyVars>): Promise<void> {
  const [before, now] = await Promise.all([
    context.received(earlier, () => new Map()),
    context.query(context.hosts, lastInterruption),
  ]);
  for (const host of context.hosts) {
    const last = now.get(host.name);
    if (last !== undefined && last.id !== before.get(host.name)?.id)
      context.warn(costOf(host, last, positionOf(host.name, context.playHosts)));
  }
}

/** Warns in check mode about the connections that a reload or restart would cost. */
export async function foreseeInterruptions(
  context: Pick<StepContext<HaproxyVars>, 'hosts' | 'playHosts' | 'pending' | 'query' | 'warn'>,
): Promise<void> {
  const isPending = ({ name }: RoleHost<HaproxyVars>, handler: string) =>
    context.pending(name).some(({ task }) => task === handler);
  const hosts = context.hosts.filter((host) =>
    Object.values(handlers(host.vars)).some(({ name }) => isPending(host, name)),
  );
  const connections = await context.query(hosts, connectionsFact);
  for (const host of hosts) {
    const open = connections.get(host.name) ?? 0;
    if (open === 0) continue;
    const limit = hardStopAfter(host.vars, positionOf(host.name, context.playHosts));
    context.warn(
      isPending(host, handlers(host.vars).restart.name)
        ? `a restart of HAProxy would end the ${open} open connections of ${host.name}`
        : `if HAProxy of ${host.name} can't apply the change without a reload, its ${open} open connections end after ${limit} at the latest (haproxy_hard_stop_after)`,
    );
  }
}

/** What an interruption costs, as one sentence. */
export function costOf(
  { name, vars }: Pick<RoleHost<HaproxyVars>, 'name' | 'vars'>,
  { how, why }: Interruption,
  position = 0,
): string {
  return how === 'restart'
    ? `HAProxy of ${name} was restarted, which ended all its connections: ${why}`
    : `HAProxy of ${name} was reloaded: existing connections end after ${hardStopAfter(vars, position)} at the latest (haproxy_hard_stop_after): ${why}`;
}
