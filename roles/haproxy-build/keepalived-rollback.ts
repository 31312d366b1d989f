// HAProxy changes first, and a rollback of Keepalived does not undo that. So HAProxy must also work with Keepalived's previous files.

import { type HostView, PlayError, type StepContext } from '../../lib/index.ts';
import { askDeployedHaproxy, type DeployedHaproxy } from '../domain/haproxy/facts/deployed.ts';
import { listensOn } from '../domain/haproxy/facts/greeting.ts';
import { askDeployedKeepalived, type DeployedKeepalived } from '../domain/keepalived/deployed.ts';
import { virtualAddresses } from '../domain/keepalived/instances.ts';
import { bindAddressesOf } from '../domain/settings/haproxy.ts';
import { managesKeepalived } from '../domain/settings/keepalived.ts';
import { wantedHealthPorts } from '../domain/shared-settings/sides/haproxy.ts';

/** @throws PlayError `failed` if a rollback of Keepalived after this change of HAProxy would cause an outage */
export async function requireSafeRollback<V>({ hosts, query }: StepContext<V>): Promise<void> {
  const managed = hosts.filter(managesKeepalived);
  const [haproxies, keepaliveds] = await Promise.all([
    query(managed, askDeployedHaproxy),
    query(managed, askDeployedKeepalived),
  ]);
  for (const host of managed) {
    const [haproxy, keepalived] = [haproxies.get(host.name), keepaliveds.get(host.name)];
    if (haproxy === undefined || keepalived === undefined) continue;
    requireOldAddresses(host, haproxy, keepalived);
    if (keepalived.isUnfinished) requireOldHealthPort(host, haproxy);
  }
}

function requireOldAddresses(
  host: HostView,
  { addresses }: DeployedHaproxy,
  { vips }: DeployedKeepalived,
): void {
  const isBound = (vip: string) => ['*', '0.0.0.0', '::', vip].some((each) => addresses.includes(each));
  const lost = vips.filter((vip) => isBound(vip) && !listensOn(host, vip));
  const added = virtualAddresses([host]).filter((vip) => listensOn(host, vip) && !vips.includes(vip));
  if (lost.length === 0 || added.length === 0) return;
  const both = { haproxy_front_bind: '*', haproxy_front_addresses: [...bindAddressesOf(host), ...lost] };
  throw new PlayError({
    kind: 'failed',
    what: `HAProxy on ${host.name} would stop listening on ${lost.join(', ')} before Keepalived has ${added.join(', ')}`,
    next: `first run ts-play site.ts -e '${JSON.stringify(both)}', then ts-play site.ts`,
  });
}

function requireOldHealthPort(host: HostView, { healthPorts: [port] }: DeployedHaproxy): void {
  if (port === undefined || wantedHealthPorts(host).includes(port)) return;
  throw new PlayError({
    kind: 'failed',
    what: `the health port of ${host.name} cannot change while a change of Keepalived is unfinished`,
    next: `first run ts-play site.ts -e haproxy_health_port=${port} -e keepalived_check_port=${port}, then ts-play site.ts`,
  });
}
