import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { madeUpKey } from '../domain/rabbitmq/install/keys.ts';
import { PAIRS } from './certificates.ts';
import type { Values } from './site.ts';

/** What a schema can't say about the variables whose names match. */
export interface Circumstance {
  readonly of: RegExp;
  /** Values in place of the derived ones, such as paths of files. */
  readonly values?: readonly unknown[];
  /** Other variables that stay set. */
  readonly beside?: Values;
  /** Other variables that come and go with a value. */
  readonly along?: (value: unknown) => Values;
  /** Of RabbitMQ. Default: one that has both mirrors and default queue types. */
  readonly versions?: readonly string[];
}

const SUM = '1'.repeat(64);

/** Whether a value tells ts-play to leave something as it is. The path to it then matters on purpose. */
export function isHandsOff(name: string, value: unknown): boolean {
  return value === 'keep' || name.endsWith('_keep') || name === 'rabbit_firewall';
}

/** @param folder for the files that variables name */
export function circumstances(folder: string): readonly Circumstance[] {
  const write = (name: string, text: string) => {
    writeFileSync(join(folder, name), text);
    return join(folder, name);
  };
  const certificate = (name: keyof typeof PAIRS) => {
    const { text, key } = PAIRS[name];
    return { path: write(name, text), key: write(`${name}.key`, key), text, pem: text + key };
  };
  const [first, second] = [certificate('first'), certificate('second')];
  const tls = { rabbit_config_tls_certificate: first.path, rabbit_config_tls_key: first.key };
  const front = { haproxy_tls_port: 5674, haproxy_tls_pem: first.pem };
  const named = [{ name: 'one' }, { name: 'two' }];
  const definitions = (name: string) => ({
    vhosts: [{ name, description: name }],
    users: [{ name, password: name, tags: 'monitoring' }],
    permissions: [{ user: name, vhost: name, configure: '', write: '', read: '.*' }],
    parameters: [{ vhost: '/', component: 'vhost-limits', name: 'limits', value: { [name]: 5 } }],
    policies: [{ vhost: '/', name, pattern: name, definition: { 'message-ttl': 5 } }],
  });
  return [
    { of: /^ha_policy_/, beside: { rabbit_entities_vhosts: named }, versions: ['3.13.7', '4.1.0'] },
    { of: /^ha_policy_count$/, beside: { ha_policy_mode: 'exactly' } },
    { of: /^rabbit_entities_vhosts$/, versions: ['3.13.7', '4.1.0'] },
    {
      of: /^rabbit_entities_(?!vhosts|users).*(?<!_absent)$/,
      beside: { rabbit_entities_vhosts: named, rabbit_entities_users: named },
    },
    {
      of: /^rabbit_entities_definitions$/,
      values: ['three', 'four'].map((name) => [write(`${name}.json`, JSON.stringify(definitions(name)))]),
    },
    {
      of: /^rabbit_config_advanced_file$/,
      values: ['one', 'two'].map((name) => write(name, `[{${name}, []}].`)),
    },
    {
      of: /^rabbit_config_listeners$/,
      values: [
        ['5672', '7001'],
        ['5672', '7002'],
      ],
    },
    { of: /^rabbit_config_tls_listeners$/, values: [['7001'], ['7002']] },
    { of: /^rabbit_config_tls_(?!certificate|key)/, beside: tls },
    { of: /^rabbit_config_tls_(clients|inter_node)$/, beside: { rabbit_config_tls_ca: first.path } },
    { of: /^rabbit_config_tls_ca$/, values: [first.path, write('both.pem', first.text + second.text)] },
    {
      of: /^rabbit_config_tls_certificate$/,
      values: [first.path, second.path],
      along: (path) => ({ rabbit_config_tls_key: `${path}.key` }),
    },
    {
      of: /^rabbit_config_tls_key$/,
      values: [first.key, second.key],
      along: (path) => ({ rabbit_config_tls_certificate: String(path).replace(/\.key$/, '') }),
    },
    {
      of: /_proxy_protocol$/,
      along: (on) => ({ rabbit_config_proxy_protocol: on, haproxy_proxy_protocol: on }),
    },
    { of: /^haproxy_(\w+_tls_port|tls_only|tls_min_version)$/, beside: front },
    { of: /^haproxy_tls_port$/, along: () => ({ haproxy_tls_pem: first.pem }) },
    { of: /^haproxy_tls_pem/, along: () => ({ haproxy_tls_port: 5674 }) },
    { of: /^(haproxy|keepalived)_version$/, along: () => ({ haproxy_sha256: SUM, keepalived_sha256: SUM }) },
    {
      of: /^haproxy_flags$/,
      values: ['ONE=1', 'TWO=2'].map((flag) => ['TARGET=linux-glibc', 'USE_SYSTEMD=1', flag]),
    },
    { of: /_(backend|proxy|broker)_group$/, values: ['pair'] },
    {
      of: /^haproxy_backend_port$/,
      values: [7001, 7002],
      along: (port) => ({ rabbit_config_listeners: [String(port)] }),
    },
    { of: /^haproxy_front_addresses$/, values: [['192.0.2.200'], ['fd00::1'], ['192.0.2.200', 'fd00::1']] },
    {
      of: /^rabbit_source$/,
      values: [
        ...['4.1.1', '4.1.2'].map((version) => ({
          packages: [{ url: `https://192.0.2.1/rabbitmq-server_${version}-1_all.deb`, sha256: SUM }],
        })),
        { upstream: true, fingerprints: [madeUpKey('upstream').fingerprint] },
      ],
    },
    { of: /^rabbit_admin_password$/, beside: { rabbit_admin_password_update: true } },
    { of: /^keepalived_state$/, beside: { keepalived_preempt: true } },
    { of: /^keepalived_vips$/, values: [['192.0.2.201/24'], ['192.0.2.202/24']] },
    {
      of: /^keepalived_instances$/,
      values: [1, 2].map((id) => [
        { name: `more${id}`, virtual_router_id: id, vips: [`192.0.2.20${id}/24`] },
      ]),
    },
    { of: /^haproxy_tls_pem$/, values: [first.pem, second.pem] },
    { of: /^haproxy_tls_pem_file$/, values: [write('1.pem', first.pem), write('2.pem', second.pem)] },
  ];
}
