import { closedPorts, type GateContext, type HostView } from '../../../lib/index.ts';
import { askOwnAddresses, askResolved } from '../cluster-address/lookups.ts';
import { addressedContext } from '../cluster-address/resolve.ts';
import { joinSettings } from '../settings/rabbitmq/join.ts';
import { askProtection } from './facts.ts';
import type { Context, NeedsOf, Opening, Sender } from './needs.ts';
import { keepalivedNeeds } from './proxies.ts';

const OLD_UFW =
  'ufw before 0.36.2 has no rule for VRRP: put the line "-A ufw-before-input -p 112 -j ACCEPT" before COMMIT in /etc/ufw/before.rules, and run ufw reload';

/** What a firewall that the roles leave alone blocks on these hosts. It reads rules, so the program need not run yet. */
export async function blockedPorts(
  context: GateContext,
  all: readonly HostView[],
  needsOf: NeedsOf,
): Promise<readonly string[]> {
  const hosts = all.filter((host) => host.setting(joinSettings, 'rabbit_firewall') === 'check');
  const found = await context.query(hosts, askProtection);
  const reasons = hosts
    .filter(({ name }) => found.get(name)?.hasFirewall)
    .map(async (host) => {
      const { openings } = await needsOf(host, await addressedContext(context, 'ssh'));
      return Promise.all(
        openings.filter(({ neededBy }) => neededBy).map((each) => reasonsOf(host, each, context)),
      );
    });
  return (await Promise.all(reasons)).flat(2);
}

/** Where ufw blocks VRRP, and is too old for the rule that `rabbit_firewall: manage` would add. */
export async function blockedVrrp(
  context: GateContext,
  all: readonly HostView[],
): Promise<readonly string[]> {
  const hosts = all.filter((host) => host.setting(joinSettings, 'rabbit_firewall') !== 'ignore');
  const found = await context.query(hosts, askProtection);
  const reasons = hosts
    .filter(({ name }) => found.get(name)?.lacksVrrp && !context.followsOwnTasks?.())
    .map(async (host) => {
      const { openings } = await keepalivedNeeds(host, await addressedContext(context, 'ssh'));
      const closed = await Promise.all(openings.map((each) => reasonsOf(host, each, context)));
      return closed.flat().length === 0 ? [] : `${host.name}: ${OLD_UFW}`;
    });
  return (await Promise.all(reasons)).flat();
}

/** Empty unless the host's rules block the opening. */
export async function reasonsOf(
  host: HostView,
  { port, protocol, senders, networks, neededBy }: Opening,
  { query }: Context,
): Promise<readonly string[]> {
  /** The address that a sender uses is unknown, so one that is let in is enough. */
  async function closedTo(addresses: readonly (string | undefined)[]): Promise<readonly string[]> {
    const lists = await Promise.all(
      addresses.map(
        async (from) => (await query([host], closedPorts([{ port, protocol, from }]))).get(host.name) ?? [],
      ),
    );
    return lists.sort((a, b) => a.length - b.length)[0] ?? [];
  }
  async function closedToSender({ host: name, names }: Sender): Promise<readonly string[]> {
    if (name === undefined) return [];
    const known = [...((await query([host], askResolved(names))).get(host.name)?.values() ?? [])].flat();
    if ((await closedTo(known)).length === 0) return [];
    return closedTo([...known, ...((await query([{ name }], askOwnAddresses)).get(name) ?? [])]);
  }
  const closed =
    senders && !networks
      ? (await Promise.all(senders.map(closedToSender))).flat()
      : await closedTo(networks ?? [undefined]);
  return closed.length === 0
    ? []
    : [`${host.name}: the firewall blocks ${closed.join(', ')}, which ${neededBy} need`];
}
