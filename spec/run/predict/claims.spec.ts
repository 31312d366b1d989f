import assert from 'node:assert/strict';
import { ClaimBook } from '../../../lib/run/predict/claims.ts';
import { directory, file } from '../../../lib/tasks/index.ts';
import { PlayError } from '../../../lib/util/errors.ts';
import { thing } from '../things.ts';

describe('ClaimBook', () => {
  it('refuses two tasks that want different states, and names both', () => {
    const book = new ClaimBook();
    book.add([thing({ name: 'x', value: 'on' }, { title: 'first' }), thing({ name: 'y', value: 'on' })]);
    assert.throws(
      () => book.add([thing({ name: 'x', value: 'off' }, { title: 'second' })]),
      (error) => {
        assert.ok(error instanceof PlayError);
        assert.match(error.what, /two tasks want different states of thing x/);
        assert.match(error.why ?? '', /"first" wants on\n"second" wants off/);
        return true;
      },
    );
  });

  it('accepts two tasks that want the same state', () => {
    const book = new ClaimBook();
    book.add([thing({ name: 'x', value: 'on' })]);
    book.add([thing({ name: 'x', value: 'on' })]);
  });

  it('refuses something in a directory that another task removes', () => {
    const removed = directory({ path: '/opt/app', state: 'absent', recurse: true });
    const inside = file({ path: '/opt/app/conf/main', content: '' });
    for (const tasks of [
      [removed, inside],
      [inside, removed],
    ]) {
      assert.throws(
        () => new ClaimBook().add(tasks),
        /different states of file \/opt\/app and would overwrite/,
      );
    }
    new ClaimBook().add([
      removed,
      file({ path: '/opt/app/conf', state: 'absent' }),
      file({ path: '/opt/app2', content: '' }),
    ]);
  });
});
