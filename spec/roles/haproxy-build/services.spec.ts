import assert from 'node:assert/strict';
import type { GateContext, HostView, Vars } from '../../../lib/index.ts';
import { askSections } from '../../../roles/domain/haproxy/facts/sections.ts';
import { frontsOf } from '../../../roles/domain/haproxy/fronts.ts';
import { servicePlugins } from '../../../roles/domain/haproxy/services.ts';
import { askAdmission, clientsHeldType } from '../../../roles/domain/haproxy/tasks/held.ts';
import type { HaproxyVars } from '../../../roles/domain/settings/haproxy.ts';
import { haproxyConfig } from '../../../roles/haproxy-build/config.ts';
import { validatePorts } from '../../../roles/haproxy-build/ports.ts';
import { validateServices } from '../../../roles/haproxy-build/validate-services.ts';
import { haproxyLines } from '../../../roles/rabbit-adopt/proxies/haproxy.ts';
import { servicesCutOff } from '../../../roles/rabbit-config/reached.ts';
import { brokers, haproxyWith, known, proxy } from './hosts.ts';

type Changed = Partial<HaproxyVars>;

const broker = (vars: Vars = {}, name = 'a', address = '192.0.2.11') => known(name, address, [], vars);
const withLines = (lines: Vars) => broker({ rabbit_config_settings: lines });
const reply = (stdout: string) => ({ code: 0, stdout, stderr: '' });

function section(name: string, changed: Changed, hosts: readonly HostView[] = brokers): string {
  const sections = haproxyConfig(haproxyWith(changed), hosts).split('\n\n');
  return sections.find((each) => each.startsWith(`listen rabbitmq_cluster-${name}\n`)) ?? assert.fail(name);
}

