import assert from 'node:assert/strict';
import type { HaproxyVars } from '../../../roles/domain/settings/haproxy.ts';
import { type KeepalivedVars, keepalivedVars } from '../../../roles/domain/settings/keepalived.ts';
import { haproxyConfig } from '../../../roles/haproxy-build/config.ts';
import { keepalivedConfig } from '../../../roles/keepalived-build/config.ts';
import { parseNetwork } from '../../../roles/keepalived-build/network.ts';
import { siteOf } from '../../../roles/keepalived-build/site.ts';
import { haproxyLines, serverAddresses } from '../../../roles/rabbit-adopt/proxies/haproxy.ts';
import { expressKeepalived } from '../../../roles/rabbit-adopt/proxies/keepalived.ts';
import { installedAs, linesOf } from '../../../roles/rabbit-adopt/proxies/values.ts';
import type { Line } from '../../../roles/rabbit-adopt/render.ts';
import { brokers, haproxyWith, known } from '../haproxy-build/hosts.ts';
import { holder, keepalivedWith, proxies } from '../keepalived-build/hosts.ts';

const valuesOf = (lines: readonly Line[]) =>
  Object.fromEntries(lines.map(({ name, value }) => [name, value]));

describe('the variables of a HAProxy that ts-play built', () => {
  const BOUND = { haproxy_stats_bind: '192.0.2.11', haproxy_metrics_bind: '192.0.2.11' };
  const cases: readonly Partial<HaproxyVars>[] = [
    {},
    { haproxy_check_port: 15680 },
    { haproxy_check: 'amqp' },
    {
      haproxy_front_port: 5680,
      haproxy_front_bind: '192.0.2.11',
      haproxy_maxconn: 100,
      haproxy_balance: 'first',
      haproxy_backend_port: 5700,
      haproxy_check_inter: 700,
      haproxy_weight: 3,
      haproxy_keepalive_idle: '9s',
      haproxy_proxy_protocol: true,
      haproxy_timeout_client: '1h',
      haproxy_timeout_server: '2h',
      haproxy_check_timeout: '3s',
      haproxy_hard_stop_after: '1d',
      haproxy_extra_config: 'frontend web\n    bind :80\n    default_backend app',
    },
    {
      haproxy_front_addresses: ['192.0.2.200', '2001:db8::1'],
      haproxy_check: 'amqp',
      haproxy_stats_bind: '127.0.0.1',
      haproxy_stats_port: 9000,
      haproxy_stats_uri: '/',
      haproxy_health_port: 9001,
      haproxy_health_grace: 30,
      haproxy_metrics_port: 9002,
      haproxy_metrics_bind: '*',
    },
  ];

  for (const [index, vars] of cases.entries()) {
    it(`write the same configuration again: case ${index + 1}`, () => {
      const written = haproxyConfig(haproxyWith({ ...BOUND, ...vars }), brokers);
      const found = valuesOf(haproxyLines(written, 'haproxy.cfg', 'admin'));
      assert.deepEqual(found, { haproxy_stats_bind: '192.0.2.11', ...vars, haproxy_stats_password: null });
    });
  }

  it('have the time limit of the first proxy also on the second one', () => {
    const written = haproxyConfig(haproxyWith({ haproxy_hard_stop_after: '7m' }), brokers, 1);
    const found = valuesOf(haproxyLines(written, 'haproxy.cfg', 'admin'));
    assert.equal(found['haproxy_hard_stop_after'], '7m');
  });

  it('contain what a person has to fill in, and no secrets', () => {
    const vars = haproxyWith({
      ...BOUND,
      haproxy_tls_port: 5671,
      haproxy_tls_only: true,
      haproxy_tls_min_version: 'TLSv1.3',
    });
    assert.deepEqual(valuesOf(haproxyLines(haproxyConfig(vars, brokers), 'haproxy.cfg', 'ops')), {
      haproxy_tls_port: 5671,
      haproxy_tls_only: true,
      haproxy_tls_min_version: 'TLSv1.3',
      haproxy_stats_bind: '192.0.2.11',
      haproxy_stats_user: 'ops',
      haproxy_stats_password: null,
      haproxy_tls_pem_file: null,
    });
  });

  it('include the address of each broker', () => {
    const hosts = [known('a', '192.0.2.11'), known('b', '2001:db8::2')];
    assert.deepEqual(
      [...serverAddresses(haproxyConfig(haproxyWith(), hosts))],
      [
        ['a', '192.0.2.11'],
        ['b', '2001:db8::2'],
      ],
    );
  });

  it('use the installed program', () => {
    const found = [
      '/usr/app/haproxy/2.6.12-ab12/sbin/haproxy',
      '/opt/x/haproxy/2.8.1-c/sbin/haproxy',
      '/usr/sbin/haproxy',
    ];
    assert.deepEqual(
      found.map((program) => valuesOf(installedAs('haproxy', program))),
      [
        { haproxy_use_installed: '2.6.12-ab12' },
        { haproxy_use_installed: '2.8.1-c', haproxy_root: '/opt/x' },
        { haproxy_install: 'package' },
      ],
    );
  });
});

describe('the variables of a Keepalived that ts-play built', () => {
  const networkOf = (address: string) =>
    parseNetwork(`2: eth0    inet ${address}/24 scope global eth0
route
name hadoop001
192.0.2.11      STREAM hadoop001
name hadoop002
192.0.2.12      STREAM hadoop002`);
  const order = new Map([
    ['hadoop001', 254],
    ['hadoop002', 200],
  ]);
  const cases: readonly Partial<KeepalivedVars>[] = [
    {},
    {
      keepalived_preempt: true,
      keepalived_unicast: false,
      keepalived_virtual_router_id: 7,
      keepalived_advert_int: 2,
      keepalived_check_interval: 3,
      keepalived_check_fall: 4,
      keepalived_check_rise: 5,
      keepalived_script_user: 'nobody',
      keepalived_router_id: 'lb-1',
      keepalived_instances: [
        { name: 'second', virtual_router_id: 8, vips: ['192.0.2.201/24'], prefer: 'hadoop002' },
      ],
      keepalived_extra_config: 'vrrp_instance other {\n    interface eth1\n}',
    },
  ];

  for (const [index, vars] of cases.entries()) {
    it(`write the same configuration again: case ${index + 1}`, () => {
      const written = new Map(
        proxies.map((host) => [
          host.name,
          keepalivedConfig(
            keepalivedWith(vars),
            siteOf(holder(host, vars), networkOf(host.address), proxies, order),
          ),
        ]),
      );
      const found = expressKeepalived('hadoop002', written).vars;
      assert.deepEqual(valuesOf(linesOf(found, keepalivedVars, 'keepalived.conf')), {
        ...vars,
        keepalived_interface: 'eth0',
        keepalived_priority: 200,
        keepalived_vips: ['192.0.2.200/24'],
      });
    });
  }

  it('leave out no global setting', () => {
    const [host] = proxies;
    const text = keepalivedConfig(
      keepalivedWith(),
      siteOf(holder(host), networkOf(host.address), proxies, order),
    );
    assert.doesNotMatch(expressKeepalived('a', new Map([['a', text]])).rest.join(), /global_defs/);
  });
});
