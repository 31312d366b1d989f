import assert from 'node:assert/strict';
import type { GateContext, Vars } from '../../../lib/index.ts';
import { brokerListeners, validateListenerTable } from '../../../roles/domain/routes/listener-table.ts';
import type { HaproxyVars } from '../../../roles/domain/settings/haproxy.ts';
import { haproxyConfig } from '../../../roles/haproxy-build/config.ts';
import { freeAmqpPort, validatePorts } from '../../../roles/haproxy-build/ports.ts';
import { portsInUse } from '../../../roles/rabbit-config/reached.ts';
import { haproxyWith, known, proxy } from '../haproxy-build/hosts.ts';
import { packed } from './rabbitmq/packed.ts';

const VIP = '192.0.2.200';
const TLS = { rabbit_config_tls_certificate: 'mq.pem' };
const HTTPS = { ...TLS, rabbit_config_tls_management_port: 15671 };
const host = (vars: Vars) => known('a', '192.0.2.11', [], vars);

function contextOf(vars: Vars, stdout = ''): GateContext {
  const context: Partial<GateContext> = {
    next: [host(vars)],
    group: () => [host(vars)],
    query: async (_, fact) => new Map([['a', fact.parse({ code: 0, stdout, stderr: '' })]]),
  };
  return context as GateContext;
}

describe('the listeners of a host', () => {
  const validate = (own: Partial<HaproxyVars>, vars: Vars) =>
    validatePorts(proxy(host(vars), own), contextOf(vars));

  for (const [owners, own, vars] of [
    ["haproxy_tls_port and the broker's TLS listener", { haproxy_tls_port: 5671 }, TLS],
    [
      'haproxy_management_tls_port and the TLS listener of rabbitmq_management',
      { haproxy_management_tls_port: 15671 },
      HTTPS,
    ],
    ['haproxy_stats_port and the plugin rabbitmq_management', { haproxy_stats_port: 15672 }, HTTPS],
    [
      'haproxy_metrics_port and the plugin rabbitmq_prometheus',
      { haproxy_metrics_port: 15692 },
      { rabbit_plugins: ['rabbitmq_prometheus'] },
    ],
    ["haproxy_health_port and the broker's epmd", { haproxy_health_port: 4369 }, {}],
    ["haproxy_front_port and the broker's AMQP listener", {}, { rabbit_config_listeners: ['5672', '5673'] }],
    [
      "haproxy_extra_config and the broker's TLS listener",
      { haproxy_extra_config: `listen x\n bind ${VIP}:5671` },
      TLS,
    ],
  ] as const)
    it(`must differ for ${owners}`, () =>
      assert.throws(() => validate(own, vars), new RegExp(`${owners} both use`)));

  it('must differ within a broker', () => {
    const vars = { ...TLS, rabbit_config_tls_management_port: 5671 };
    assert.throws(
      () => validateListenerTable(brokerListeners(host(vars), contextOf(vars))),
      /both use port 5671/,
    );
  });

  it('may have the same port on different addresses', () => {
    const bound = { ...TLS, rabbit_config_tls_listeners: ['192.0.2.11:5671'] };
    validate({ haproxy_tls_port: 5671, haproxy_front_addresses: [VIP] }, bound);
    validate({ haproxy_extra_config: `listen x\n bind ${VIP}:5673` }, {});
  });

  it('must not need a port that the running HAProxy still has', async () => {
    const deployed = (port: number) =>
      `running=yes\n${haproxyConfig(haproxyWith({ haproxy_tls_port: port }), [host({})])}`;
    const reasons = async (port: number) =>
      (await portsInUse(contextOf(TLS, deployed(port)), [host(TLS)])).join();
    assert.match(await reasons(5671), /needs port 5671 of a, which HAProxy still uses for haproxy_tls_port/);
    assert.equal(await reasons(5674), '');
  });

  it("include the broker's default port on the virtual IP, unless the broker binds one address", async () => {
    const vars = { haproxy_front_port: 5672, haproxy_front_addresses: [VIP] };
    const reasons = async (stdout: string) => String(await freeAmqpPort.check(contextOf(vars, stdout)));
    const running = (hasAddress: boolean) => packed({ ports: [5672], hasAddress }).stdout;
    for (const stdout of [running(false), 'missing'])
      assert.match(await reasons(stdout), /5672 on all addresses/);
    assert.equal(await reasons(running(true)), '');
  });
});