describe('the ports of HAProxy for other protocols', () => {
  it('are listed after those for AMQP', () => {
    const vars = {
      haproxy_tls_only: true,
      haproxy_tls_port: 5671,
      haproxy_stomp_tls_port: 61614,
      haproxy_mqtt_port: 1884,
    };
    assert.deepEqual(
      frontsOf(broker(vars)).map(({ protocol, port, tls }) => [protocol, port, tls]),
      [
        ['amqp', 5671, true],
        ['mqtt', 1884, false],
        ['stomp', 61614, true],
      ],
    );
  });

  it('have a section each, which checks the port of the plugin and the broker', () => {
    const changed = { haproxy_mqtt_port: 1884, haproxy_mqtt_tls_port: 8883, haproxy_tls_port: 5671 };
    const text = section('mqtt', changed);
    assert.match(
      text,
      /bind \*:1884 transparent\n +bind \*:8883 ssl crt \S+front.pem ssl-min-ver TLSv1.2 transparent\n/,
    );
    assert.match(text, /connect port 1883\n +tcp-check set-var/);
    assert.match(
      section('mqtt', { ...changed, haproxy_check: 'amqp' }),
      /connect port 1883\n +tcp-check connect port 5672\n +tcp-check send-binary/,
    );
    assert.match(text, /server hadoop001 192.0.2.11:1883 check .*\n +server hadoop002 192.0.2.12:1883 check/);
  });

  it('keep connections in reserve for the health check', () =>
    assert.match(
      haproxyConfig(haproxyWith({ haproxy_mqtt_port: 1, haproxy_stomp_port: 2 }), brokers),
      /maxconn 6244\n[\s\S]*:1 transparent\n +maxconn 1024\n/,
    ));

  it('have no section without brokers', () =>
    assert.equal(
      haproxyConfig(haproxyWith({ haproxy_mqtt_port: 1884 }), []),
      haproxyConfig(haproxyWith(), []),
    ));

  it('balance like AMQP by default', () =>
    assert.match(section('mqtt', { haproxy_mqtt_port: 1884, haproxy_balance: 'source' }), /balance source/));

  it('give clients of streams each broker in turn', () =>
    assert.match(
      section('stream', { haproxy_stream_port: 5553, haproxy_balance: 'source' }),
      /balance roundrobin/,
    ));

  it('take the port and the PROXY protocol from the plugin, not from AMQP', () => {
    const changed = {
      haproxy_stomp_port: 61615,
      haproxy_management_port: 15673,
      haproxy_proxy_protocol: true,
    };
    const hosts = [withLines({ 'stomp.listeners.tcp.1': '192.0.2.11:7000', 'stomp.proxy_protocol': 'true' })];
    assert.match(section('stomp', changed, hosts), /server a 192.0.2.11:7000 .* port 7000 send-proxy-v2$/);
    assert.match(section('management', changed, hosts), /server a 192.0.2.11:15672 .*shutdown-sessions$/);
  });

  it('are found again by adopt.ts', () => {
    const changed = { haproxy_tls_port: 5671, haproxy_stream_port: 5553, haproxy_management_tls_port: 15671 };
    const lines = haproxyLines(haproxyConfig(haproxyWith(changed), brokers), 'haproxy.cfg');
    const ports = lines.filter(({ name }) => name.endsWith('_port')).map(({ name, value }) => [name, value]);
    assert.deepEqual(Object.fromEntries(ports), changed);
  });

  it('enable their plugins on the brokers behind them only', () => {
    const front = broker(
      { haproxy_mqtt_port: 1883, haproxy_mqtt_tls_port: 8883, haproxy_stream_port: 5552 },
      'p',
    );
    const group = (name: string) => (name === 'proxies' ? [front] : [broker()]);
    assert.deepEqual(servicePlugins(broker(), { group }), ['rabbitmq_mqtt', 'rabbitmq_stream']);
    assert.deepEqual(servicePlugins(broker({}, 'elsewhere'), { group }), []);
  });

  it('hold their clients together with those of AMQP', () => {
    const admission = (...rows: readonly string[]) =>
      askAdmission.parse(reply(`1\n# be_name srv_admin_state\n# pxname,svname,slim\n${rows.join('\n')}`));
    const changes = (...rows: readonly string[]) => clientsHeldType.diff(admission(...rows), {}, []).length;
    const held = 'rabbitmq_cluster,FRONTEND,0';
    assert.equal(changes(held, 'rabbitmq_cluster-mqtt,FRONTEND,9'), 1);
    assert.equal(changes(held, 'rabbitmq_cluster-mqtt,FRONTEND,0', 'monitor,FRONTEND,9'), 0);
    assert.equal(admission('rabbitmq_cluster,FRONTEND,9', 'rabbitmq_cluster-mqtt,FRONTEND,0').held, true);
  });
});

