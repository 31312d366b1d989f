import { chance, pick, seeded, shuffled } from '../../../oracle/random.ts';
import { VIP } from '../cluster.ts';

/** Variables in addition to those of inventory/lab.yml. */
export type Variables = Readonly<Record<string, unknown>>;

/** Variables that belong together, and their choices. Each choice fits all choices of the other topics. */
type Topics = Readonly<Record<string, readonly Variables[]>>;

const each = (name: string, ...values: readonly unknown[]): readonly Variables[] =>
  values.map((value) => ({ [name]: value }));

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
  })),
});

const live = (files: string): Topics => ({
  plugins: each('rabbit_entities_plugins', ['rabbitmq_shovel'], ['rabbitmq_prometheus', 'rabbitmq_top']),
  policies: [5, 7].map((length) => ({
    rabbit_entities_policies: [
      { name: `short-${length}`, pattern: '^short', priority: length, definition: { 'max-length': length } },
    ],
  })),
  'name of the policy': each('ha_policy_name', 'replicated', 'safe'),
  copies: [{ ha_policy_mode: 'exactly', ha_policy_count: 3 }, { ha_policy_leaders: 'client-local' }],
  'operator policy': each('ha_policy_operator', { 'max-length': 1_000_000 }, { 'max-length': 2_000_000 }),
  'name of the cluster': each('rabbit_cluster_name', 'walk', 'other'),
  cookie: each('erlang_cookie', 'A1'.repeat(32), 'B2'.repeat(32)),
  balance: [{ haproxy_balance: 'roundrobin' }, { haproxy_weight: 5, haproxy_maxconn: 2000 }],
  'check of brokers': [{ haproxy_check: 'connect' }, { haproxy_check_inter: 3000 }],
  'addresses of HAProxy': each('haproxy_front_addresses', [VIP]),
  'TLS of proxies': ['one', 'two'].map((name, index) => ({
    haproxy_tls_port: 5674 + index,
    haproxy_tls_pem_file: `${files}/${name}.pem`,
  })),
  'more protocols': [
    { haproxy_mqtt_port: 1884 },
    { haproxy_stomp_port: 61615, haproxy_management_port: 15673 },
  ],
  metrics: each('haproxy_metrics_port', 8405, 8406),
  'stats page': [{ haproxy_stats_port: 8110 }, { haproxy_stats_password: 'walking-stats-word' }],
  'health port': each('haproxy_health_port', 8111, 8112),
  'more of HAProxy': each('haproxy_extra_config', 'listen other\n  bind *:8200\n  server ssh 127.0.0.1:22\n'),
  unicast: each('keepalived_unicast', true),
  'VRRP group': [{ keepalived_virtual_router_id: 77 }, { keepalived_auth_pass: 'walking' }],
  'check of HAProxy': [{ keepalived_check_fall: 3 }, { keepalived_check_interval: 3 }],
  'second group': each('keepalived_instances', [
    { name: 'second', virtual_router_id: 90, vips: ['192.0.2.201/24'] },
  ]),
});

/** One inventory of a walk. */
export interface Stop {
  /** How it differs from the one before, for people. */
  readonly change: string;
  readonly variables: Variables;
}

/**
 * Random inventories that begin next to inventory/lab.yml. Each differs from the one before in one topic, or sometimes in two:
 * their variables are set, changed or removed.
 */
export function walkOf(seed: number, changes: number, files: string): readonly Stop[] {
  const random = seeded(seed);
  const topics = Object.entries({ ...restarting(files), ...live(files) });
  const chosen = new Map<string, Variables | undefined>();
  return Array.from({ length: changes }, () => {
    const changed = shuffled(random, topics)
      .slice(0, chance(random, 0.3) ? 2 : 1)
      .map(([topic, choices]) => {
        const before = chosen.get(topic);
        const others = [{}, ...choices].filter((choice, at) => (before ? choice !== before : at > 0));
        const next = pick(random, others);
        const isRemoved = Object.keys(next).length === 0;
        chosen.set(topic, isRemoved ? undefined : next);
        return `${topic} ${isRemoved ? 'removed' : before ? 'changed' : 'set'}`;
      });
    return { change: changed.join(', '), variables: Object.assign({}, ...chosen.values()) };
  });
}
