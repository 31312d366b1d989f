import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse, stringify } from 'yaml';
import type { HostView, Play, RoleSettings, VarsSchema } from '../../../lib/index.ts';
import { parseInventory } from '../../../lib/inventory/load.ts';
import { noExtraVars, parseExtraVars } from '../../../lib/inventory/vars/extra-vars.ts';
import { plan } from '../../../lib/run/prepare/plan.ts';
import { packageRoot } from '../../../lib/util/package.ts';
import { haproxySettings } from '../../../roles/domain/settings/haproxy.ts';
import { keepalivedSettings } from '../../../roles/domain/settings/keepalived.ts';
import { configSettings } from '../../../roles/domain/settings/rabbitmq/config.ts';
import { cookieSettings } from '../../../roles/domain/settings/rabbitmq/cookie.ts';
import { entitiesSettings } from '../../../roles/domain/settings/rabbitmq/entities.ts';
import { joinSettings } from '../../../roles/domain/settings/rabbitmq/join.ts';
import { policySettings } from '../../../roles/domain/settings/rabbitmq/policy.ts';
import { valueOn } from '../../../roles/domain/vars-of.ts';
import { erlangCookie } from '../../../roles/erlang-cookie/index.ts';
import { haproxyBuild } from '../../../roles/haproxy-build/index.ts';
import { keepalivedBuild } from '../../../roles/keepalived-build/index.ts';
import { clusterTemplate } from '../../../roles/program/cluster-template.ts';
import { rabbitConfig } from '../../../roles/rabbit-config/index.ts';
import { rabbitJoin } from '../../../roles/rabbit-join/index.ts';
import { first } from '../scene.ts';

