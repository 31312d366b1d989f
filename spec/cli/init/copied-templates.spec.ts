import assert from 'node:assert/strict';
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { COPIED_TEMPLATES } from '../../../lib/cli/init/copied-templates.ts';
import { projectFiles } from '../../../lib/cli/init/files.ts';
import { decrypt } from '../../../lib/vault/cipher.ts';
import { parseEnvelope } from '../../../lib/vault/envelope.ts';

describe('the templates that ts-play init copies @ci', () => {
  function create(name: string) {
    const files = projectFiles(name, 'file:ts-play.tgz', COPIED_TEMPLATES[name]?.() ?? assert.fail(name));
    const read = (path: string) => files[path] ?? assert.fail(`${path} is missing`);
    const decrypted = (path: string) =>
      String(decrypt(Buffer.from(read('.vault-password').trim()), parseEnvelope(read(path))));
    return { read, decrypted };
  }

  it('give each webapp its own encrypted password and key', () => {
    const [first, second] = [create('webapp'), create('webapp')];
    for (const path of ['tls/shop.key', 'group_vars/all/vault.yml'])
      assert.notEqual(first.decrypted(path), second.decrypted(path));
    const key = createPrivateKey(first.decrypted('tls/shop.key'));
    assert.ok(new X509Certificate(first.read('tls/shop.crt')).checkPrivateKey(key));
    assert.match(first.read('.gitignore'), /^\.vault-password$/m);
  });

  it('name openssl if it is missing', () => {
    const path = process.env.PATH;
    process.env.PATH = '/nonexistent';
    try {
      assert.throws(() => create('webapp'), { next: /install openssl/ });
    } finally {
      process.env.PATH = path;
    }
  });
});
