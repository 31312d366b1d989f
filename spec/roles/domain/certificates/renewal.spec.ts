import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { GateContext } from '../../../../lib/index.ts';
import { keepsCertificate } from '../../../../roles/haproxy-build/certificate.ts';
import { keepsCertificate as keepsBrokerCertificate } from '../../../../roles/rabbit-config/certificates.ts';
import { known } from '../rabbitmq/nodes.ts';
import { type Issued, issue } from './issue.ts';

describe('the renewal of a certificate', () => {
  const root = issue('root');
  const [first, second] = [issue('first', { by: root }), issue('second', { by: root })];
  const lower = issue('lower', { by: first });
  const leaf = (by?: Issued) => issue('mq', { names: ['mq'], ...(by && { by }) });
  const pemOf = (chain: readonly Issued[]) =>
    chain.map(({ certificate }) => certificate).join('') + chain[0]?.key;

  async function rejection(
    installed: readonly Issued[],
    renewed: readonly Issued[],
    vars = {},
  ): Promise<string> {
    const directory = mkdtempSync(join(tmpdir(), 'ts-play-renewal-'));
    if (installed.length > 0) writeFileSync(join(directory, 'front.pem'), pemOf(installed));
    const context: Partial<GateContext> = {
      next: [known('p', '192.0.2.11', { haproxy_tls_port: 5674, haproxy_tls_pem: pemOf(renewed), ...vars })],
      group: () => [],
      async query(_, { script, parse }) {
        const stdout = String(execFileSync('sh', ['-c', script.reveal().replace('/etc/haproxy', directory)]));
        assert.doesNotMatch(stdout, /PRIVATE/);
        return new Map([['p', parse({ code: 0, stdout, stderr: '' })]]);
      },
    };
    const reasons = await keepsCertificate.check(context as GateContext);
    rmSync(directory, { recursive: true });
    return reasons.join();
  }

  for (const [what, installed, renewed, issuer] of [
    ['no chain', [leaf(first), first], [leaf(first)], 'first'],
    ['no chain and a new intermediate', [leaf(first), first], [leaf(second)], 'second'],
    ['the previous intermediate', [leaf(first), first], [leaf(second), first], 'second'],
    ['one of two intermediates', [leaf(lower), lower, first], [leaf(lower), lower], 'first'],
  ] as const)
    it(`is rejected with ${what}`, async () => {
      assert.match(
        await rejection(installed, renewed),
        new RegExp(`lacks the certificate of the issuer CN=${issuer},`),
      );
    });

  const named = (...names: readonly string[]) => [issue('mq.lab', { by: root, names })] as const;
  const deployed = named('mq.lab', '*.apps.lab', '192.0.2.200');

  it('is rejected if it drops a name, an address or a wildcard', async () => {
    assert.match(
      await rejection(deployed, named('*.apps.lab', '192.0.2.200')),
      /not valid for mq\.lab, unlike/,
    );
    assert.match(
      await rejection(deployed, named('mq.lab', 'a.apps.lab')),
      /for \*\.apps\.lab, 192\.0\.2\.200, unlike/,
    );
    assert.match(await rejection([issue('old.lab')], deployed), /not valid for old\.lab, unlike/);
  });

  it('is accepted if it covers the deployed or the configured names, or with the override', async () => {
    assert.equal(await rejection(named('a.apps.lab', 'MQ.lab'), deployed), '');
    assert.equal(await rejection(deployed, deployed), '');
    for (const vars of [
      { rabbit_clients_tls_names: ['mq.lab'] },
      { rabbit_clients_tls_allow_dropped_names: true },
    ])
      assert.equal(await rejection(deployed, named('mq.lab'), vars), '');
  });

  it('must keep the names of a broker only if the proxies pass TLS through', async () => {
    const directory = mkdtempSync(join(tmpdir(), 'ts-play-renewal-'));
    const path = join(directory, 'mq.pem');
    writeFileSync(path, pemOf(named('other.lab')));
    const reasons = async (port: number) => {
      const host = known('a', '192.0.2.11', {
        rabbit_config_tls_certificate: path,
        haproxy_backend_port: port,
      });
      const reply = { code: 0, stdout: deployed[0].certificate, stderr: '' };
      const context: Partial<GateContext> = {
        next: [host],
        group: () => [host],
        query: async (_, { parse }) => new Map([['a', parse(reply)]]),
      };
      return String(await keepsBrokerCertificate.check(context as GateContext));
    };
    const [passedThrough, plain] = [await reasons(5671), await reasons(5672)];
    rmSync(directory, { recursive: true });
    assert.match(passedThrough, /not valid for mq\.lab/);
    assert.equal(plain, '');
  });

  it('needs no chain for a self-signed certificate', async () => {
    assert.equal(await rejection([leaf(first), first], [leaf()], { rabbit_tls_new_root: 'allow' }), '');
  });

  it('is accepted without a chain if the override is set', async () => {
    const vars = { haproxy_tls_allow_incomplete_chain: true };
    assert.equal(await rejection([leaf(first), first], [leaf(first)], vars), '');
  });

  for (const [what, installed, renewed] of [
    ['a complete new chain', [leaf(first), first], [leaf(second), second]],
    ['a chain without its root', [leaf(first), first, root], [leaf(first), first]],
    ['the root as its issuer', [leaf(first), first], [leaf(root)]],
    ['no chain, as before', [leaf(first)], [leaf(first)]],
    ['no certificate before', [], [leaf(first)]],
  ] as const)
    it(`is accepted with ${what}`, async () => assert.equal(await rejection(installed, renewed), ''));
});
