import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { stringify } from 'yaml';
import type { HostView, Play, Schema } from '../../../lib/index.ts';
import { parseInventory } from '../../../lib/inventory/load.ts';
import { noExtraVars, parseExtraVars } from '../../../lib/inventory/vars/extra-vars.ts';
import { plan } from '../../../lib/run/prepare/plan.ts';
import { packageRoot } from '../../../lib/util/package.ts';
import { haproxySettings } from '../../../roles/domain/settings/haproxy.ts';
import { keepalivedSettings } from '../../../roles/domain/settings/keepalived.ts';
import { configSettings } from '../../../roles/domain/settings/rabbitmq/config.ts';
import { joinSettings } from '../../../roles/domain/settings/rabbitmq/join.ts';
import { policySettings } from '../../../roles/domain/settings/rabbitmq/policy.ts';
import { NEWEST, RELEASE_DEFAULTS, RELEASES } from '../../../roles/domain/settings/release-defaults/table.ts';
import { valueOn } from '../../../roles/domain/vars-of.ts';
import { erlangCookie } from '../../../roles/erlang-cookie/index.ts';
import { haproxyBuild } from '../../../roles/haproxy-build/index.ts';
import { keepalivedBuild } from '../../../roles/keepalived-build/index.ts';
import { clusterTemplate } from '../../../roles/program/cluster-template.ts';
import { rabbitConfig } from '../../../roles/rabbit-config/index.ts';
import { rabbitJoin } from '../../../roles/rabbit-join/index.ts';
import { lintPlays } from '../../lint/support.ts';
import { first } from '../scene.ts';

const SETTINGS = [joinSettings, configSettings, policySettings, haproxySettings, keepalivedSettings];
const NEEDED = {
  haproxy_stats_password: 'long-enough-for-all',
  keepalived_vips: ['192.0.2.200/24'],
  keepalived_auth_pass: 'vrrp',
  rabbit_admin_password: 'not-for-the-screen',
};
const NETWORK = { rabbit_cluster_network: '192.0.2.0/24' };
const NEW = { rabbit_defaults: '0.5', ...NETWORK };
/** The lines that the `init` of 0.3.0 wrote, and that the one line replaces. */
const SWITCHES = {
  rabbit_hosts_entries: true,
  rabbit_config_private_ports: true,
  rabbit_failover: 'fast',
  rabbit_client_failover: true,
  rabbit_watchdog_peers: 'proxies',
  rabbit_defer_start: true,
  rabbit_automatic_updates: 'exclude',
  rabbit_plugins: ['rabbitmq_management', 'rabbitmq_prometheus'],
  rabbit_config_disk_reserve: 0.6,
  keepalived_unicast: true,
  keepalived_networkd_keep_addresses: true,
  haproxy_private_ports: true,
  haproxy_check: 'member',
  haproxy_reload_failover: true,
  haproxy_pause_failover: true,
  haproxy_check_inter: 750,
  haproxy_version: '3.2.26',
  keepalived_version: '2.3.4',
};
/** All values of 0.4. They must never change. */
const OF_0_4 = {
  ...SWITCHES,
  keepalived_check_interval: 1,
  rabbit_watchdog_silent_seconds: 8,
  rabbit_watchdog_exclusive_seconds: 2,
  rabbit_config_replicate_new_queues: true,
  ha_policy_unlimited_workaround: true,
};
const OF_0_5 = {
  ha_policy_inherit: true,
  keepalived_network: 'vip',
  rabbit_tls_new_root: 'reject',
  rabbit_hosts_template: true,
};

interface Layout {
  readonly brokers?: object;
  readonly proxies?: object;
  readonly join?: Parameters<typeof rabbitJoin>[0];
}

const plays = ({ join: given }: Layout = {}): readonly Play[] => [
  { name: 'brokers', hosts: 'brokers', roles: [erlangCookie(), rabbitConfig(), rabbitJoin(given)] },
  { name: 'proxies', hosts: 'proxies', roles: [haproxyBuild(), keepalivedBuild()] },
];
const hostsNamed = (names: string) =>
  Object.fromEntries([...names].map((name) => [name, { ansible_host: `192.0.2.${name.charCodeAt(0)}` }]));

function inventory(vars: object, { brokers = hostsNamed('abc'), proxies = hostsNamed('ab') }: Layout = {}) {
  return stringify({
    all: { vars: { ...NEEDED, ...vars } },
    brokers: { hosts: brokers },
    proxies: { hosts: proxies },
  });
}

