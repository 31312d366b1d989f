import type { GateContext, HostView, Layout, StepContext, Task } from '../../lib/index.ts';
import { failedError } from '../domain/errors.ts';
import { askProxyServices, recordOf } from '../domain/former-proxies/fact.ts';
import type { ProxyMembership } from '../domain/former-proxies/membership.ts';
import { proxiesRecorded, proxyStopped } from '../domain/former-proxies/tasks.ts';
import { askGreetings, endpointsAt, endpointTitle } from '../domain/haproxy/facts/greeting.ts';
import { askDeployedKeepalived } from '../domain/keepalived/deployed.ts';
import { keepalivedFaults } from '../domain/keepalived/standby.ts';
import { addressFact } from '../domain/keepalived/vip.ts';
import { askProxyNetworks, otherPeers } from '../domain/keepalived/vrrp-network.ts';
import { drainStates } from '../domain/markers/drained.ts';
import { endingConnections } from '../domain/rolling/release.ts';
import { ALWAYS } from '../domain/rolling/sequence.ts';
import type { KeepalivedVars } from '../domain/settings/keepalived.ts';

type Context = StepContext<KeepalivedVars>;

const STOP = 'systemctl disable --now keepalived haproxy';

/** Why this run must not stop the former proxies. */
export async function obstacles(
  context: GateContext,
  former: readonly HostView[],
): Promise<readonly string[]> {
  const subject = `Keepalived is still in service on ${recordOf(former).join(', ')}, outside the group of proxies`;
  if (context.group('all').some((host) => host.selection?.().isOutsideLimit))
    return [`${subject}: to stop it, run this without --limit`];
  const drained = await drainStates(context, context.playHosts);
  return [...drained.values()].includes(false)
    ? []
    : [
        `${subject}, and all remaining proxies are drained or unreachable: return one to service first, with ts-play undrain.ts --node HOST`,
      ];
}

/**
 * The unicast peers outside the inventory whose HAProxy answers. They would hear no more advertisements, and take the virtual IPs.
 * @param former the hosts that this run stops
 */
export async function stillServing(
  context: GateContext,
  former: readonly HostView[],
): Promise<readonly string[]> {
  const known = [...context.playHosts, ...former];
  const networks = await askProxyNetworks(context, known);
  const [first] = context.next;
  // A proxy that does not answer may have one of the addresses.
  if (first === undefined || networks.size < known.length) return [];
  const endpoints = otherPeers(networks).flatMap((address) => endpointsAt(first, address));
  const failures = (await context.query([first], askGreetings(endpoints))).get(first.name);
  const serving = endpoints.filter((each) => failures?.has(endpointTitle(each)) === false);
  return [...new Set(serving.map(({ address }) => address))].map(
    (address) =>
      `the proxy at ${address} is no longer in the inventory, but still runs, and would take the virtual IPs too: list it in the group spares, so that this run stops it, or run there: ${STOP}`,
  );
}

/** The tasks that stop the former proxies, and finally update the record. */
export async function retire(
  context: Context,
  { former, unreachable, deleted, outdated }: ProxyMembership,
  moment: 'before' | 'after',
): Promise<Layout<KeepalivedVars>> {
  const stops =
    former.length > 0 && (await isTimeToStop(context, moment)) ? await stopTasks(context, former) : [];
  const [first] = context.hosts;
  if (moment === 'before') {
    for (const name of deleted)
      context.warn(
        `the proxy ${name} is no longer in the inventory, but can take a virtual IP as long as it runs: unless it was renamed or destroyed, run there: ${STOP}`,
      );
    for (const { name } of unreachable)
      context.warn(
        `the former proxy ${name} cannot be reached, so its Keepalived stays enabled: run site.ts again when it is back. If the host is gone, delete it from the inventory`,
      );
  }
  const record = proxiesRecorded({ names: recordOf([...context.playHosts, ...unreachable]) }, ALWAYS);
  return ({ name }) => [
    ...(name === first?.name ? stops : []),
    ...(moment === 'after' && outdated.includes(name) ? [record] : []),
  ];
}

/** @throws PlayError if no proxy can take over even after its configuration */
async function isTimeToStop(context: Context, moment: 'before' | 'after'): Promise<boolean> {
  if (context.check) return moment === 'before';
  const states = await context.query(context.hosts, askProxyServices);
  const configured = context.hosts.filter(({ name }) => states.get(name)?.isConfigured);
  const faults = await keepalivedFaults(context, configured);
  if (faults.size < configured.length) return true;
  if (moment === 'before') return false;
  throw failedError('the former proxies keep running, because no other proxy can take over', {
    why: [...faults.values()].join('\n'),
    next: 'repair a proxy, and run this again',
  });
}

/** Standbys stop first, so that each virtual IP moves only once. */
async function stopTasks({ query, warn }: Context, former: readonly HostView[]): Promise<readonly Task[]> {
  const [addresses, deployed] = await Promise.all([
    query(former, addressFact),
    query(former, askDeployedKeepalived),
  ]);
  const held = (name: string) =>
    deployed.get(name)?.vips.filter((vip) => addresses.get(name)?.some(({ address }) => address === vip)) ??
    [];
  const names = recordOf(former).toSorted((one, other) => held(one).length - held(other).length);
  for (const name of names.filter((each) => held(each).length > 0))
    warn(`${name} is no longer a proxy and releases ${held(name).join(', ')}, so its clients must reconnect`);
  return names.map((host) => endingConnections(held(host), proxyStopped({ host }, { ...ALWAYS, on: host })));
}