const SETTINGS = [joinSettings, configSettings, policySettings, haproxySettings, keepalivedSettings];
const NEEDED = {
  haproxy_stats_password: 'long-enough-for-all',
  keepalived_vips: ['192.0.2.200/24'],
  keepalived_auth_pass: 'vrrp',
  rabbit_admin_password: 'not-for-the-screen',
};
const NETWORK = { rabbit_cluster_network: '192.0.2.0/24' };
const DEFAULTS = {
  rabbit_hosts_entries: true,
  rabbit_failover: 'fast',
  rabbit_automatic_updates: 'exclude',
  rabbit_plugins: ['rabbitmq_management', 'rabbitmq_prometheus'],
  rabbit_config_disk_reserve: 0.6,
  keepalived_unicast: true,
  haproxy_check: 'member',
  haproxy_check_inter: 750,
  haproxy_version: '3.0.11',
  haproxy_install: 'package',
  keepalived_install: 'package',
  keepalived_version: '2.3.4',
  keepalived_check_interval: 1,
  rabbit_watchdog_silent_seconds: 8,
  rabbit_watchdog_exclusive_seconds: 2,
  rabbit_tls_new_root: 'reject',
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

function valuesOf(
  host: HostView,
  all: readonly RoleSettings<VarsSchema>[] = SETTINGS,
): Readonly<Record<string, unknown>> {
  const entries = all.flatMap((settings) =>
    Object.keys(settings.vars.properties).map((name) => [name, valueOn(host, settings, name)]),
  );
  return JSON.parse(JSON.stringify(Object.fromEntries(entries)));
}

const effective = (vars: object, layout?: Layout) => valuesOf(firstBroker(inventory(vars, layout), layout));

describe('the defaults of a cluster @quick', () => {
  it('are the safe values', () => {
    const values = effective({});
    assert.deepEqual(Object.fromEntries(Object.keys(DEFAULTS).map((name) => [name, values[name]])), DEFAULTS);
    assert.equal(values['haproxy_check_timeout'], '1s');
  });

  it('yield to the inventory, the playbook and -e', async () => {
    assert.equal(effective({ ...NETWORK, haproxy_check: 'amqp' })['haproxy_check'], 'amqp');
    assert.equal(
      effective(NETWORK, { join: { rabbit_failover: 'standard' } })['haproxy_check_timeout'],
      '5s',
    );
    const extra = await parseExtraVars(['rabbit_failover=standard'], process.cwd());
    assert.equal(valuesOf(firstBroker(inventory(NETWORK), {}, extra))['haproxy_timeout_connect'], '5s');
  });

  it('count the brokers of the group that the proxies serve', () => {
    const vars = { ...NEEDED, ...NETWORK };
    const groups = { all: { vars }, brokers: { hosts: hostsNamed('ab') }, mq: { hosts: hostsNamed('abc') } };
    const proxies = { hosts: hostsNamed('p'), vars: { haproxy_backend_group: 'mq' } };
    assert.equal(valuesOf(firstBroker(stringify({ ...groups, proxies })))['rabbit_failover'], 'fast');
  });

  const misfits: readonly (readonly [string, unknown, RegExp, object, Layout?])[] = [
    ['rabbit_failover', 'standard', /fewer than three hosts/, NETWORK, { brokers: hostsNamed('ab') }],
    ['rabbit_failover', 'standard', /is ignore/, { ...NETWORK, rabbit_config_partition_handling: 'ignore' }],
    [
      'rabbit_failover',
      'standard',
      /p has another value/,
      NETWORK,
      { proxies: { p: { rabbit_failover: 'standard' } } },
    ],
    [
      'keepalived_unicast',
      false,
      /b has another value/,
      NETWORK,
      { proxies: { a: {}, b: { keepalived_unicast: false } } },
    ],
    ['haproxy_check', 'amqp', /haproxy_check_fall/, { ...NETWORK, haproxy_check_fall: 1 }],
    [
      'haproxy_check',
      'amqp',
      /differs/,
      NETWORK,
      { proxies: { a: {}, b: { haproxy_stats_password: 'another-long-one' } } },
    ],
    ['haproxy_check', 'amqp', /more than 20/, NETWORK, { brokers: hostsNamed('abcdefghijklmnopqrstu') }],
    [
      'haproxy_version',
      '2.6.12',
      /haproxy_source is set/,
      { ...NETWORK, haproxy_source: 'https://example.com/h.tar.gz' },
    ],
    [
      'keepalived_version',
      '2.2.7',
      /keepalived_sha256 is set/,
      { ...NETWORK, keepalived_sha256: 'a'.repeat(64) },
    ],
  ];
  for (const [variable, value, why, vars, layout] of misfits)
    it(`derive ${variable}: ${why.source}`, () => assert.deepEqual(effective(vars, layout)[variable], value));
});

describe('the inventories for real servers @quick', () => {
  const answers = { brokers: 'a=10.0.0.1,b=10.0.0.2,c=10.0.0.3', user: 'ops' };
  const ofInit = (more: object) => clusterTemplate.contentOf({ ...answers, ...more }).inventory;
  const withVip = { proxies: 'a,b', vip: '10.0.0.200/24' };
  const varsIn = (text: string) => first([...parseInventory(text, 'inventory.yml').hosts.values()]).vars;

  it('give the cluster of an inventory with only hosts, a virtual IP and passwords', () => {
    const settings = [...SETTINGS, entitiesSettings, cookieSettings];
    const clusterOf = (text: string) => {
      const { all, ...groups } = parse(text.replaceAll(/^.*!secret-env.*$/gm, ''));
      const given = stringify({ ...groups, all: { ...all, vars: { ...NEEDED, ...all.vars } } });
      const { rabbit_cluster_name: _, ...values } = valuesOf(firstBroker(given), settings);
      return values;
    };
    const minimal = clusterOf(inventory({}));
    assert.equal(minimal['rabbit_failover'], 'fast');
    assert.deepEqual(clusterOf(ofInit({ proxies: 'a,b', vip: '192.0.2.200/24' })), minimal);
    assert.deepEqual(clusterOf(readFileSync(join(packageRoot, 'inventory/example.yml'), 'utf8')), minimal);
  });

  it('have no other variables than those of a site', () => {
    const names = Object.keys(varsIn(ofInit(withVip))).filter((name) => !name.startsWith('ansible_'));
    assert.deepEqual(names.sort(), ['keepalived_vips', 'rabbit_leftovers_owner']);
  });

  it('begin with the hosts, and fit on a screen', () => {
    const text = ofInit({ ...withVip, spares: 'd=10.0.0.4', data: '/srv/mq', names: 'long' });
    assert.match(text, /^brokers:\n {2}hosts:\n {4}a:\n/);
    assert.ok(text.split('\n').length <= 40, text);
  });

  it('get their network only from --subnet', () => {
    const networkOf = (more: object) => varsIn(ofInit(more))['rabbit_cluster_network'];
    assert.deepEqual(
      [{}, { subnet: '10.0.0.0/16' }, withVip, { ...withVip, subnet: '10.1.0.0/24' }].map(networkOf),
      [undefined, '10.0.0.0/16', undefined, '10.1.0.0/24'],
    );
    for (const subnet of ['10.0.0.0', '10.0.0.0/32', 'lan/24'])
      assert.match(clusterTemplate.mistakeIn('subnet', { subnet }) ?? '', /not an IPv4 subnet/);
  });
});