describe('the check of the ports for other protocols', () => {
  const VIP = { keepalived_vips: ['192.0.2.200/24'] };

  /** The host a is a proxy and a broker. */
  function validate(changed: Changed, vars: Vars = {}, others: readonly HostView[] = []): void {
    const own = broker(vars);
    const [host, context] = [proxy(own, changed), { group: () => [own, ...others] }];
    validatePorts(host, context);
    validateServices(host, [host, ...others], context);
    haproxyConfig(host.vars, context.group());
  }

  const lines = (settings: Vars) => ({ rabbit_config_settings: settings });
  const mqtt = { haproxy_mqtt_port: 1884 };
  const refused: readonly (readonly [RegExp, Changed, Vars?, (readonly HostView[])?])[] = [
    [/mqtt_port and the plugin rabbitmq_mqtt both use port 1883/, { haproxy_mqtt_port: 1883 }],
    [/stomp_port and the plugin rabbitmq_management both use port 15672/, { haproxy_stomp_port: 15672 }],
    [/stream_port and the broker's AMQP listener/, { haproxy_stream_port: 5672 }],
    [/stats_port and the plugin rabbitmq_mqtt/, { ...mqtt, haproxy_stats_port: 1883 }],
    [
      /both use port 1883 on 192.0.2.200/,
      { haproxy_mqtt_port: 1883, haproxy_front_addresses: ['192.0.2.200'] },
    ],
    [/mqtt_port and haproxy_stomp_port both use port 1884/, { ...mqtt, haproxy_stomp_port: 1884 }],
    [/uses the certificate of haproxy_tls_port/, { haproxy_mqtt_tls_port: 8883 }],
    [
      /mqtt_port and haproxy_extra_config both/,
      { ...mqtt, haproxy_extra_config: 'listen mqtt\n  bind :1884\n' },
    ],
    [/rabbit_entities_plugins_absent of a/, mqtt, { rabbit_entities_plugins_absent: ['rabbitmq_mqtt'] }],
    [/can't reach rabbitmq_mqtt on a/, mqtt, lines({ 'mqtt.listeners.tcp': 'none' })],
    [
      /can't reach rabbitmq_management/,
      { haproxy_management_port: 80 },
      lines({ 'management.tcp.ip': '127.0.0.1' }),
    ],
    [
      /can't reach rabbitmq_management/,
      { haproxy_management_port: 80 },
      lines({ 'management.ssl.port': '15671' }),
    ],
    [/a and b have different ports/, mqtt, lines({ 'mqtt.listeners.tcp.1': '9' }), [broker({}, 'b')]],
    [/is 1884 for a, but not for b/, mqtt, VIP, [broker(VIP, 'b')]],
  ];
  for (const [reason, ...given] of refused)
    it(`refuses with: ${reason.source}`, () => assert.throws(() => validate(...given), reason));

  it('names the settings of the plugin that cannot be reached', () => {
    assert.throws(() => validate(mqtt, lines({ 'mqtt.listeners.tcp': 'none' })), {
      next: /with mqtt.listeners.tcp in/,
    });
    assert.throws(
      () => validate({ haproxy_management_port: 80 }, lines({ 'management.tcp.ip': '127.0.0.1' })),
      { next: /management.tcp.ip in/ },
    );
  });

  it('accepts the port of the plugin on an address that the broker does not use', () => {
    const changed = { haproxy_mqtt_port: 1883, haproxy_front_addresses: ['192.0.2.200'] };
    assert.doesNotThrow(() => validate(changed, lines({ 'mqtt.listeners.tcp.1': '192.0.2.11:1883' })));
  });
});

describe('new settings of a plugin behind the proxies', () => {
  async function reasons(
    before: Vars,
    after: Vars,
    changed: Changed = { haproxy_mqtt_port: 1884 },
  ): Promise<string> {
    const stdout = haproxyConfig(haproxyWith(changed), [withLines(before)]);
    assert.equal(askSections.parse(reply(stdout)).length, 1);
    const query: GateContext['query'] = async (hosts, fact) =>
      new Map(hosts.map(({ name }) => [name, fact.parse(reply(stdout))]));
    return (await servicesCutOff({ query }, [withLines(after), broker({}, 'new')], [broker()])).join();
  }

  it('are refused if the proxies would lose the plugin', async () => {
    assert.match(
      await reasons({}, { 'mqtt.listeners.tcp.1': '7000' }),
      /no longer listen on port 1883.*before the old one/,
    );
    assert.match(await reasons({}, { 'mqtt.proxy_protocol': 'true' }), /mqtt.proxy_protocol changes/);
    assert.match(await reasons({ 'mqtt.proxy_protocol': 'true' }, {}), /mqtt.proxy_protocol changes/);
    assert.match(
      await reasons({}, { 'management.tcp.port': '80' }, { haproxy_management_port: 1 }),
      /without haproxy_management_port/,
    );
  });

  it('are accepted while the old port stays', async () =>
    assert.equal(await reasons({}, { 'mqtt.listeners.tcp.1': '7000', 'mqtt.listeners.tcp.2': '1883' }), ''));
});