/** Validates the roles' variables, and returns the first broker. */
function firstBroker(text: string, layout?: Layout, extra = noExtraVars, file = 'hosts.yml'): HostView {
  const planned = plan({ plays: plays(layout) }, parseInventory(text, file), extra, { designOnly: true });
  return first(first(planned).allHosts);
}

function valuesOf(host: HostView): Readonly<Record<string, unknown>> {
  const entries = SETTINGS.flatMap((settings) =>
    Object.keys(settings.vars.properties).map((name) => [name, valueOn(host, settings, name)]),
  );
  return JSON.parse(JSON.stringify(Object.fromEntries(entries)));
}

const effective = (vars: object, layout?: Layout) => valuesOf(firstBroker(inventory(vars, layout), layout));

async function findings(vars: object, layout?: Layout) {
  const all = await lintPlays(plays(layout), inventory(vars, layout), {
    ports: true,
    dated: true,
    defaults: true,
  });
  return new Map(all.map(({ rule, why }) => [rule, why.split('\n')]));
}

describe('rabbit_defaults @quick', () => {
  it('has a fixed set for each release', () => {
    for (const [release, values] of Object.entries({ '0.4': OF_0_4, '0.5': OF_0_5 })) {
      const rows = RELEASE_DEFAULTS.filter(({ since }) => since === release);
      assert.deepEqual(Object.fromEntries(rows.map(({ variable, value }) => [variable, value])), values);
    }
    assert.equal(NEWEST, RELEASES.at(-1));
  });

  it('gives every role the values that the variables would give', () => {
    const { rabbit_defaults: release, ...values } = effective(NEW);
    assert.equal(release, '0.5');
    assert.deepEqual(values, effective({ ...NETWORK, ...OF_0_4, ...OF_0_5 }));
    assert.deepEqual(effective({ ...NETWORK, rabbit_defaults: '0.4' }), {
      ...effective({ ...NETWORK, ...OF_0_4 }),
      rabbit_defaults: '0.4',
    });
    assert.equal(values['haproxy_check_timeout'], '1s');
    assert.equal(values['keepalived_reset_connections'], true);
  });

  it('changes nothing if it is missing or 0.3', () => {
    const without = effective(NETWORK);
    assert.deepEqual(effective({ ...NETWORK, rabbit_defaults: '0.3' }), {
      ...without,
      rabbit_defaults: '0.3',
    });
    for (const { of, variable } of RELEASE_DEFAULTS)
      assert.deepEqual(
        without[variable],
        Reflect.get(of.vars.properties[variable] ?? {}, 'default'),
        variable,
      );
  });

  it('yields to the inventory, a former name, the playbook and -e', async () => {
    assert.equal(effective({ ...NEW, haproxy_check: 'amqp' })['haproxy_check'], 'amqp');
    assert.equal(effective({ ...NEW, broker_private_ports: false })['rabbit_config_private_ports'], false);
    assert.equal(effective(NEW, { join: { rabbit_failover: 'standard' } })['haproxy_check_timeout'], '5s');
    const extra = await parseExtraVars(['rabbit_client_failover=false'], process.cwd());
    assert.equal(valuesOf(firstBroker(inventory(NEW), {}, extra))['haproxy_front_transparent'], undefined);
  });

  it('counts the brokers of the group that the proxies serve', () => {
    const vars = { ...NEEDED, ...NEW };
    const groups = { all: { vars }, brokers: { hosts: hostsNamed('ab') }, mq: { hosts: hostsNamed('abc') } };
    const proxies = { hosts: hostsNamed('p'), vars: { haproxy_backend_group: 'mq' } };
    assert.equal(valuesOf(firstBroker(stringify({ ...groups, proxies })))['rabbit_failover'], 'fast');
  });

  it('is read without quotes, from INI and from -e, and rejects an unknown release', async () => {
    assert.equal(effective({ rabbit_defaults: 0.4 })['rabbit_failover'], 'fast');
    const extra = await parseExtraVars(['rabbit_defaults=0.4'], process.cwd());
    assert.equal(valuesOf(firstBroker(inventory({}), {}, extra))['rabbit_failover'], 'fast');
    const vars = Object.entries(NEEDED).map(([name, value]) => `${name}=${JSON.stringify(value)}`);
    const ini = `[brokers]\na\nb\nc\n[proxies]\na\n[all:vars]\nrabbit_defaults=0.4\n${vars.join('\n')}\n`;
    assert.equal(valuesOf(firstBroker(ini, {}, noExtraVars, 'hosts.ini'))['rabbit_failover'], 'fast');
    assert.throws(() => effective({ rabbit_defaults: '0.6' }), /rabbit_defaults/);
  });

  const onlyOnBrokers = Object.fromEntries([...'abc'].map((name) => [name, { rabbit_defaults: '0.4' }]));
  const misfits: readonly (readonly [string, unknown, RegExp, object, Layout?])[] = [
    ['rabbit_failover', 'standard', /fewer than three hosts/, NEW, { brokers: hostsNamed('ab') }],
    ['rabbit_failover', 'standard', /is ignore/, { ...NEW, rabbit_config_partition_handling: 'ignore' }],
    [
      'rabbit_failover',
      'standard',
      /p has another value/,
      NEW,
      { proxies: { p: { rabbit_failover: 'standard' } } },
    ],
    [
      'rabbit_failover',
      'standard',
      /p has another rabbit_defaults/,
      NETWORK,
      { brokers: onlyOnBrokers, proxies: hostsNamed('p') },
    ],
    ['rabbit_hosts_entries', false, /no rabbit_cluster_network/, { rabbit_defaults: '0.4' }],
    ['rabbit_config_private_ports', false, /no rabbit_cluster_network/, { rabbit_defaults: '0.4' }],
    [
      'rabbit_config_private_ports',
      false,
      /rabbit_hosts_entries is false/,
      { ...NEW, rabbit_hosts_entries: false },
    ],
    ['haproxy_private_ports', false, /no rabbit_cluster_network/, { rabbit_defaults: '0.4' }],
    [
      'keepalived_unicast',
      false,
      /b has another value/,
      NEW,
      { proxies: { a: {}, b: { keepalived_unicast: false } } },
    ],
    ['haproxy_check', 'amqp', /haproxy_check_fall/, { ...NEW, haproxy_check_fall: 1 }],
    [
      'haproxy_check',
      'amqp',
      /differs/,
      NEW,
      { proxies: { a: {}, b: { haproxy_stats_password: 'another-long-one' } } },
    ],
    ['haproxy_check', 'amqp', /more than 20/, NEW, { brokers: hostsNamed('abcdefghijklmnopqrstu') }],
    [
      'haproxy_version',
      '2.6.12',
      /haproxy_source is set/,
      { ...NEW, haproxy_source: 'https://example.com/h.tar.gz' },
    ],
    [
      'keepalived_version',
      '2.2.7',
      /keepalived_sha256 is set/,
      { ...NEW, keepalived_sha256: 'a'.repeat(64) },
    ],
    ['rabbit_plugins', ['rabbitmq_management'], /15692/, { ...NEW, haproxy_metrics_port: 15692 }],
  ];
  for (const [variable, older, why, vars, layout] of misfits)
    it(`leaves ${variable} off with a note: ${why.source}`, async () => {
      assert.deepEqual(effective(vars, layout)[variable], older);
      const lines = (await findings(vars, layout)).get('defaults-off') ?? [];
      assert.match(lines.find((line) => line.startsWith(`${variable}:`)) ?? 'no line', why);
    });

  it('makes no valid value of another variable an error @ci', function () {
    this.timeout('5m');
    const samplesOf = (schema: Schema): readonly unknown[] => {
      if (schema.type === 'boolean') return [true, false];
      if (schema.type === 'integer') return [schema.minimum ?? 1, 5672, 15672, 15692];
      return ('enum' in schema ? schema.enum : undefined) ?? Reflect.get(schema, 'examples') ?? [];
    };
    const errorOf = (vars: object) => {
      try {
        return void firstBroker(inventory(vars));
      } catch (error) {
        return error;
      }
    };
    const valid = SETTINGS.flatMap(({ vars }) => Object.entries<Schema>(vars.properties))
      .flatMap(([name, schema]) => samplesOf(schema).map((value) => ({ ...NETWORK, [name]: value })))
      .filter((vars) => errorOf(vars) === undefined);
    assert.ok(valid.length > 100, `only ${valid.length} inventories`);
    assert.deepEqual(
      valid.filter((vars) => errorOf({ ...vars, rabbit_defaults: '0.4' })),
      [],
    );
  });
});

