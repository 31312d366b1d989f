import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { GateContext } from '../../../../lib/index.ts';
import { keepsCertificate as ofProxies } from '../../../../roles/haproxy-build/certificate.ts';
import { keepsCertificate as ofBrokers } from '../../../../roles/rabbit-config/certificates.ts';
import { known } from '../rabbitmq/nodes.ts';
import { type Issued, issue } from './issue.ts';

type List = readonly Issued[];

describe('the root of a new certificate', () => {
  const [root, other, namesake] = [issue('root'), issue('other'), issue('root')];
  const [first, second] = [issue('first', { by: root }), issue('second', { by: root })];
  const crossSigned = issue('other', { by: root, keyOf: other });
  const leaf = (by?: Issued) => issue('mq', { names: ['mq'], namesIssuerKey: !!by, ...(by && { by }) });
  const selfSigned = leaf();
  const pemOf = (list: List) => list.map(({ certificate }) => certificate).join('');
  const directory = mkdtempSync(join(tmpdir(), 'ts-play-roots-'));
  after(() => rmSync(directory, { recursive: true }));

  function fileWith(list: List): string {
    const path = join(directory, `${randomUUID()}.pem`);
    writeFileSync(path, pemOf(list));
    return path;
  }

  /** The reasons and warnings of the gates of brokers and proxies, which must agree. @param at the host that has the deployed chain */
  async function outcome(deployed: List, renewed: List, vars: object = {}, at = 'a'): Promise<string> {
    const all = {
      rabbit_tls_new_root: 'reject',
      rabbit_config_tls_certificate: fileWith(renewed),
      haproxy_tls_port: 5674,
      haproxy_tls_pem: pemOf(renewed),
      ...vars,
    };
    const hosts = [known('a', '192.0.2.11', all), known('b', '192.0.2.12', all)];
    const texts = [ofBrokers, ofProxies].map(async (gate) => {
      const warnings: string[] = [];
      const context: Partial<GateContext> = {
        next: hosts.slice(0, 1),
        playHosts: hosts,
        group: () => hosts,
        warn: (text) => warnings.push(`warning: ${text}`),
        query: async (asked, { parse }) =>
          new Map(
            asked.map(({ name }) => [
              name,
              parse({ code: 0, stdout: name === at ? pemOf(deployed) : '', stderr: '' }),
            ]),
          ),
      };
      const reasons = await gate.check(context as GateContext);
      return [...reasons, ...warnings]
        .join()
        .replace(/rabbit_config_tls_certificate \S+|haproxy_tls_pem/, 'it')
        .replace(/\w+_tls_allow_/, '');
    });
    const [brokers = '', proxies] = await Promise.all(texts);
    assert.equal(proxies, brokers);
    return brokers;
  }

  for (const [what, deployed, renewed] of [
    ['another root', [leaf(root), root], [leaf(other), other]],
    ['another root that neither chain includes', [leaf(first), first], [leaf(other)]],
    ['a root with the same name', [leaf(root), root], [leaf(namesake), namesake]],
    ['a root with the same name that only the old chain includes', [leaf(root), root], [leaf(namesake)]],
    ['a root with the same name that only the new chain includes', [leaf(root)], [leaf(namesake), namesake]],
    ['a root with the same name that neither chain includes', [leaf(root)], [leaf(namesake)]],
    ['the old root appended in vain', [leaf(root), root], [leaf(other), other, root]],
    ['the end of a cross-signature', [leaf(other), crossSigned], [leaf(other), other]],
    ['another self-signed certificate', [selfSigned], [leaf()]],
    [
      'a self-signed certificate with the same key',
      [selfSigned],
      [issue('mq', { names: ['mq'], keyOf: selfSigned })],
    ],
    ['a self-signed certificate after a CA', [leaf(root)], [selfSigned]],
  ] as const)
    it(`is rejected with ${what}`, async () => {
      const vars = {
        rabbit_config_tls_allow_incomplete_chain: true,
        haproxy_tls_allow_incomplete_chain: true,
      };
      assert.match(
        await outcome(deployed, renewed, vars),
        /^it has another root .*rabbit_tls_new_root=allow$/,
      );
    });

  for (const [what, deployed, renewed] of [
    ['another intermediate', [leaf(first), first], [leaf(second), second]],
    ['a chain that loses its root', [leaf(first), first, root], [leaf(second), second]],
    ['a chain that gains its root', [leaf(first), first], [leaf(second), second, root]],
    ['no chain, as before', [leaf(root)], [leaf(root)]],
    [
      'a root that was issued again for its key',
      [leaf(root), root],
      [leaf(root), issue('root', { keyOf: root })],
    ],
    ['a new root that the old one has signed', [leaf(root), root], [leaf(other), crossSigned]],
    ['the same self-signed certificate', [selfSigned], [selfSigned]],
    ['no certificate before', [], [leaf(other)]],
  ] as const)
    it(`is accepted with ${what}`, async () => assert.equal(await outcome(deployed, renewed), ''));

  const [old, renewed] = [
    [leaf(root), root],
    [leaf(other), other],
  ];

  it('is rejected by default, and accepted with the override', async () => {
    assert.match(
      await outcome(old, renewed, { rabbit_tls_new_root: undefined }),
      /^it has another root .*CN=other instead of CN=root/,
    );
    assert.equal(await outcome(old, renewed, { rabbit_tls_new_root: 'allow' }), '');
  });

  it('is accepted if the CA file had it before, but not if it gains it in the same run', async () => {
    const ca = (...list: List) => ({ rabbit_config_tls_ca: fileWith(list) });
    assert.match(
      await outcome(old, renewed, ca(root, other)),
      /^it has another root .*deploy both in rabbit_config_tls_ca with the old certificate/,
    );
    assert.equal(await outcome([...old, other], renewed, ca(root, other)), '');
    assert.equal(await outcome([...old, other], renewed, ca(other)), '');
    assert.match(await outcome(old, renewed, ca(other)), /another root/);
    assert.match(await outcome(old, renewed, ca(root)), /another root/);
  });

  it('is accepted if the system trusts it', async () => {
    const before = process.env.SSL_CERT_FILE;
    process.env.SSL_CERT_FILE = fileWith([other]);
    try {
      assert.equal(await outcome(old, [leaf(other)]), '');
    } finally {
      if (before === undefined) delete process.env.SSL_CERT_FILE;
      else process.env.SSL_CERT_FILE = before;
    }
  });

  it('is not blamed for an incomplete chain', async () => {
    assert.match(await outcome([leaf(first), first], [leaf(second)]), /^it lacks the certificate .*: true$/);
  });

  it('is not new if the clients have the intermediate that the chain lacks', async () => {
    const vars = { rabbit_config_tls_allow_incomplete_chain: true, haproxy_tls_allow_incomplete_chain: true };
    assert.equal(await outcome([leaf(first), first, root], [leaf(first)], vars), '');
  });

  it("is compared with the other hosts' root on a new host", async () => {
    assert.match(await outcome(old, renewed, {}, 'b'), /another root/);
    assert.equal(await outcome(old, [leaf(root)], {}, 'b'), '');
  });
});
