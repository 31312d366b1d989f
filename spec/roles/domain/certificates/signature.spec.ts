import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { generateKeyPairSync, X509Certificate } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { hasWeakSignature } from '../../../../roles/domain/certificates/strength.ts';

describe('the signature of a certificate from openssl @ci', () => {
  let directory: string;

  before(() => {
    directory = mkdtempSync(join(tmpdir(), 'ts-play-signature-'));
    const pairs = {
      rsa: generateKeyPairSync('rsa', { modulusLength: 2048 }),
      ec: generateKeyPairSync('ec', { namedCurve: 'P-256' }),
      ed25519: generateKeyPairSync('ed25519'),
    };
    for (const [name, { privateKey }] of Object.entries(pairs))
      writeFileSync(join(directory, name), privateKey.export({ type: 'pkcs8', format: 'pem' }));
  });
  after(() => rmSync(directory, { recursive: true }));

  const cases = {
    'rsa -md5': true,
    'rsa -sha1': true,
    'rsa -sha256': false,
    'rsa -sha512': false,
    'rsa -sha1 -sigopt rsa_padding_mode:pss': true,
    'rsa -sha256 -sigopt rsa_padding_mode:pss': false,
    'ec -sha1': true,
    'ec -sha384': false,
    ed25519: false,
  };
  for (const [options, isWeak] of Object.entries(cases))
    it(`is ${isWeak ? 'weak' : 'strong'} with ${options}`, () => {
      const args = ['req', '-x509', '-subj', '/CN=mq', '-key', ...options.split(' ')];
      const certificate = new X509Certificate(execFileSync('openssl', args, { cwd: directory }));
      assert.equal(hasWeakSignature(certificate), isWeak);
    });
});
