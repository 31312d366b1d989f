import type { Inventory } from '../../lib/index.ts';

/**
 * Adapts plays to a cluster without proxies. If the inventory has neither the group `proxies` nor proxy variables,
 * the plays on `proxies` are omitted, and the plays on `brokers:proxies` run on the brokers.
 * Proxies under another group name remain an error.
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
