import { VIP } from '../cluster.ts';

/** Variables in addition to those that `init` writes. */
export type Variables = Readonly<Record<string, unknown>>;

/** Variables that belong together, and their choices. Each choice fits all choices of the other topics. */
type Topics = Readonly<Record<string, readonly Variables[]>>;

const each = (name: string, ...values: readonly unknown[]): readonly Variables[] =>
  values.map((value) => ({ [name]: value }));

/** Each certificate of a walk is its own root. */
const NEW_ROOT = { rabbit_tls_new_root: 'allow' };

/** @param files the folder with certificates: `one.crt`, `one.key`, `one.pem`, and the same for `two` */
const restarting = (files: string): Topics => ({
  settings: each('rabbit_config_settings', { heartbeat: '30' }, { channel_max: '500', frame_max: '65536' }),
  advanced: each('rabbit_config_advanced', '[{rabbit, [{consumer_timeout, 900000}]}].\n'),
  'open files': each('rabbit_nofile', 12_000, 15_000),
  'partition handling': each('rabbit_config_partition_handling', 'autoheal', 'pause_minority'),
  'PROXY protocol': [{ rabbit_config_proxy_protocol: true, haproxy_proxy_protocol: true }],
  'AMQP port': [5680, 5681].map((port) => ({
    rabbit_config_listeners: [String(port)],
    haproxy_backend_port: port,
  })),
  'TLS of brokers': ['one', 'two'].map((name) => ({
    rabbit_config_tls_certificate: `${files}/${name}.crt`,
    rabbit_config_tls_key: `${files}/${name}.key`,
    ...NEW_ROOT,
  })),
});

const LIVE: Topics = {
  plugins: each('rabbit_entities_plugins', ['rabbitmq_shovel'], ['rabbitmq_prometheus', 'rabbitmq_top']),
  policies: [5, 7].map((length) => ({
    rabbit_entities_policies: [
      {
        name: `short-${length}`,
        pattern: '^short',
        priority: length,
        definition: { 'max-length': length, overflow: 'drop-head' },
      },
    ],
  })),
  'name of the policy': each('ha_policy_name', 'replicated', 'safe'),
  copies: [{ ha_policy_mode: 'exactly', ha_policy_count: 3 }, { ha_policy_leaders: 'client-local' }],
  'operator policy': each(
    'ha_policy_operator',
    { 'message-ttl': 86_400_000 },
    { 'message-ttl': 172_800_000 },
  ),
  'name of the cluster': each('rabbit_cluster_name', 'walk', 'other'),
  cookie: each('erlang_cookie', 'A1'.repeat(32), 'B2'.repeat(32)),
};

/** A value for each of the two proxies. */
const perProxy = (first: unknown, second: unknown): string =>
  `{{ ${JSON.stringify(first)} if inventory_hostname == "hadoop001" else ${JSON.stringify(second)} }}`;

