import assert from 'node:assert/strict';
import { requireSafeRollback } from '../../../roles/haproxy-build/change.ts';
import { hardStopAfter } from '../../../roles/haproxy-build/hard-stop.ts';
import { lintHaproxy } from '../../../roles/haproxy-build/lint.ts';
import { validateHaproxy } from '../../../roles/haproxy-build/validate.ts';
import { haproxyHosts, SECOND_VIP, VIP } from '../proxy-scene.ts';
import { assertMatches, lintInput, scene, summarize, UNREACHABLE } from '../scene.ts';
import { pem } from './pem.ts';

describe('the limits of the linter of haproxy-build', () => {
  const lint = (rules: RegExp, ...inventory: object[]) =>
    summarize(lintHaproxy(...lintInput(haproxyHosts(...inventory))), rules);

  for (const [time, expected] of [
    ['30s', 'error'],
    ['31s', 'warning'],
    ['60s', 'hint'],
    ['179m', 'hint'],
    ['180m', ''],
    ['0s', ''],
  ])
    it(`rate an idle timeout of ${time} as ${expected || 'valid'}`, () => {
      assert.equal(
        lint(/timeout/, { haproxy_timeout_client: time })
          .join()
          .split(' ')[0],
        expected,
      );
    });

  it('compare a timeout with the longest heartbeat of the brokers', () => {
    const brokers = ['0', '300', 'x'].map((heartbeat) => ({ rabbit_config_settings: { heartbeat } }));
    assert.deepEqual(lint(/timeout/, { haproxy_timeout_server: '120s' }, ...brokers), [
      'error timeout-below-heartbeat haproxy_timeout_server a',
    ]);
  });

  it('allow a weak password only on a loopback address', () => {
    const hosts = ['127.0.0.2', '::1', 'localhost', '10.127.0.1', '::11', 'localhost.example'].map(
      (haproxy_stats_bind) => ({ haproxy_stats_bind, haproxy_stats_password: 'admin' }),
    );
    assertMatches(lint(/weak/, ...hosts), /haproxy_stats_password d$/, / e$/, / f$/);
  });

  it('know each notation for all addresses', () => {
    const hosts = ['*', '0.0.0.0', '::', '::1'].map((haproxy_metrics_bind) => ({
      haproxy_metrics_bind,
      haproxy_metrics_port: 8405,
      haproxy_stats_bind: '::1',
    }));
    assertMatches(
      lint(/open/, ...hosts, { haproxy_stats_bind: '*' }, {}),
      /^hint port-open haproxy_metrics_bind a$/,
      / b$/,
      / c$/,
      /haproxy_stats_bind e$/,
    );
  });

  it('count the proxies of all plays, and ignore an empty play', () => {
    const hosts = haproxyHosts({}, {});
    const found = (...plays: (typeof hosts)[]) => summarize(lintHaproxy(...lintInput(...plays)), /one-proxy/);
    assert.deepEqual(found([], hosts.slice(1), hosts.slice(1)), ['warning one-proxy ansible_host b']);
    assert.deepEqual([found(hosts.slice(0, 1), hosts.slice(1)), found([])], [[], []]);
  });
});

describe('the limits of the variables of haproxy-build', () => {
  function validate(...inventory: object[]): void {
    const hosts = haproxyHosts(...inventory);
    validateHaproxy(hosts, { group: () => hosts, designOnly: true });
  }
  const TLS = { haproxy_tls_port: 5674, haproxy_tls_pem_file: '/nowhere/front.pem' };
  const MQTT = { haproxy_mqtt_port: 1884 };
  const cases: readonly (readonly [RegExp, invalid: object[], valid: object[]])[] = [
    [/no haproxy_tls_port/, [{ haproxy_tls_only: true }], [{ ...TLS, haproxy_tls_only: true }]],
    [/no haproxy_tls_port/, [{ haproxy_tls_pem_file: 'x' }], [TLS]],
    [/needs either/, [{ ...TLS, haproxy_tls_pem: pem().reveal() }], [TLS]],
    [
      /needs USE_OPENSSL=1/,
      [{ ...TLS, haproxy_flags: ['USE_SYSTEMD=1'] }],
      [{ haproxy_flags: ['USE_SYSTEMD=1'] }],
    ],
    [
      /too old/,
      [{ haproxy_use_installed: '1.9.9' }],
      [{ haproxy_version: '1.9.9', haproxy_install: 'package' }],
    ],
    [
      /have the address/,
      [{}, { haproxy_backend_address: '192.0.2.11' }],
      [{}, { haproxy_backend_address: '192.0.2.99' }],
    ],
    [/uses the certificate/, [{ haproxy_mqtt_tls_port: 8883 }], [{ ...TLS, haproxy_mqtt_tls_port: 8883 }]],
    [/but not for b/, [MQTT, { haproxy_mqtt_port: 1885 }], [MQTT, MQTT]],
    [/but not for b/, [MQTT, { haproxy_stomp_port: 1884 }], [MQTT, { keepalived_vips: [SECOND_VIP] }]],
    [/can't reach/, [{ ...MQTT, rabbit_config_settings: { 'mqtt.listeners.tcp': 'none' } }], [MQTT]],
  ];
  for (const [error, invalid, valid] of cases)
    it(`accept ${JSON.stringify(valid)}, next to the error "${error.source}"`, () => {
      assert.throws(() => validate(...invalid), { kind: 'input', message: error });
      validate(...valid);
    });

  it("never extend hard-stop-after beyond HAProxy's longest time", () => {
    const times = haproxyHosts(
      ...['298h', '299h', '500ms'].map((haproxy_hard_stop_after) => ({ haproxy_hard_stop_after })),
    );
    assert.deepEqual(
      times.map(({ vars }) => hardStopAfter(vars, 1)),
      ['596h', '299h', '1000ms'],
    );
  });

  it('protect an old virtual IP only if HAProxy serves it and a new one replaces it', async () => {
    const change = (addresses: string[], keepalived: object | symbol = { vips: [VIP] }) =>
      requireSafeRollback(
        scene(haproxyHosts({ keepalived_vips: [SECOND_VIP], haproxy_front_addresses: [SECOND_VIP] }), {
          'deployed configuration of HAProxy': { addresses, healthPorts: [] },
          'deployed configuration of Keepalived': keepalived,
        }).context,
      );
    for (const address of ['*', '0.0.0.0', '::'])
      await assert.rejects(change([address]), { kind: 'failed', next: /"haproxy_front_bind":"\*"/ });
    await change(['192.0.2.11']);
    await change(['*'], { vips: [VIP, SECOND_VIP], isUnfinished: true });
    await change(['*'], UNREACHABLE);
  });
});
