import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { GateContext } from '../../../lib/index.ts';
import { keepsNamesInSwitch } from '../../../roles/haproxy-build/tls-switch.ts';
import { issue } from '../domain/certificates/issue.ts';
import { known } from '../domain/rabbitmq/nodes.ts';
import { packed } from '../domain/rabbitmq/packed.ts';

describe('a switch between TLS on the proxies and passthrough', () => {
  const [wide, narrow] = [['mq.lab', 'old.lab'], ['mq.lab']].map((names) => {
    const { certificate, key } = issue('mq.lab', { names });
    return certificate + key;
  });
  const directory = mkdtempSync(join(tmpdir(), 'ts-play-tls-switch-'));
  after(() => rmSync(directory, { recursive: true }));

  /** @param deployed the certificates on the proxy and on the broker, and the broker's port that HAProxy connects to */
  async function rejection(
    deployed: { proxy?: string | undefined; broker?: string | undefined; port: number },
    vars: object,
  ) {
    const [proxy, broker] = [known('proxy', '192.0.2.11', vars), known('broker', '192.0.2.12', vars)];
    const config = `# Written by ts-play\nlisten rabbitmq\n    server broker 192.0.2.12:${deployed.port} check`;
    const replyTo = (host: string, fact: string) => {
      if (fact === 'listeners of the broker') return packed({ ports: [5671, 5672], tlsPorts: [5671] });
      const certificate = host === 'proxy' ? deployed.proxy : deployed.broker;
      return {
        code: 0,
        stderr: '',
        stdout: fact === 'installed certificates' ? (certificate ?? '') : config,
      };
    };
    const context: Partial<GateContext> = {
      next: [proxy],
      group: () => [broker],
      query: async (hosts, fact) =>
        new Map(hosts.map(({ name }) => [name, fact.parse(replyTo(name, fact.name))])),
    };
    return String(await keepsNamesInSwitch.check(context as GateContext));
  }

  function passthrough(pem = ''): object {
    const path = join(directory, 'broker.pem');
    writeFileSync(path, pem);
    return { rabbit_config_tls_certificate: path, haproxy_backend_port: 5671 };
  }
  const onProxy = (pem = '') => ({ haproxy_tls_port: 5674, haproxy_tls_pem: pem });

  it("is rejected if the brokers' certificate lacks a name of the proxy's certificate", async () => {
    const deployed = { proxy: wide, port: 5672 };
    assert.match(await rejection(deployed, passthrough(narrow)), /broker\.pem is not valid for old\.lab,/);
    assert.equal(await rejection(deployed, passthrough(wide)), '');
    const override = { rabbit_clients_tls_allow_dropped_names: true, rabbit_tls_new_root: 'allow' };
    assert.equal(await rejection(deployed, { ...passthrough(narrow), ...override }), '');
  });

  it("is rejected if the proxy's certificate lacks a name that was passed through", async () => {
    const deployed = { broker: wide, port: 5671 };
    assert.match(await rejection(deployed, onProxy(narrow)), /haproxy_tls_pem is not valid for old\.lab,/);
    assert.equal(await rejection(deployed, onProxy(wide)), '');
  });

  it('is rejected in both directions if the root changes', async () => {
    const reject = { rabbit_tls_new_root: 'reject', rabbit_clients_tls_names: ['mq.lab'] };
    const toBrokers = (pem?: string) =>
      rejection({ proxy: wide, port: 5672 }, { ...passthrough(pem), ...reject });
    assert.match(await toBrokers(narrow), /broker\.pem has another root/);
    assert.equal(await toBrokers(wide), '');
    assert.match(
      await rejection({ broker: wide, port: 5671 }, { ...onProxy(narrow), ...reject }),
      /another root/,
    );
  });

  it('compares the deployed certificate of a broker whose certificate is unmanaged', async () => {
    const vars = { rabbit_config_settings: { 'listeners.ssl.1': '5671' }, haproxy_backend_port: 5671 };
    assert.match(
      await rejection({ proxy: wide, broker: narrow, port: 5672 }, vars),
      /on broker is not valid/,
    );
    assert.equal(await rejection({ proxy: wide, broker: wide, port: 5672 }, vars), '');
  });

  it('is not assumed for a plain backend, a renewal, or an unmanaged proxy', async () => {
    const deployed = { proxy: wide, broker: wide, port: 5671 };
    for (const vars of [
      { ...passthrough(narrow), haproxy_backend_port: 5672 },
      { ...passthrough(narrow), haproxy_install: 'keep' },
      onProxy(narrow),
    ])
      assert.equal(await rejection(deployed, vars), '');
    assert.equal(await rejection({ broker: wide, port: 5671 }, passthrough(narrow)), '');
  });

  it("ignores a broker's certificate that does not serve the virtual IP", async () => {
    assert.equal(await rejection({ broker: wide, port: 5672 }, onProxy(narrow)), '');
  });
});
