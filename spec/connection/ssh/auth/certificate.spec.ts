import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { certificateProblem, parseCertificate } from '../../../../lib/connection/ssh/auth/certificate.ts';
import { newKey, type SpecKey } from '../../keys.ts';

describe('host certificates @ci', () => {
  let dir: string;
  const authority = newKey();
  before(async () => {
    dir = await mkdtemp(join(tmpdir(), 'ts-play-certificate-'));
    await writeFile(join(dir, 'ca'), authority.pem, { mode: 0o600 });
  });
  after(() => rm(dir, { recursive: true }));

  /** Signs a key with ssh-keygen. */
  async function signed(key: SpecKey, options: readonly string[], ca = 'ca') {
    await writeFile(join(dir, 'key.pub'), `${key.line}\n`);
    const args = ['-q', '-s', join(dir, ca), '-I', 'test', ...options, join(dir, 'key.pub')];
    execFileSync('ssh-keygen', args, { stdio: 'pipe' });
    const [, base64 = ''] = (await readFile(join(dir, 'key-cert.pub'), 'utf8')).split(' ');
    return Buffer.from(base64, 'base64');
  }
  const problem = async (blob: Buffer, name = 'web1') => {
    const certificate = parseCertificate(blob);
    assert.ok(certificate);
    return certificateProblem(certificate, name);
  };

  for (const type of ['ed25519', 'ecdsa', 'rsa'] as const) {
    it(`contain a plain key, and are signed by an authority: ${type}`, async () => {
      const [key, ca] = [newKey(type), newKey(type)];
      await writeFile(join(dir, 'ca2'), ca.pem, { mode: 0o600 });
      const certificate = parseCertificate(await signed(key, ['-h', '-n', 'web1,*.lan'], 'ca2'));
      assert.ok(certificate);
      assert.ok(certificate.key.equals(key.blob));
      assert.ok(certificate.authority.equals(ca.blob));
      assert.equal(certificate.isSigned, true);
      assert.deepEqual([certificate.id, certificate.principals], ['test', ['web1', '*.lan']]);
    });
  }

  it('are valid for their names only', async () => {
    const blob = await signed(newKey(), ['-h', '-n', 'web1,*.lan']);
    assert.equal(await problem(blob, 'WEB1'), undefined);
    assert.equal(await problem(blob, 'db.lan'), undefined);
    assert.equal(await problem(blob, 'web2'), 'it is for web1, *.lan, not for web2');
    assert.equal(await problem(await signed(newKey(), ['-h']), 'web2'), undefined);
  });

  it('are valid for a time only', async () => {
    const old = await signed(newKey(), ['-h', '-V', '20200101:20200102']);
    assert.match((await problem(old)) ?? '', /^it expired on 2020-01-0[12]T/);
    const early = await signed(newKey(), ['-h', '-V', '+1d:+2d']);
    assert.match((await problem(early)) ?? '', /^it is not valid before /);
  });

  it('are not those of users, and not changed', async () => {
    assert.equal(await problem(await signed(newKey(), ['-n', 'web1'])), 'it is for users, not for hosts');
    const changed = await signed(newKey(), ['-h', '-n', 'web1']);
    changed.write('web2', changed.indexOf('web1'));
    assert.equal(await problem(changed, 'web2'), 'its CA signature is invalid');
    assert.throws(() => parseCertificate(changed.subarray(0, 200)), /truncated|range/);
    assert.equal(parseCertificate(newKey().blob), undefined);
  });
});
