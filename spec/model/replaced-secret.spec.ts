import assert from 'node:assert/strict';
import { file } from '../../lib/tasks/files/file.ts';
import { Secret, secret } from '../../lib/util/secrets/secret.ts';

describe('a secret in the arguments of a task', () => {
  const password = new Secret('hunter2');

  it('is refused in an ordinary string, which contains *** instead', () => {
    assert.throws(() => file({ path: '/etc/app', content: `password=${password}\n` }), {
      kind: 'input',
      what: 'the task would write *** instead of a secret',
    });
    assert.throws(() => file({ path: '/etc/app', content: secret(String(password)) }), /instead of a secret/);
  });

  it('is refused in JSON', async () => {
    await Promise.resolve();
    assert.throws(() => file({ path: '/a', content: JSON.stringify({ password }) }), /instead of a secret/);
  });

  it('is accepted in a secret string', async () => {
    await Promise.resolve();
    file({ path: '/etc/app', content: secret`password=${password}\n` });
    file({ path: '/etc/motd', content: '***\n' });
    assert.equal(`${password}`, '***');
    file({ path: '/etc/motd', content: '# *****\n' });
  });
});