const haproxy = (files: string): Topics => ({
  balance: [{ haproxy_balance: 'roundrobin' }, { haproxy_weight: 5, haproxy_maxconn: 2000 }],
  backends: [
    { haproxy_backend_hosts: 'all', haproxy_backend_group: 'brokers' },
    { haproxy_backend_address: '{{ inventory_hostname }}' },
  ],
  timeouts: [
    { haproxy_timeout_client: '4h', haproxy_timeout_server: '4h', haproxy_timeout_connect: '4s' },
    { haproxy_keepalive_idle: '30s', haproxy_hard_stop_after: '10m' },
  ],
  'check of brokers': [
    { haproxy_check: 'amqp' },
    { haproxy_check_port: 15672 },
    { haproxy_check_inter: 3000, haproxy_check_rise: 1, haproxy_check_fall: 3, haproxy_check_timeout: '8s' },
  ],
  'addresses of HAProxy': [{ haproxy_front_addresses: [VIP] }, { haproxy_front_bind: '0.0.0.0' }],
  'private ports': each('haproxy_stats_bind', '0.0.0.0'),
  'port for clients': each('haproxy_front_port', 5683),
  'TLS of proxies': [
    { haproxy_tls_port: 5674, haproxy_tls_pem_file: `${files}/one.pem`, haproxy_tls_min_version: 'TLSv1.3' },
    { haproxy_tls_port: 5674, haproxy_tls_pem_file: `${files}/two.pem`, haproxy_tls_only: true },
    {
      haproxy_tls_port: 5675,
      haproxy_tls_pem: `{{ lookup("file", "${files}/two.pem") }}`,
      haproxy_tls_allow_incomplete_chain: true,
      haproxy_mqtt_tls_port: 8884,
      haproxy_stomp_tls_port: 61616,
      haproxy_stream_tls_port: 5554,
      haproxy_management_tls_port: 15676,
    },
  ].map((choice) => ({ ...choice, ...NEW_ROOT })),
  'more protocols': [
    { haproxy_mqtt_port: 1884, haproxy_service_maxconn: 500 },
    { haproxy_stomp_port: 61615, haproxy_stream_port: 5553, haproxy_management_port: 15673 },
  ],
  metrics: [
    { haproxy_metrics_port: 8405 },
    { haproxy_metrics_port: 8406, haproxy_metrics_bind: '127.0.0.1' },
  ],
  'stats page': [
    { haproxy_stats_port: 8110, haproxy_stats_bind: '127.0.0.1', haproxy_stats_uri: '/walk' },
    { haproxy_stats_user: 'walker', haproxy_stats_password: 'walking-stats-word' },
  ],
  'health port': [
    { haproxy_health_port: 8111 },
    { haproxy_health_port: 8112, keepalived_check_port: 8112, haproxy_health_grace: 15 },
  ],
  'account of HAProxy': [{ haproxy_user: 'balancer', haproxy_group: 'balancer' }],
  'more of HAProxy': each('haproxy_extra_config', 'listen other\n  bind *:8200\n  server ssh 127.0.0.1:22\n'),
});

const KEEPALIVED: Topics = {
  unicast: each('keepalived_unicast', false),
  'VRRP group': [
    { keepalived_virtual_router_id: 77 },
    { keepalived_auth_pass: 'walking' },
    { keepalived_advert_int: 2 },
  ],
  election: [
    { keepalived_priority: perProxy(150, 200) },
    { keepalived_preempt: true, keepalived_state: perProxy('MASTER', 'BACKUP') },
  ],
  'identity of Keepalived': [
    { keepalived_router_id: 'walk-{{ inventory_hostname }}', keepalived_interface: 'eth0' },
    { keepalived_script_user: 'checker' },
  ],
  'check of HAProxy': [
    { keepalived_check_fall: 3, keepalived_check_rise: 1 },
    { keepalived_check_interval: 3 },
  ],
  'virtual IPs': [{ keepalived_vips: [`${VIP}/24`, '192.0.2.202/24'], keepalived_vips_in_use: 'take' }],
  'second group': each('keepalived_instances', [
    { name: 'second', virtual_router_id: 90, vips: ['192.0.2.201/24'] },
  ]),
  'more of Keepalived': each('keepalived_extra_config', 'global_defs {\n  vrrp_garp_master_refresh 60\n}\n'),
};

/** The topics, by the role that a user would rerun for them. */
export function topicsByRole(files: string): Readonly<Record<string, Topics>> {
  return {
    'rabbit-config': restarting(files),
    'rabbit-entities': LIVE,
    'haproxy-build': haproxy(files),
    'keepalived-build': KEEPALIVED,
  };
}

/** Values with which clients would fail, whatever the other variables are. */
export const BAD_VALUES: Readonly<Record<string, Variables>> = {
  'a wrong check port': { keepalived_check_port: 8119 },
  'a loopback bind': { haproxy_front_bind: '127.0.0.1', haproxy_front_addresses: [] },
  'a closed backend port': { haproxy_backend_port: 5699 },
  'a port in use': { haproxy_metrics_port: 22 },
  'no weight': { haproxy_weight: 0 },
  'a missing interface': { keepalived_interface: 'eth9' },
  'a disk limit above the free space': { rabbit_config_settings: { 'disk_free_limit.absolute': '900000GB' } },
};