describe('the list of defaults in lint @quick', () => {
  it('names each change with its effect, in place of the separate hints', async () => {
    const found = await findings({ ...NETWORK, ha_policy_delivery_limit: -1 });
    const lines = found.get('defaults-old') ?? [];
    assert.deepEqual(
      lines.map((line) => line.split(':')[0]).sort(),
      Object.keys({ ...OF_0_4, ...OF_0_5 }).sort(),
    );
    assert.ok(lines.includes('rabbit_config_private_ports: false → true (restarts the brokers in turn)'));
    assert.ok(lines.includes('haproxy_check: amqp → member (reloads the proxies)'));
    assert.ok(!found.has('port-open') && !found.has('patch-release-old') && !found.has('defaults-off'));
  });

  it('names the policies whose queues lose their delivery limit, or get another one', async () => {
    const rabbit_entities_policies = [
      { name: 'long', pattern: '^a', definition: { 'max-length': 9 } },
      { name: 'own', pattern: '^b', definition: { 'delivery-limit': 9 } },
      { name: 'stream', pattern: '^c', apply_to: 'streams', definition: { 'max-length-bytes': 9 } },
    ];
    const named = async (vars: object) =>
      (await findings({ ...NETWORK, rabbit_defaults: '0.4', rabbit_entities_policies, ...vars }))
        .get('defaults-old')
        ?.filter((line) => line.includes('of the policy'))
        .join();
    assert.match(
      `${await named({ ha_policy_delivery_limit: -1 })}`,
      /^[^,]* long on \/ lose [^,]* of 20, [^,]*$/,
    );
    assert.match(`${await named({ ha_policy_delivery_limit: 5 })}`, /long on \/ get the delivery limit 5$/);
    assert.equal(await named({}), '');
    assert.equal(await named({ ha_policy_delivery_limit: -1, rabbit_version: '3.10.8' }), '');
  });

  it('omits what the inventory sets or does not use, which keeps its separate hint', async () => {
    const settings = { 'disk_free_limit.absolute': '2GB' };
    const vars = {
      haproxy_install: 'package',
      rabbit_config_settings: settings,
      haproxy_private_ports: false,
    };
    const found = await findings({ ...NETWORK, ...vars });
    assert.doesNotMatch(
      String(found.get('defaults-old')),
      /haproxy_version|disk_reserve|haproxy_private_ports/,
    );
    assert.ok(found.has('port-open'));
  });

  it('names no reload in a cluster without proxies', async () => {
    const text = inventory(NETWORK, { proxies: {} });
    const found = await lintPlays(plays().slice(0, 1), text, { defaults: true });
    assert.match(first(found).why, /^rabbit_failover: standard → fast \(restarts the brokers in turn\)$/m);
    assert.doesNotMatch(first(found).why, /reloads/);
  });

  it('omits what the playbook sets', async () => {
    const found = await findings(NETWORK, { join: { rabbit_defer_start: false } });
    assert.doesNotMatch(String(found.get('defaults-old')), /rabbit_defer_start/);
  });

  it('is missing with the newest defaults, or with all their variables', async () => {
    for (const vars of [NEW, { ...NETWORK, ...OF_0_4, ...OF_0_5 }])
      assert.deepEqual(
        [...(await findings(vars)).keys()].filter((rule) => rule.startsWith('defaults')),
        [],
      );
  });
});

