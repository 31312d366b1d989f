import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type PlayError, secret, type Vars } from '../../../../lib/index.ts';
import { type Vars as Config, configSettings } from '../../../../roles/domain/settings/rabbitmq/config.ts';
import { varsOf } from '../../../../roles/domain/vars-of.ts';
import { validateCertificate } from '../../../../roles/haproxy-build/certificate.ts';
import { validate } from '../../../../roles/rabbit-config/validate.ts';
import { known, proxy } from '../../haproxy-build/hosts.ts';
import { type Issued, issue } from './issue.ts';

const root = issue('root');
const middle = issue('middle', { by: root });
const names = ['a', 'b'];
const leaf = issue('mq', { by: middle, names });

/** The warnings of a check, or its error. */
function outcomeOf(check: (warn: (text: string) => void) => void): string {
  const warnings = new Set<string>();
  try {
    check((text) => warnings.add(`warning: ${text}`));
    return [...warnings].join('\n');
  } catch (thrown) {
    const { kind, what, why, next } = thrown as PlayError;
    const text = `refused: ${what}; ${why}; ${next}`;
    assert.equal(kind, 'input');
    assert.doesNotMatch(text, /-----/);
    return text;
  }
}

describe('the check of certificates', () => {
  let folder: string;
  let files = 0;
  before(() => {
    folder = mkdtempSync(join(tmpdir(), 'ts-play-certificates-'));
  });
  after(() => rmSync(folder, { recursive: true, force: true }));

  const write = (text: string) => {
    files += 1;
    writeFileSync(join(folder, `${files}.pem`), text);
    return join(folder, `${files}.pem`);
  };
  const joined = (chain: readonly Issued[]) => chain.map(({ certificate }) => certificate).join('');
  const ofProxy = (certificates: string, key: string, vars: Vars = {}) => {
    const tls = { haproxy_tls_port: 5671, haproxy_tls_pem_file: write(key + certificates) };
    return outcomeOf((warn) => validateCertificate(proxy(known('a', '192.0.2.11', [], vars), tls), { warn }));
  };
  /** @param each more variables, one set for each broker */
  const ofBrokers = (certificates: string, key: string, ...each: readonly Partial<Config>[]) => {
    const tls = { rabbit_config_tls_certificate: write(certificates), rabbit_config_tls_key: write(key) };
    const hosts = (each.length > 0 ? each : [{}]).map((more, i) => {
      const host = known(names[i] ?? '', `192.0.2.1${i + 1}`);
      return { ...host, vars: { ...varsOf<Config>(host, configSettings), ...tls, ...more } };
    });
    return outcomeOf((warn) => validate(hosts, { warn }));
  };
  const encrypted = (type: 'pkcs8' | 'sec1') =>
    String(leaf.privateKey.export({ type, format: 'pem', cipher: 'aes-256-cbc', passphrase: 'open' }));

  const signedBy = (by: Issued) => [issue('mq', { by, names }), by] as const;
  const valid = (...days: [number, number]) => [issue('mq', { by: middle, names, days }), middle] as const;
  const oldMiddle = issue('middle', { by: root, days: [-9, -1] });
  const cases: Readonly<Record<string, readonly [readonly [Issued, ...Issued[]], RegExp, string?]>> = {
    'a whole chain': [[leaf, middle, root], /^$/],
    'a chain in another order, with a stranger': [[leaf, root, issue('other'), middle], /^$/],
    'a certificate alone': [[leaf], /^warning: .* has no chain.*fullchain/],
    'a self-signed one for an address': [[issue('mq', { names: ['192.0.2.11'] })], /^$/],
    'an expired one': [valid(-9, -1), /^refused: the certificate CN=mq in .* has expired on 20\d\d-/],
    'one of tomorrow': [valid(1, 99), /^refused: .* is not valid before 20/],
    'one of an issuer whose clock is a minute ahead': [valid(1 / 1440, 99), /^$/],
    'one that ends in 31 days': [valid(-1, 31), /^$/],
    'one that ends in 30 days': [valid(-1, 30), /^warning: .* expires within 30 days, on 20/],
    'one that ends today': [valid(-1, 0.1), /^warning: .* expires within 1 day,/],
    'an expired intermediate': [
      signedBy(oldMiddle),
      /^refused: the issuer's certificate CN=middle .* expired/,
    ],
    'an expired root': [signedBy(issue('old', { days: [-9, -1] })), /^warning: .*CN=old .* has expired/],
    'the intermediate from before a renewal': [[leaf, oldMiddle], /^warning: the chain in .* is wrong/],
    'the key from before a renewal': [valid(-1, 99), /^refused: .* does not match .*was requested/, leaf.key],
    'the issuer first': [[middle, leaf], /^refused: .* does not match .*own certificate first/, leaf.key],
    'no key': [[leaf], /^refused: .* contains no unencrypted PEM private key/, ''],
    'an encrypted key': [[leaf], /^refused: no password is set .*openssl pkey/, encrypted('pkcs8')],
    'a name that only DNS knows': [
      [issue('mq', { names: ['mq.example.com'] })],
      /^warning: .* only for DNS:mq.example.com.*rabbit_clients_tls_names/,
    ],
    'a key of RSA 1024': [
      [issue('mq', { by: middle, names, kind: 'rsa1024' }), middle],
      /^refused: .*CN=mq .* too short \(RSA 1024\).*2048/,
    ],
    'a short key of another certificate in the file': [
      [leaf, middle, issue('old', { by: root, kind: 'rsa1024' })],
      /^refused: .*CN=old .* too short.*leave it out/,
    ],
    'a signature with SHA-1': [
      [issue('mq', { by: middle, names, hash: 'sha1' }), middle],
      /^refused: .*CN=mq .*SHA-1/,
    ],
    'an intermediate with SHA-1': [
      signedBy(issue('old', { by: root, hash: 'sha1' })),
      /^refused: .*CN=old .*SHA-1/,
    ],
    'a root with SHA-1': [signedBy(issue('old', { hash: 'sha1' })), /^$/],
    'a rare curve': [
      [issue('mq', { names, kind: 'secp256k1' })],
      /^refused: .*TLS 1.3 does not support \(EC secp256k1\)/,
    ],
    'a key of P-384': [[issue('mq', { names, kind: 'P-384' })], /^$/],
    'one for clients': [[issue('mq', { names, purpose: 'clientAuth' })], /^refused: .* serverAuth/],
  };
  for (const [name, [chain, expected, key = chain[0].key]] of Object.entries(cases))
    it(`judges ${name} alike for proxies and brokers`, () => {
      assert.match(ofProxy(joined(chain), key), expected);
      assert.match(ofBrokers(joined(chain), key), expected);
    });

  it('refuses files that are missing, cut off or of another kind', () => {
    assert.match(ofBrokers(joined([leaf, middle]).slice(0, -99), leaf.key), /certificate 2 in .* is damaged/);
    assert.match(
      ofProxy(leaf.certificate.trim() + middle.certificate, leaf.key),
      /two PEM blocks on one line/,
    );
    assert.match(ofBrokers(leaf.key, leaf.key), /contains no PEM certificate/);
    const withCa = (path: string) => ofBrokers(leaf.certificate, leaf.key, { rabbit_config_tls_ca: path });
    assert.match(withCa('/nowhere'), /^refused: can't read rabbit_config_tls_ca on the controller/);
    assert.match(withCa(write('')), /^refused: rabbit_config_tls_ca .* contains no PEM certificate/);
  });

  it("counts a broker's authorities as its chain", () => {
    assert.equal(
      ofBrokers(leaf.certificate, leaf.key, { rabbit_config_tls_ca: write(joined([middle, root])) }),
      '',
    );
  });

  it('requires the names that clients use of the proxies', () => {
    const { certificate, key } = issue('mq', { names: ['*.example.com'] });
    const used = (...all: string[]) => ofProxy(certificate, key, { rabbit_clients_tls_names: all });
    assert.equal(used('mq.example.com'), '');
    assert.match(
      used('mq.example.com', '192.0.2.200'),
      /^refused: .* not valid for 192.0.2.200; it is for DNS/,
    );
  });

  it('requires the same names of the brokers if the proxies pass TLS through', () => {
    const { certificate, key } = issue('mq', { names: ['other.lab'] });
    const outcome = (port: number) => {
      const host = known('a', '192.0.2.11', [], {
        rabbit_config_tls_certificate: write(certificate),
        rabbit_config_tls_key: write(key),
        rabbit_clients_tls_names: ['mq.lab'],
        haproxy_backend_port: port,
      });
      const hosts = [{ ...host, vars: varsOf<Config>(host, configSettings) }];
      return outcomeOf((warn) => validate(hosts, { warn, group: () => hosts }));
    };
    assert.match(outcome(5671), /^refused: .* not valid for mq.lab/);
    assert.match(outcome(5672), /^warning: /);
  });

  it("opens a broker's key with its password, or leaves that to the broker", () => {
    const opened = (password: string, type: 'pkcs8' | 'sec1' = 'pkcs8') =>
      ofBrokers(joined([leaf, middle]), encrypted(type), {
        rabbit_config_secret_settings: { 'ssl_options.password': secret(password) },
      });
    assert.deepEqual([opened('open'), opened('open', 'sec1')], ['', '']);
    assert.match(opened('shut'), /^refused: the password does not decrypt/);
    assert.match(opened('encrypted:abc'), /^warning: only the broker can decrypt/);
    const advanced = { rabbit_config_advanced: secret('[].') };
    assert.match(ofBrokers(leaf.certificate, encrypted('pkcs8'), advanced), /^warning: only the broker/);
  });

  it('refuses expired authorities only if no client could be verified', () => {
    const old = issue('old', { days: [-9, -1] });
    const trusting = (clients: Config['rabbit_config_tls_clients'], ...all: readonly Issued[]) =>
      ofBrokers(leaf.certificate, leaf.key, {
        rabbit_config_tls_ca: write(joined(all)),
        rabbit_config_tls_clients: clients,
      });
    assert.match(trusting('require', old), /^refused: .*CN=old in rabbit_config_tls_ca .* has expired/);
    assert.match(trusting('require', old, root), /^warning: .*CN=old/);
    assert.match(trusting('ignore', old), /^warning: .*CN=old/);
  });

  it('refuses what other nodes would not accept', () => {
    const between = (chain: readonly [Issued, ...Issued[]], ...trusted: readonly (readonly Issued[])[]) =>
      ofBrokers(
        joined(chain),
        chain[0].key,
        ...trusted.map((all) => ({
          rabbit_config_tls_inter_node: true,
          rabbit_config_tls_ca: write(joined(all)),
        })),
      );
    assert.equal(between([leaf, middle], [root], [root]), '');
    assert.equal(between([leaf], [middle, root]), '');
    assert.match(between([leaf], [root]), /^refused: .*no authority in rabbit_config_tls_ca of a/);
    assert.match(between([leaf, middle], [root], [issue('root')]), /^refused: .*no authority .* of b/);
    const alone = issue('mq', { names });
    assert.match(between([alone], [alone]), /^refused: .*self-signed/);
    assert.match(
      between([issue('mq', { by: root, names, purpose: 'serverAuth' })], [root]),
      /^refused: .*clientAuth/,
    );
    const [late, old] = signedBy(issue('old', { days: [-9, -1] }));
    assert.match(between([late], [old, root]), /^refused: .*CN=old .* has expired/);
    assert.match(
      between([issue('mq', { by: root, names: ['a'] })], [root], [root]),
      /other nodes reject b unless/,
    );
  });
});
