import { haproxySchema } from '../haproxy/schema.ts';
import { keepalivedSchema } from '../keepalived-schema.ts';
import { configSchema } from '../rabbitmq/config-schema.ts';
import { joinSchema } from '../rabbitmq/join-schema.ts';
import { policySchema } from '../rabbitmq/policy-schema.ts';
import * as misfits from './misfits.ts';
import type { Row } from './row.ts';

export const ROWS_OF_0_4: readonly Row[] = [
  {
    of: joinSchema,
    variable: 'rabbit_failover',
    value: 'fast',
    effect: 'both',
    purpose: 'A frozen or disconnected broker stalls clients for seconds instead of a minute',
    misfit: misfits.fastFailover,
    sharedBy: ['brokers', 'proxies'],
  },
  {
    of: joinSchema,
    variable: 'rabbit_client_failover',
    value: true,
    effect: 'reload',
    purpose: 'Clients are disconnected from a broker or proxy that can no longer serve them',
  },
  {
    of: joinSchema,
    variable: 'rabbit_watchdog_peers',
    value: 'proxies',
    effect: 'none',
    purpose: 'The brokers drop the connections of a silent proxy, but not of a silent client',
  },
  {
    of: joinSchema,
    variable: 'rabbit_watchdog_silent_seconds',
    value: 8,
    effect: 'none',
    purpose:
      "The unacknowledged messages of a lost proxy's consumers are redelivered after 8 s instead of 10 s",
  },
  {
    of: joinSchema,
    variable: 'rabbit_watchdog_exclusive_seconds',
    value: 2,
    effect: 'none',
    purpose: "With Khepri, a lost broker's exclusive queues block their exchanges for 2 s instead of 10 s",
  },
  {
    of: configSchema,
    variable: 'rabbit_config_replicate_new_queues',
    value: true,
    effect: 'none',
    purpose:
      'On five or more brokers, a new quorum queue survives as many failures as the inventory asks for',
  },
  {
    of: policySchema,
    variable: 'ha_policy_unlimited_workaround',
    value: true,
    effect: 'requeue',
    purpose: 'On RabbitMQ 4.0.4 to 4.1.4, quorum queues expire although `ha_policy_delivery_limit` is -1',
    isUnused: ({ setting }) => setting(policySchema, 'ha_policy_delivery_limit') !== -1,
  },
  {
    of: joinSchema,
    variable: 'rabbit_hosts_entries',
    value: true,
    effect: 'none',
    purpose: 'The brokers find each other in the cluster network without DNS',
    misfit: misfits.hostsEntries,
  },
  {
    of: configSchema,
    variable: 'rabbit_config_private_ports',
    value: true,
    effect: 'restart',
    purpose:
      'Erlang distribution, epmd, the management UI and the metrics listen only in the cluster network',
    misfit: misfits.privatePorts,
  },
  {
    of: configSchema,
    variable: 'rabbit_config_disk_reserve',
    value: 0.6,
    effect: 'restart',
    purpose: 'Publishers are blocked before the disk is full, and not at 50 MB of free space',
    isUnused: ({ setting }) =>
      ['absolute', 'relative'].some(
        (kind) => `disk_free_limit.${kind}` in setting(configSchema, 'rabbit_config_settings'),
      ),
  },
  {
    of: joinSchema,
    variable: 'rabbit_plugins',
    value: ['rabbitmq_management', 'rabbitmq_prometheus'],
    effect: 'none',
    purpose: 'Prometheus can read the metrics on port 15692',
    misfit: misfits.metrics,
  },
  {
    of: joinSchema,
    variable: 'rabbit_defer_start',
    value: true,
    effect: 'none',
    purpose: 'A new broker starts once, with its configuration',
  },
  {
    of: joinSchema,
    variable: 'rabbit_automatic_updates',
    value: 'exclude',
    effect: 'none',
    purpose: 'unattended-upgrades and needrestart do not restart a broker or proxy that has clients',
  },
  {
    of: haproxySchema,
    variable: 'haproxy_check',
    value: 'member',
    effect: 'reload',
    purpose: 'A broker that was reset gets no clients',
    misfit: misfits.memberCheck,
  },
  {
    of: haproxySchema,
    variable: 'haproxy_check_inter',
    value: 750,
    effect: 'reload',
    purpose:
      'HAProxy drops a silent broker before clients reconnect through another proxy. With 0.3 and `rabbit_failover: fast`, the default is 1000',
  },
  {
    of: haproxySchema,
    variable: 'haproxy_reload_failover',
    value: true,
    effect: 'reload',
    purpose: 'Connections from before a reload also leave a broker that fails',
  },
  {
    of: haproxySchema,
    variable: 'haproxy_pause_failover',
    value: true,
    effect: 'reload',
    purpose: 'Idle consumers reconnect at once after a proxy was paused',
  },
  {
    of: haproxySchema,
    variable: 'haproxy_private_ports',
    value: true,
    effect: 'reload',
    purpose: 'The statistics and metrics listen only in the cluster network and on 127.0.0.1',
    misfit: misfits.withoutSubnet,
  },
  {
    of: haproxySchema,
    variable: 'haproxy_version',
    value: '3.2.26',
    effect: 'build',
    purpose: 'A long-term series with its security fixes',
    misfit: misfits.haproxyArchive,
    isUnused: ({ setting }) =>
      setting(haproxySchema, 'haproxy_install') !== 'source' ||
      setting(haproxySchema, 'haproxy_use_installed') !== undefined,
  },
  {
    of: keepalivedSchema,
    variable: 'keepalived_version',
    value: '2.3.4',
    effect: 'build',
    purpose: 'A current series',
    misfit: misfits.keepalivedArchive,
    isUnused: ({ setting }) =>
      setting(keepalivedSchema, 'keepalived_install') !== 'source' ||
      setting(keepalivedSchema, 'keepalived_use_installed') !== undefined,
  },
  {
    of: keepalivedSchema,
    variable: 'keepalived_check_interval',
    value: 1,
    effect: 'reload',
    purpose:
      'The virtual IP leaves a failed HAProxy within seconds. With 0.3, only `rabbit_failover: fast` selects this value',
  },
  {
    of: keepalivedSchema,
    variable: 'keepalived_unicast',
    value: true,
    effect: 'election',
    purpose: 'VRRP also works in networks that drop multicast',
    misfit: misfits.unicast,
    sharedBy: ['proxies'],
  },
  {
    of: keepalivedSchema,
    variable: 'keepalived_networkd_keep_addresses',
    value: true,
    effect: 'none',
    purpose: 'A restart of systemd-networkd does not remove the virtual IP',
  },
];