describe('the inventories for real servers @quick', () => {
  const answers = { brokers: 'a=10.0.0.1,b=10.0.0.2,c=10.0.0.3', user: 'ops' };
  const ofInit = (more: object) => clusterTemplate.contentOf({ ...answers, ...more }).inventory;
  const withVip = { proxies: 'a,b', vip: '10.0.0.200/24' };
  const varsIn = (text: string) => first([...parseInventory(text, 'inventory.yml').hosts.values()]).vars;

  it('select the newest defaults, and have the same choices', () => {
    const init = varsIn(ofInit(withVip));
    assert.equal(init['rabbit_defaults'], NEWEST);
    for (const file of ['example.yml', 'lab.yml']) {
      const vars = varsIn(readFileSync(join(packageRoot, 'inventory', file), 'utf8'));
      for (const name of Object.keys(init).filter((each) => /^ha_policy|_defaults$|_flags$/.test(each)))
        assert.deepEqual(vars[name], init[name], `${name} in ${file}`);
    }
  });

  it('begin with the hosts, and fit on a screen', () => {
    const text = ofInit({ ...withVip, spares: 'd=10.0.0.4', data: '/srv/mq', names: 'long' });
    assert.match(text, /^brokers:\n {2}hosts:\n {4}a:\n/);
    assert.ok(text.split('\n').length <= 40, text);
  });

  it('get their network from --subnet, or else from --vip', () => {
    const networkOf = (more: object) => varsIn(ofInit(more))['rabbit_cluster_network'];
    assert.deepEqual(
      [{}, { subnet: '10.0.0.0/16' }, withVip, { ...withVip, subnet: '10.1.0.0/24' }].map(networkOf),
      [undefined, '10.0.0.0/16', '10.0.0.0/24', '10.1.0.0/24'],
    );
    for (const subnet of ['10.0.0.0', '10.0.0.0/32', 'lan/24'])
      assert.match(clusterTemplate.mistakeIn('subnet', { subnet }) ?? '', /not an IPv4 subnet/);
  });
});
