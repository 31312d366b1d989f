import assert from 'node:assert/strict';
import { connectionInfo, connectionLines } from '../../../../roles/domain/client-test/connection-info.ts';
import { issue } from '../certificates/issue.ts';
import { known } from '../rabbitmq/nodes.ts';

const VIP = { keepalived_vips: ['192.0.2.200/24'] };

describe('how to connect', () => {
  for (const [what, broker, proxy, clientUrls, managementUrls] of [
    ['the virtual IP', {}, VIP, ['amqp://192.0.2.200:5673'], ['http://192.0.2.1:15672']],
    ['a proxy without a virtual IP', { rabbit_plugins: [] }, {}, ['amqp://192.0.2.2:5673'], []],
    [
      'TLS at the proxy',
      {},
      { ...VIP, haproxy_tls_only: true, haproxy_tls_port: 5671, haproxy_management_tls_port: 443 },
      ['amqps://192.0.2.200:5671'],
      ['https://192.0.2.200:443'],
    ],
    [
      "a broker's own listeners",
      {
        rabbit_config_listeners: ['192.0.2.9:5000'],
        rabbit_config_settings: { 'management.tcp.port': 8080 },
      },
      undefined,
      ['amqp://192.0.2.9:5000'],
      ['http://192.0.2.1:8080'],
    ],
    [
      "a broker's address instead of a wildcard",
      { rabbit_config_listeners: ['0.0.0.0:5000'] },
      undefined,
      ['amqp://192.0.2.1:5000'],
      ['http://192.0.2.1:15672'],
    ],
  ] as const)
    it(`names ${what}`, () => {
      const info = connectionInfo(
        [known('b', '192.0.2.1', broker)],
        proxy ? [known('p', '192.0.2.2', proxy)] : [],
      );
      const tls = what.includes('TLS') && { tls: { roots: [], needsClientCertificate: false } };
      assert.deepEqual(info, { user: 'admin', clientUrls, managementUrls, ...tls });
    });

  const linesFor = (vars: object) => {
    const info = connectionInfo(
      [known('b', '192.0.2.1', vars)],
      [known('p', '192.0.2.2', { ...VIP, ...vars })],
    );
    return info ? connectionLines(info) : [];
  };

  it('names TLS and the client certificate only for the port that is passed through', () => {
    const vars = {
      rabbit_config_tls_certificate: '/missing.pem',
      rabbit_config_tls_clients: 'require',
      haproxy_management_port: 8080,
    };
    assert.deepEqual(linesFor({ ...vars, haproxy_backend_port: 5671 }).slice(0, 3), [
      'connect  clients: amqps://192.0.2.200:5673',
      'connect  TLS: present a client certificate',
      'connect  management UI: http://192.0.2.200:8080',
    ]);
    assert.doesNotMatch(linesFor(vars).join(), /amqps|TLS/);
  });

  it('names the root, even if the chain omits it', () => {
    const middle = issue('middle', { by: issue('root') });
    const { certificate, key } = issue('mq', { by: middle, names: ['mq'] });
    const vars = { haproxy_tls_port: 5674, haproxy_tls_pem: certificate + middle.certificate + key };
    assert.equal(linesFor(vars)[1], 'connect  TLS: trust CN=root');
  });

  it('names a shared virtual IP once', () => {
    const proxies = [known('p', '192.0.2.2', VIP), known('q', '192.0.2.3', VIP)];
    const info = connectionInfo([known('b', '192.0.2.1', {})], proxies);
    assert.deepEqual(info?.clientUrls, ['amqp://192.0.2.200:5673']);
  });
});
