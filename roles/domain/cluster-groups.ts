import type { Inventory } from '../../lib/index.ts';

/**
 * Makes the group `proxies` optional: if the inventory has neither that group nor proxy variables, omits the plays on `proxies`,
 * and runs the plays on `brokers:proxies` on the brokers. Proxies under another group name remain an error.
 */
export function withOptionalProxies<P extends { readonly hosts: string }>(
  { groups, hosts }: Inventory,
  plays: readonly P[],
): readonly P[] {
  const hasProxies =
    groups.has('proxies') ||
    [...hosts.values()].some(
      (host) => !host.vaultError && ('keepalived_vips' in host.vars || 'haproxy_install' in host.vars),
    );
  if (hasProxies) return plays;
  return plays
    .filter((play) => play.hosts !== 'proxies')
    .map((play) => (play.hosts === 'brokers:proxies' ? { ...play, hosts: 'brokers' } : play));
}
