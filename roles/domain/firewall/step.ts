import {
  type FirewallWant,
  type HostView,
  packages,
  type StepContext,
  type Task,
} from '../../../lib/index.ts';
import { askResolved } from '../cluster-address/lookups.ts';
import { addressedContext } from '../cluster-address/resolve.ts';
import { failedError } from '../errors.ts';
import { layoutByHost } from '../per-host.ts';
import { joinSettings } from '../settings/rabbitmq/join.ts';
import { askProtection } from './facts.ts';
import { reasonsOf } from './gate.ts';
import type { Context, NeedsOf, Opening } from './needs.ts';
import { recordedFirewall } from './rules.ts';
import { selinux } from './selinux.ts';

export function managesFirewall(host: HostView): boolean {
  return host.setting(joinSettings, 'rabbit_firewall') === 'manage';
}

/** Returns the tasks for each host's firewall and SELinux. They belong before the program starts. */
export async function protectionTasks<V>(
  context: StepContext<V>,
  needsOf: NeedsOf,
  hosts: readonly HostView[] = context.hosts,
): Promise<(host: HostView) => readonly Task[]> {
  const found = await context.query(hosts, askProtection);
  async function tasksOf(host: HostView): Promise<readonly Task[]> {
    const { hasFirewall, lacksVrrp, isEnforcing, lacks = [] } = found.get(host.name) ?? {};
    if (hasFirewall === false && managesFirewall(host))
      context.warn(
        `${host.name}: rabbit_firewall is manage, but neither firewalld nor ufw is on, so no port is protected`,
      );
    const opens = hasFirewall && managesFirewall(host);
    const labels = isEnforcing && host.setting(joinSettings, 'rabbit_selinux') === 'manage';
    if (!opens && !labels) return [];
    const needs = await needsOf(host, opens ? await addressedContext(context) : context);
    // An old ufw rejects the rule for VRRP, which the user may have allowed in before.rules.
    const vrrp = opens && lacksVrrp && needs.openings.find(({ protocol }) => protocol === 'vrrp');
    const isAllowed = vrrp && (await reasonsOf(host, vrrp, context)).length === 0;
    const openings = needs.openings.filter((each) => !isAllowed || each !== vrrp);
    const wants = opens ? await firewallWants(host, openings, context) : undefined;
    return [
      ...(wants ?? []).map((want) => recordedFirewall(host, want)),
      ...(labels && lacks.length > 0 ? [packages({ names: lacks })] : []),
      ...(labels ? [selinux(needs.selinux)] : []),
    ];
  }
  return layoutByHost(hosts, tasksOf);
}

/** The openings with the addresses of their senders. Undefined if the host does not answer. */
export async function firewallWants(
  host: HostView,
  openings: readonly Opening[],
  { query }: Context,
): Promise<readonly FirewallWant[] | undefined> {
  const all = openings.flatMap(({ senders = [] }) => senders.flatMap(({ names }) => names));
  const resolved = (await query([host], askResolved(all))).get(host.name);
  if (resolved === undefined) return undefined;
  return openings.flatMap(({ port, protocol, exclusive, senders, networks = [] }) => {
    const addresses = senders?.flatMap((sender) => {
      const own = sender.names.flatMap((name) => resolved.get(name) ?? []);
      if (own.length > 0 || sender.host === undefined) return own;
      throw failedError(`the firewall of ${host.name} can't be opened to ${sender.host}`, {
        why: `${sender.names[0]} resolves to no address of another machine there`,
        next: `set ansible_host or rabbit_cluster_address of ${sender.host} to its IP address`,
      });
    });
    const from = addresses && [...new Set([...addresses, ...networks])].sort();
    return from?.length === 0 && !exclusive ? [] : [{ port, protocol, from, exclusive }];
  });
}
