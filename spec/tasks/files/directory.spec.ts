import assert from 'node:assert/strict';
import { chmodSync, existsSync, mkdirSync, readdirSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { userInfo } from 'node:os';
import { directory } from '../../../lib/tasks/files/directory.ts';
import { statesOf } from '../../resources.ts';
import { sameVerdicts } from '../../support/joint.ts';
import { applyOnce, converge, HOSTILE, inEveryShell, look } from '../../support/sandbox.ts';

const reply = (stdout: string) => ({ code: 0, stdout, stderr: '' });

describe('directory', () => {
  const task = directory({ path: '/srv/data/', owner: 'app', mode: '2750' });

  it('compares kind, owner and mode', () => {
    assert.deepEqual(task.assess(reply('4096:45e8:5:5:app:app'), []).changes, []);
    assert.deepEqual(task.assess(reply('4096:41ed:0:0:root:root'), []).changes, [
      { what: 'owner', from: 'root', to: 'app' },
      { what: 'mode', from: '0755', to: '2750' },
    ]);
    for (const nothing of ['absent', 'orphan']) {
      assert.deepEqual(task.assess(reply(nothing), []).changes, [
        { what: 'directory', from: 'absent', to: 'present' },
      ]);
    }
  });

  it('refuses another type of file at the path', () => {
    assert.throws(() => task.assess(reply('1:81a4:0:0:root:root'), []), /not a directory/);
    assert.throws(() => task.assess(reply('dangling'), []), /dangling symbolic link/);
  });

  it('has the same resource as a file at that path', () => {
    assert.deepEqual(statesOf(task), {
      'file /srv/data': { exists: true, type: 'directory', owner: 'app', mode: '2750' },
    });
    const states = ['owner', 'group', 'mode'].map((name) =>
      statesOf(directory({ path: '/a', [name]: '1234' })),
    );
    assert.equal(new Set(states.map((each) => JSON.stringify(each['file /a']))).size, 3);
  });

  it('refuses invalid arguments', () => {
    assert.throws(
      () => directory({ path: '/etc', state: 'absent', recurse: true }),
      /refusing to remove \/etc/,
    );
    assert.throws(() => directory({ path: '/srv/x', recurse: true }), /needs state: 'absent'/);
    assert.throws(() => directory({ path: 'x' }), /absolute/);
  });
});

inEveryShell('directory', (box) => {
  it('creates directories with any name, and their parents', async () => {
    for (const name of HOSTILE) {
      const path = box().path('a', name, name);
      await converge(box(), directory({ path }));
      assert.equal(statSync(path).mode & 0o7777, 0o755);
      assert.deepEqual((await converge(box(), directory({ path }))).changes, []);
      await converge(box(), directory({ path: box().path('a', name), state: 'absent', recurse: true }));
      assert.ok(!existsSync(box().path('a', name)));
    }
    assert.ok(!existsSync(box().path('pwned')));
  });

  it('is private until it has its mode', async () => {
    const path = box().path('d');
    box().crashAt('chmod', 'before');
    await applyOnce(box(), directory({ path, mode: '0750' }));
    assert.equal(statSync(path).mode & 0o7777, 0o700);
  });

  it('accepts another name of its owner and group, but no other account', async () => {
    const path = box().path('d');
    mkdirSync(path);
    const { uid, gid } = statSync(path);
    box().standIn(
      'getent',
      `case $2 in Ann) echo ann:x:${uid}:1 ;; 'Our Users') echo users:x:${gid}: ;; *) echo b:x:4711:1 ;; esac`,
    );
    const tasks = [{ owner: 'Ann', group: 'Our Users' }, {}, { owner: 'bob' }].map((want) =>
      directory({ path, ...want }),
    );
    assert.deepEqual(await sameVerdicts(box(), tasks), [
      [],
      [],
      [{ what: 'owner', from: userInfo().username, to: 'bob' }],
    ]);
  });

  it('repairs the mode, also after an interrupted run', async () => {
    const path = box().path('d');
    mkdirSync(path);
    chmodSync(path, 0o700);
    await converge(box(), directory({ path, mode: '1777' }));
    assert.equal(statSync(path).mode & 0o7777, 0o1777);
  });

  it('removes a set-group-id bit that the mode does not have, also an inherited one', async () => {
    const [parent, child] = [box().path('d'), box().path('d', 'e')];
    mkdirSync(parent);
    chmodSync(parent, 0o2755);
    for (const path of [child, parent]) {
      await converge(box(), directory({ path, mode: '0755' }));
      assert.equal(statSync(path).mode & 0o7777, 0o755);
    }
  });

  it('accepts a link to a directory', async () => {
    mkdirSync(box().path('real'));
    symlinkSync('real', box().path('link'));
    assert.deepEqual((await look(box(), directory({ path: box().path('link') }))).changes, []);
  });

  it('removes a directory with contents only with recurse, and never a link', async () => {
    const path = box().path('d');
    mkdirSync(path);
    await converge(box(), directory({ path, state: 'absent' }));
    for (const name of ['.hidden', '..x', 'plain']) {
      mkdirSync(path);
      writeFileSync(box().path('d', name), '');
      await assert.rejects(look(box(), directory({ path, state: 'absent' })), /not empty/);
      await converge(box(), directory({ path, state: 'absent', recurse: true }));
    }
    symlinkSync('/', path);
    await assert.rejects(look(box(), directory({ path, state: 'absent', recurse: true })), /symbolic link/);
    assert.ok(readdirSync('/').length > 0);
  });

  it('fails clearly if a parent is a file', async () => {
    writeFileSync(box().path('f'), '');
    await assert.rejects(look(box(), directory({ path: box().path('f') })), /not a directory/);
    const { reply: result } = await applyOnce(box(), directory({ path: box().path('f', 'below') }));
    assert.notEqual(result?.code, 0);
    assert.match(result?.stderr ?? '', /mkdir/);
  });
});
