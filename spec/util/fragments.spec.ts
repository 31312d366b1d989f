import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { Fragments } from '../../lib/util/secrets/fragments.ts';

describe('the parts of a credential', () => {
  const generated = Array.from({ length: 200 }, (_, seed) => {
    const bytes = createHash('sha256')
      .update(String(seed))
      .digest()
      .subarray(0, 14 + (seed % 18));
    return `k${String.fromCharCode(...bytes.map((byte) => 33 + (byte % 94)))}7`;
  });
  function clean(password: string, text: string): string {
    const fragments = new Fragments();
    fragments.add(password);
    return fragments.clean(text);
  }

  for (const [name, convert] of Object.entries<(text: string) => string>({
    SQL: (text) => text.replaceAll("'", "''"),
    systemd: (text) => text.replaceAll(/[%$\\]/g, '$&$&'),
    XML: (text) => text.replaceAll(/[<>&'"]/g, (each) => `&#${each.charCodeAt(0)};`),
    'a regular expression': (text) => text.replaceAll(/\W/g, '\\$&'),
    'a short field': (text) => text.slice(0, 12),
    'its end': (text) => text.slice(3),
  }))
    it(`are masked in ${name}`, () => {
      for (const password of generated)
        assert.equal(clean(password, `value ${convert(password)} end`), 'value *** end', password);
    });

  it('leave other text alone', () => {
    const text =
      'location /password { proxy_pass http://db2.example.com/production; } admin_password 20240101';
    const wordy = [
      'production-7fK2',
      'my-password',
      'admin password',
      'db1.example.com',
      'x20240101y',
      'pg://u:Kq7zLm2x@db2.example.com',
    ];
    for (const password of [...generated, ...wordy]) assert.equal(clean(password, text), text, password);
  });

  it('are masked if the credential is short, or was both cut and escaped', () => {
    assert.equal(clean("a'B3$xé", "1 a''B3$xé 2 a'\\''B3%24x%C3%A9 3 612742332478c3a9"), '1 *** 2 *** 3 ***');
    assert.equal(clean("k#9$L'x&2Q!z", "echo k#9$L'\\''x& end"), 'echo *** end');
  });

  it('are not masked within a longer name if they are only words', () => {
    const text = '/srv/production-main production-mailserver.example.org';
    assert.equal(clean('production-mailserver-X9k2', `${text} production-mails`), `${text} ***`);
  });

  it('are not masked if they are a name in the open text of the project', () => {
    const shown = (password: string, open: string, text: string) => {
      const fragments = new Fragments();
      fragments.add(password);
      return fragments.clean(text, () => open);
    };
    const text = 'postgres16.service postgres16-main Postgres16-Xk res16-Xk9q';
    assert.equal(shown('Postgres16-Xk9q', 'postgres16', text), 'postgres16.service postgres16-main *** ***');
    for (const password of generated) {
      const open = `secret(${JSON.stringify(password)})`;
      assert.equal(shown(password, open, `a ${password.slice(0, 12)} b`), 'a *** b', password);
    }
    assert.equal(shown("Kq7zLm2x'Vb9", "secret('Kq7zLm2x\\'Vb9')", 'Kq7zLm2x'), '***');
  });

  it('need only eight characters if these are mixed', () => {
    assert.equal(clean('Kq7zLm2xVb9', 'Kq7zLm2x Kq7zLm2'), '*** Kq7zLm2');
  });
});
