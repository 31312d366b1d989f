import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { user } from '../../../lib/index.ts';

describe('the password of a user @ci', () => {
  const PASSWORD = "it's: $ä";
  const hashOf = (salt: string) =>
    String(execFileSync('perl', ['-e', 'print crypt($ARGV[0], $ARGV[1])', PASSWORD, salt]));

  function assess(password: string, hash: string, setup = '') {
    const task = user({ name: 'root', password });
    const input = `getent() { if [ "$1" = shadow ]; then echo "root:$HASH:1"; else env getent "$@"; fi; }\n${setup}\n${task.probe.script.reveal()}`;
    const stdout = String(execFileSync('sh', { input, env: { ...process.env, HASH: hash } })).trim();
    return task.assess({ code: 0, stdout, stderr: '' }, []);
  }

  for (const [program, setup] of [
    ['Perl', ''],
    ['Python', 'command() { [ "$2" != perl ]; }'],
  ])
    it(`changes only if it differs, according to ${program}`, () => {
      for (const hash of [hashOf('$6$salt'), hashOf('$y$j9T$saltsalt')]) {
        assert.deepEqual(assess(PASSWORD, hash, setup).changes, []);
        assert.deepEqual(assess('other', hash, setup).changes, [{ what: 'password' }]);
      }
      for (const hash of ['', '!', '*', `!${hashOf('$6$salt')}`])
        assert.deepEqual(assess(PASSWORD, hash, setup).changes, [{ what: 'password' }]);
    });

  it('warns if it undoes usermod -L, but not for an account that has never had a password', () => {
    const warnings = (hash: string) => assess(PASSWORD, hash).warnings?.join() ?? '';
    assert.match(warnings(`!${hashOf('$6$salt')}`), /^user root is locked, and password unlocks it/);
    for (const hash of ['!', '!!', '*', hashOf('$6$salt')]) assert.equal(warnings(hash), '');
  });

  it('is not set to a hash, or to text that chpasswd would misread', () => {
    for (const password of [hashOf('$6$salt'), '!', '', 'a\nroot:b']) {
      const { changes, rules } = assess(password, '*');
      assert.deepEqual([changes, [...(rules?.values() ?? [])]], [[], ['unusable-password']]);
    }
  });
});
