import type { HostView, RoleSettings, StepContext, VarsOf } from '../../../lib/index.ts';
import { CLIENT_FAILOVER, FAST, hasClientFailover, hasFastFailover } from './failover.ts';
import { haproxySchema, haproxyVars } from './haproxy/schema.ts';
import { withReleaseDefaults } from './release-defaults/select.ts';

export { haproxyVars };

export type HaproxyVars = VarsOf<typeof haproxyVars>;

export const haproxySettings = {
  ...haproxySchema,
  defaults: withReleaseDefaults(haproxyVars, (host) => ({
    ...(hasFastFailover(host) && FAST.haproxy),
    ...(hasClientFailover(host) && CLIENT_FAILOVER.haproxy),
  })),
} as const satisfies RoleSettings<typeof haproxyVars>;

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
