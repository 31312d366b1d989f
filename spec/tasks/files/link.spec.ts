import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readdirSync, readlinkSync, symlinkSync, writeFileSync } from 'node:fs';
import { link } from '../../../lib/tasks/files/link.ts';
import { resourcesOf, statesOf } from '../../resources.ts';
import { converge, HOSTILE, inEveryShell, look } from '../../support/sandbox.ts';

const reply = (stdout: string) => ({ code: 0, stdout, stderr: '' });

describe('link', () => {
  const task = link({ path: '/opt/current', to: '/opt/v2' });

  it('compares the target', () => {
    assert.deepEqual(task.assess(reply('link\n/opt/v2'), []).changes, []);
    assert.deepEqual(task.assess(reply('link\n/opt/v1'), []).changes, [
      { what: 'target', from: '/opt/v1', to: '/opt/v2' },
    ]);
    assert.deepEqual(task.assess(reply('absent'), []).changes, [
      { what: 'link', from: 'absent', to: '/opt/v2' },
    ]);
    assert.throws(() => task.assess(reply('directory'), []), /is a directory: set force/);
    assert.throws(() => task.assess(reply('other'), []), /is a file: set force/);
    assert.throws(() => task.assess(reply('orphan'), []), /directory \/opt doesn't exist/);
    assert.throws(() => task.assess(reply('what?'), []), /unexpected output/);
    const pending = [{ task: 'd', resources: resourcesOf({ 'file /opt': 'directory' }) }];
    assert.equal(task.assess(reply('orphan'), pending).changes.length, 1);
  });

  it('has the same resource as a file at that path', () => {
    assert.deepEqual(statesOf(task), {
      'file /opt/current': { exists: true, type: 'link', content: '/opt/v2' },
    });
  });

  it('refuses invalid arguments', () => {
    assert.throws(() => link({ path: '/a', to: '' }), /needs a target/);
    assert.throws(() => link({ path: '/', to: 'x' }), /can't be a link/);
  });
});

inEveryShell('link', (box) => {
  it('accepts any name and any target, and changes the target', async () => {
    for (const value of HOSTILE) {
      mkdirSync(box().path(`d ${value}`));
      const path = box().path(`d ${value}`, value);
      await converge(box(), link({ path, to: `${value}x` }));
      assert.equal(readlinkSync(path), `${value}x`);
      await converge(box(), link({ path, to: '/' }));
      assert.equal(readlinkSync(path), '/');
      assert.deepEqual(readdirSync(box().path(`d ${value}`)), [value]);
    }
    assert.ok(!existsSync(box().path('pwned')));
  });

  it('replaces a file or an empty directory only with force, and never a directory with contents', async () => {
    writeFileSync(box().path('f'), 'x');
    await assert.rejects(look(box(), link({ path: box().path('f'), to: 'g' })), /force/);
    await converge(box(), link({ path: box().path('f'), to: 'g', force: true }));
    mkdirSync(box().path('d'));
    await converge(box(), link({ path: box().path('d'), to: 'g', force: true }));
    mkdirSync(box().path('full'));
    writeFileSync(box().path('full', 'x'), 'kept');
    await assert.rejects(look(box(), link({ path: box().path('full'), to: 'g', force: true })), /not empty/);
  });

  it('never replaces its own target', async () => {
    writeFileSync(box().path('f'), 'kept');
    await converge(box(), link({ path: box().path('g'), to: 'f' }));
    for (const to of ['./f', 'g'])
      await assert.rejects(look(box(), link({ path: box().path('f'), to, force: true })), /itself/);
  });

  it('is never missing and converges after a crash at any step', async () => {
    const path = box().path('current');
    for (const step of ['rm', 'ln', 'mv']) {
      for (const when of ['before', 'after'] as const) {
        await converge(box(), link({ path, to: 'old' }));
        const { apply } = await look(box(), link({ path, to: 'new' }));
        box().crashAt(step, when);
        assert.notEqual((await box().run(apply().script, { setE: true })).code, 0);
        box().remove(step);
        assert.match(readlinkSync(path), /^(old|new)$/);
        await converge(box(), link({ path, to: 'new' }));
        await converge(box(), link({ path, to: 'newer' }));
        assert.deepEqual(readdirSync(box().root), ['.sandbox', 'current']);
      }
    }
  });

  it('replaces links to a directory and dangling links', async () => {
    mkdirSync(box().path('dir'));
    symlinkSync('dir', box().path('l'));
    await converge(box(), link({ path: box().path('l'), to: 'nothing' }));
    assert.deepEqual(readdirSync(box().path('dir')), []);
    await converge(box(), link({ path: box().path('l'), to: 'dir' }));
  });
});
