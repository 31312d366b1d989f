import type { HostView, StepContext } from '../../../lib/index.ts';
import { askDeployedKeepalived } from '../keepalived/deployed.ts';
import { virtualAddresses } from '../keepalived/instances.ts';
import { KEEPALIVED, mayRun, statusOf } from '../role-parts.ts';
import { backendsOf } from '../settings/haproxy.ts';
import { managesKeepalived } from '../settings/keepalived.ts';
import { configSettings } from '../settings/rabbitmq/config.ts';
import { askProxyServices, recordOf } from './fact.ts';

export interface ProxyMembership {
  /** The hosts outside the group that still serve one of its virtual IPs. */
  readonly former: readonly HostView[];
  /** Recorded proxies outside the group that do not answer. */
  readonly unreachable: readonly HostView[];
  /** Recorded proxies that the inventory no longer has. */
  readonly deleted: readonly string[];
  /** The proxies whose record differs from the group. */
  readonly outdated: readonly string[];
}

const NOTHING: ProxyMembership = { former: [], unreachable: [], deleted: [], outdated: [] };

/**
 * For a play on the whole group of proxies: finds the hosts that have left the group. Of the hosts that are not brokers, it
 * contacts only recorded proxies.
 */
export async function readProxyMembership({
  playHosts,
  group,
  query,
}: Pick<StepContext<unknown>, 'playHosts' | 'group' | 'query'>): Promise<ProxyMembership> {
  const first = playHosts.find((host) => managesKeepalived(host) && mayRun(host, KEEPALIVED));
  const names = recordOf(playHosts);
  if (
    !first ||
    recordOf(group(first.setting(configSettings, 'rabbit_config_proxy_group'))).join() !== names.join()
  )
    return NOTHING;
  const isOutside = (host: HostView) => !names.includes(host.name) && statusOf(host, KEEPALIVED) === 'absent';
  const isInLimit = (host: HostView) => !host.selection?.().isOutsideLimit;
  const brokers = backendsOf(first, { group }).filter(isOutside);
  const [own, ofBrokers] = await Promise.all([
    query(playHosts.filter(isInLimit), askProxyServices),
    query(brokers.filter(isInLimit), askProxyServices),
  ]);
  const outdated = [...own].flatMap(([name, { isConfigured, recorded }]) =>
    isConfigured && recorded.join() !== names.join() ? name : [],
  );
  // scale-in.ts has stopped the proxy that it removes, or has warned about it.
  if (statusOf(first, { role: 'proxy-leave' }) !== 'absent') return { ...NOTHING, outdated };
  const recorded = new Set([...own.values()].flatMap((each) => each.recorded));
  const suspects = group('all').filter(
    (host) =>
      isOutside(host) &&
      (recorded.has(host.name) ||
        ofBrokers.has(host.name) ||
        (recorded.size === 0 && brokers.includes(host))),
  );
  const states = await query(suspects, askProxyServices);
  const serving = suspects.filter(({ name }) => states.get(name)?.services.length);
  const deployed = await query(serving.length > 0 ? [...playHosts, ...serving] : [], askDeployedKeepalived);
  const vipsOf = ({ name }: HostView) => deployed.get(name)?.vips ?? [];
  const vips = [...virtualAddresses(playHosts), ...playHosts.flatMap(vipsOf)];
  return {
    former: serving.filter((host) => vipsOf(host).some((vip) => vips.includes(vip))),
    unreachable: suspects.filter(({ name }) => recorded.has(name) && !states.has(name)),
    deleted: [...recorded].filter((name) => !group('all').some((host) => host.name === name)),
    outdated,
  };
}
