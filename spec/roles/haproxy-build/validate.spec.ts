import assert from 'node:assert/strict';
import { generateKeyPairSync } from 'node:crypto';
import { type HostView, secret } from '../../../lib/index.ts';
import { formatError, type PlayError } from '../../../lib/util/errors.ts';
import type { HaproxyVars } from '../../../roles/domain/settings/haproxy.ts';
import { validateHaproxy } from '../../../roles/haproxy-build/validate.ts';
import { brokers, known, proxy } from './hosts.ts';
import { pem } from './pem.ts';

const web = known('web1', '192.0.2.21', ['all', 'proxies']);

function validate(changed: Partial<HaproxyVars> = {}, host: HostView = web): void {
  const groups: Readonly<Record<string, readonly HostView[]>> = {
    brokers,
    proxies: [web],
    all: [...brokers, web],
  };
  validateHaproxy([proxy(host, changed)], { group: (name) => groups[name] ?? [] });
}

describe('the variables of haproxy-build', () => {
  it('are valid by default', () => {
    validate();
    validate({ haproxy_front_port: 5672 });
  });

  it('must name a group with hosts; the error lists the groups', () => {
    assert.throws(
      () => validate({ haproxy_backend_group: 'broker' }),
      /"broker".*its groups are: brokers, proxies/,
    );
  });

  it('must not have an idle timeout below one second', () => {
    for (const name of ['haproxy_timeout_client', 'haproxy_timeout_server']) {
      assert.throws(() => validate({ [name]: '999ms' }), new RegExp(`${name} is 999ms`));
      for (const time of ['1000ms', '0s']) validate({ [name]: time });
    }
  });

  it('list no groups if the inventory has none', () => {
    const group = (name: string) => (name === 'all' ? [known('x', 'x', ['all', 'ungrouped'])] : []);
    assert.throws(() => validateHaproxy([proxy(web)], { group }), { what: /no hosts in that group$/ });
  });

  it('are named if their value cannot be written to the configuration', () => {
    for (const name of [
      'haproxy_user',
      'haproxy_group',
      'haproxy_front_bind',
      'haproxy_stats_bind',
      'haproxy_metrics_bind',
    ])
      assert.throws(() => validate({ haproxy_metrics_port: 8405, [name]: 'a\nb' }), new RegExp(name));
  });

  it('must not use a port twice', () => {
    assert.throws(
      () => validate({ haproxy_stats_port: 5673 }),
      /haproxy_front_port and haproxy_stats_port both use port 5673/,
    );
    assert.throws(
      () => validate({ haproxy_health_port: 8100 }),
      /haproxy_stats_port and haproxy_health_port/,
    );
  });

  it("must not use the broker's port on all addresses of a broker's host", () => {
    const [first] = brokers;
    assert.throws(
      () => validate({ haproxy_front_port: 5672 }, first),
      /haproxy_front_port and the broker's AMQP listener both use port 5672 on all addresses of hadoop001/,
    );
    validate({ haproxy_front_port: 5672, haproxy_front_bind: '192.0.2.200' }, first);
  });

  it('must build HAProxy with support for systemd', () => {
    const flags = ['TARGET=linux-glibc'];
    assert.throws(() => validate({ haproxy_flags: flags, haproxy_version: '2.6.12' }), /lacks USE_SYSTEMD=1/);
    validate({ haproxy_flags: flags, haproxy_version: '3.0.5' });
  });

  it('must not lead to two servers with the same name', () => {
    const two = [known('mq:1', '192.0.2.1'), known('mq/1', '192.0.2.2')];
    const context = { group: () => two };
    assert.throws(() => validateHaproxy([proxy(web)], context), /have the same name in HAProxy, mq_1/);
  });

  it('are refused with all their contradictions', () => {
    assert.throws(
      () => validate({ haproxy_flags: [], haproxy_version: '2.6.12', haproxy_check_fall: 1 }),
      (error: PlayError) => /USE_SYSTEMD.*haproxy_check_fall.*\n2 errors$/s.test(formatError(error)),
    );
  });

  it('must have the sha256 of an unknown version only if HAProxy is built', () => {
    const none = { haproxy_source: undefined, haproxy_sha256: undefined, haproxy_version: '2.8.1' };
    assert.throws(() => validate(none), {
      what: /haproxy_sha256 is missing/,
      next: /\/2\.8\/src\/haproxy-2\.8\.1\.tar\.gz\.sha256\n.*haproxy_install: package/,
    });
    validate({ ...none, haproxy_version: '2.6.12' });
    validate({ ...none, haproxy_install: 'package', haproxy_flags: [] });
    validate({ ...none, haproxy_use_installed: '2.6.12' });
    assert.throws(
      () => validate({ ...none, haproxy_install: 'package', haproxy_use_installed: '2.6.12' }),
      /haproxy_use_installed needs haproxy_install: source/,
    );
  });

  it('must include the build flags that an option needs', () => {
    assert.throws(
      () => validate({ haproxy_metrics_port: 8405, haproxy_flags: ['USE_SYSTEMD=1'] }),
      /haproxy_metrics_port needs USE_PROMEX=1/,
    );
  });

  it('must enable the PROXY protocol for HAProxy and the brokers, or for neither', () => {
    const [first, second] = brokers;
    const expecting = (word: boolean | undefined, host = first) => {
      const { name, address } = host ?? web;
      return known(name, address, [], word === undefined ? {} : { rabbit_config_proxy_protocol: word });
    };
    const check = (sends: boolean, ...group: readonly HostView[]) =>
      validateHaproxy([proxy(web, { haproxy_proxy_protocol: sends })], { group: () => group });
    check(false, expecting(undefined), expecting(false, second));
    check(true, expecting(true), expecting(true, second));
    assert.throws(
      () => check(true, expecting(true), expecting(undefined, second)),
      /haproxy_proxy_protocol is true, but rabbit_config_proxy_protocol of hadoop002 is false/,
    );
    assert.throws(
      () => check(false, expecting(true)),
      /is false, but rabbit_config_proxy_protocol of hadoop001 is true/,
    );
  });

  it("must not use the broker's port on the broker's own address", () => {
    const [first] = brokers;
    const withAddresses = (...addresses: readonly string[]) =>
      validate({ haproxy_front_addresses: addresses, haproxy_front_port: 5672 }, first);
    withAddresses('192.0.2.200', '192.0.2.201');
    assert.throws(() => withAddresses('192.0.2.200', '192.0.2.11'), /both use port 5672 on 192\.0\.2\.11/);
    assert.throws(
      () => validate({ haproxy_tls_port: 5672, haproxy_tls_pem: pem() }, first),
      /haproxy_tls_port and the broker's AMQP listener/,
    );
    assert.throws(
      () => validate({ haproxy_front_addresses: ['192.0.2.200'], haproxy_front_bind: '192.0.2.21' }),
      /use only one of them/,
    );
  });

  it('must contain a certificate with its matching key, which errors never show', () => {
    const tls = (text: string) => validate({ haproxy_tls_port: 5674, haproxy_tls_pem: secret(text) });
    tls(pem().reveal());
    const [certificate = '', key = ''] = pem()
      .reveal()
      .split(/(?=-----BEGIN PRIVATE)/);
    assert.throws(() => tls(certificate), /contains no unencrypted PEM private key/);
    assert.throws(() => tls(key), /contains no PEM certificate/);
    const other = generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey;
    const wrong = String(other.export({ type: 'pkcs8', format: 'pem' }));
    assert.throws(
      () => tls(certificate + wrong),
      (error: Error) =>
        /does not match its first certificate/.test(error.message) && !error.message.includes('BEGIN'),
    );
    assert.throws(() => validate({ haproxy_tls_port: 5674 }), /needs either haproxy_tls_pem or/);
    assert.throws(() => validate({ haproxy_tls_pem: pem() }), /but no haproxy_tls_port/);
    assert.throws(
      () => validate({ haproxy_tls_port: 5674, haproxy_tls_pem_file: '/nowhere/front.pem' }),
      /can't read haproxy_tls_pem_file on the controller: \/nowhere\/front\.pem/,
    );
  });
});
