import type { HostView, RoleSettings, StepContext, VarsOf } from '../../../lib/index.ts';
import { givenBuildVariable } from './build.ts';
import type { Cluster } from './cluster.ts';
import { derivedDefaults } from './derived.ts';
import { FAST, hasFastFailover } from './failover.ts';
import { isGiven } from './given.ts';
import { MAX_MEMBER_CHECKS } from './haproxy/backend.ts';
import { haproxySchema, haproxyVars } from './haproxy/schema.ts';

export { haproxyVars };

export type HaproxyVars = VarsOf<typeof haproxyVars>;

export const haproxySettings = {
  ...haproxySchema,
  defaults: derivedDefaults({
    haproxy_check: (host, cluster) => (canCheckMembers(host, cluster) ? 'member' : 'amqp'),
    haproxy_check_timeout: (host) => (hasFastFailover(host) ? FAST.haproxy.haproxy_check_timeout : undefined),
    haproxy_timeout_connect: (host) =>
      hasFastFailover(host) ? FAST.haproxy.haproxy_timeout_connect : undefined,
    haproxy_install: (host) => givenBuildVariable(host, haproxySchema) && 'source',
    // An archive without a version is that of the first default.
    haproxy_version: (host) =>
      ['haproxy_source', 'haproxy_sha256'].some((name) => isGiven(host, name)) ? '2.6.12' : undefined,
  }),
} as const satisfies RoleSettings<typeof haproxyVars>;

function canCheckMembers(host: HostView, { brokers, proxies }: Cluster): boolean {
  if (brokers.length > MAX_MEMBER_CHECKS || host.setting(haproxySchema, 'haproxy_check_fall') < 2)
    return false;
  const passwords = proxies
    .filter((proxy) => isGiven(proxy, 'haproxy_stats_password'))
    .map(({ setting }) => setting(haproxySchema, 'haproxy_stats_password')?.reveal());
  return new Set(passwords).size <= 1;
}

/** Whether ts-play installs and configures HAProxy on a host. Otherwise it belongs to others. */
export function managesHaproxy({ setting }: Pick<HostView, 'setting'>): boolean {
  return setting(haproxySettings, 'haproxy_install') !== 'keep';
}

/** Warns about proxies that ts-play does not configure: somebody has to do this there. */
export function warnAboutOthers(
  { group, warn }: Pick<StepContext<unknown>, 'group' | 'warn'>,
  proxyGroup: string,
  what: string,
): void {
  const others = group(proxyGroup).filter((host) => !managesHaproxy(host));
  if (others.length === 0) return;
  warn(`ts-play does not configure HAProxy on ${others.map(({ name }) => name).join(', ')}: ${what} there`);
}

/** The brokers behind a proxy. */
export function backendsOf(proxy: HostView, { group }: Pick<StepContext<unknown>, 'group'>) {
  return group(proxy.setting(haproxySettings, 'haproxy_backend_group'));
}

/** The addresses on which a proxy accepts clients. */
export function bindAddressesOf({ setting }: HostView): readonly string[] {
  const listed = setting(haproxySettings, 'haproxy_front_addresses');
  return listed.length > 0 ? listed : [setting(haproxySettings, 'haproxy_front_bind')];
}
