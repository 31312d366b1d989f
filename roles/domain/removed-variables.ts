import type { RoleSettings, VarsSchema } from '../../lib/index.ts';

const OWN_LOGIN = 'remove it, and haproxy_check too: the default check has its own user and request';

/** The variables of earlier releases that no longer exist, with what to do. Setting one is an error in every role and operation of the cluster. */
export const REMOVED_VARIABLES: Readonly<Record<string, string>> = {
  rabbit_defaults:
    'remove it: every cluster has the defaults of 0.5. If its value was older, preview the changes with ts-play site.ts --check --diff',
  rabbit_client_failover:
    'remove it: connections that no longer work are always ended. rabbit_watchdog: false turns that off on the brokers',
  rabbit_watchdog_peers:
    'remove it: the watchdog closes the connections of silent proxies. Direct clients need a heartbeat',
  rabbit_config_private_ports:
    'remove it: the administrative ports listen on the cluster address. To open one, set management.tcp.ip, prometheus.tcp.ip or distribution.listener.interface to 0.0.0.0 in rabbit_config_settings',
  haproxy_private_ports:
    'remove it: the stats page and the metrics listen on the cluster address. To open them, set haproxy_stats_bind or haproxy_metrics_bind to 0.0.0.0',
  rabbit_hosts_template: "remove it: cloud-init's template always gets the entries of /etc/hosts",
  rabbit_defer_start: 'remove it: a new broker always starts with its configuration',
  erlang_cookie_weak:
    'remove it: a weak cookie is replaced without a restart. To keep a cookie, set erlang_cookie',
  erlang_cookie_access:
    'remove it: only the broker can read its cookie. erlang_cookie_root: true gives root a copy',
  rabbit_proxy_protocol: 'rename it to rabbit_config_proxy_protocol',
  haproxy_check_user: OWN_LOGIN,
  haproxy_check_password: OWN_LOGIN,
  haproxy_check_uri: OWN_LOGIN,
  haproxy_front_transparent: 'remove it: the ports for clients are always bound with `transparent`',
  haproxy_pause_failover: 'remove it: HAProxy always probes idle connections to the brokers',
  haproxy_reload_failover: 'remove it: connections from before a reload always leave a broker that fails',
  keepalived_network:
    'remove it: VRRP uses the subnet of the virtual IP. keepalived_interface selects another interface',
  keepalived_networkd_keep_addresses: 'remove it: systemd-networkd always keeps the virtual IPs',
  keepalived_reset_connections:
    'remove it: a proxy always resets the connections to a virtual IP that it releases',
  ha_policy_inherit:
    'remove it: the policies of the inventory always get the keys that protect quorum queues',
  ha_policy_members: 'remove it: site.ts always restores the missing members of quorum queues and streams',
  ha_policy_other_vhosts:
    'remove it: every virtual host gets a copy of the policy. To replace the copy, give rabbit_entities_policies a policy named ha-all-fallback there',
  ha_policy_unlimited_workaround:
    'remove it: on RabbitMQ 4.0.4 to 4.1.4, a delivery limit of -1 is always written as 1000000000',
  rabbit_config_replicate_new_queues:
    'remove it: a new quorum queue always starts with the members that ha_policy_survive asks for',
};

/** The same, and the names that a role's variables once had. Their prefix is common, so it is an error only in a playbook with that role. */
export function withFormerPrefix(
  former: string,
  { prefix, vars }: Pick<RoleSettings<VarsSchema>, 'prefix' | 'vars'>,
): Readonly<Record<string, string>> {
  const renamed = [...Object.keys(vars.properties), ...Object.keys(REMOVED_VARIABLES)]
    .filter((name) => name.startsWith(prefix))
    .map((name) => [name.replace(prefix, former), REMOVED_VARIABLES[name] ?? `rename it to ${name}`]);
  return { ...REMOVED_VARIABLES, ...Object.fromEntries(renamed) };
}
