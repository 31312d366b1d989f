import type { HostView, StepContext } from '../../lib/index.ts';
import { BROKER_CONFIG, HAPROXY, isLeftOut, JOIN, KEEPALIVED, statusOf } from '../domain/role-parts.ts';
import { leftoversSettings, type Vars } from '../domain/settings/leftovers.ts';
import { withMembers } from '../domain/with-members.ts';

export type Context = StepContext<Vars>;

/** The context as a play on only the brokers, or only the proxies, has it. */
export function narrowed(context: Context, to: 'broker' | 'proxy'): Context {
  const playHosts = context.group(context.hosts[0]?.vars[`rabbit_leftovers_${to}_group`] ?? '');
  return withMembers(context, { playHosts, hosts: context.hosts.filter((host) => isIn(playHosts, host)) });
}

export function isIn(hosts: readonly HostView[], host: HostView): boolean {
  return hosts.some(({ name }) => name === host.name);
}

/** Whether all hosts have the new configuration. One that failed or was left out may still need the old items. */
export function isWhole({ hosts, playHosts, warn }: Context): boolean {
  const missing = playHosts.filter((host) => !isIn(hosts, host)).map(({ name }) => name);
  if (missing.length > 0)
    warn(
      `resources that the inventory no longer lists stay until a run succeeds on ${missing.join(', ')} too`,
    );
  return missing.length === 0;
}

/** Whether the run includes all roles that open or use ports. Otherwise an old firewall rule may still carry traffic. */
export function hasCurrentPorts({ playHosts }: Context): boolean {
  return !playHosts.some((host) =>
    [BROKER_CONFIG, JOIN, HAPROXY, KEEPALIVED].some((part) => isLeftOut(host, part)),
  );
}

/** Those of these hosts that neither the inventory nor the playbook treats as proxies. */
export function nonProxies(hosts: readonly HostView[]): readonly HostView[] {
  return hosts.filter(
    (host) =>
      !host.groups.includes(host.setting(leftoversSettings, 'rabbit_leftovers_proxy_group')) &&
      [HAPROXY, KEEPALIVED].every((part) => statusOf(host, part) === 'absent'),
  );
}
