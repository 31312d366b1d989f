import assert from 'node:assert/strict';
import { type GroupWant, group } from '../../../lib/tasks/accounts/group.ts';
import { applyOnce, inEveryShell, look } from '../../support/sandbox.ts';

const reply = (stdout: string) => ({ code: 0, stdout, stderr: '' });

describe('group', () => {
  it('compares existence and gid', () => {
    const changes = (want: GroupWant, stdout: string) => group(want).assess(reply(stdout), []).changes;
    assert.deepEqual(changes({ name: 'app' }, 'app:x:990:'), []);
    assert.deepEqual(changes({ name: 'app', gid: 990 }, 'app:x:990:ann,bob'), []);
    assert.deepEqual(changes({ name: 'app', gid: 7 }, 'app:x:990:'), [{ what: 'gid', from: '990', to: '7' }]);
    assert.deepEqual(changes({ name: 'app' }, 'absent'), [{ what: 'group', from: 'absent', to: 'present' }]);
    assert.deepEqual(changes({ name: 'app', state: 'absent' }, 'absent'), []);
    assert.deepEqual(changes({ name: 'app', state: 'absent' }, 'app:x:990:'), [
      { what: 'group', from: 'present', to: 'absent' },
    ]);
    assert.throws(() => changes({ name: 'app' }, 'sh: getent: not found'), /unexpected output for group app/);
  });

  it('refuses names that a program could interpret differently', () => {
    for (const name of ['', '-r', 'a,b', '1000', 'a:b', '$(x)', 'a\nb']) {
      assert.throws(() => group({ name }), /not the name of a group/);
    }
  });
});

inEveryShell('group', (box) => {
  it('finds the users whose primary group it is, before it removes a group', async () => {
    box().standIn('getent', 'echo app:x:0:ann');
    await assert.rejects(look(box(), group({ name: 'app', state: 'absent' })), /primary group of root/);
  });

  it('returns the error of groupmod', async () => {
    box().standIn('getent', 'echo app:x:990:');
    box().standIn('groupmod', 'echo "groupmod: GID 7 already exists" >&2; exit 4');
    const { reply: result } = await applyOnce(box(), group({ name: 'app', gid: 7 }));
    assert.deepEqual([result?.code, result?.stderr], [4, 'groupmod: GID 7 already exists']);
  });
});
