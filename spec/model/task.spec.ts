import assert from 'node:assert/strict';
import { defineTask } from '../../lib/model/define-task.ts';
import { uploadedPath } from '../../lib/model/task.ts';
import { sh } from '../../lib/util/sh.ts';
import { statesOf } from '../resources.ts';
import { action, thing, thingType } from '../run/things.ts';

const reply = (stdout: string, code = 0) => ({ code, stdout, stderr: '' });

describe('defineTask', () => {
  it('creates a task from a type and its arguments', () => {
    const task = thing({ name: 'x', value: 'new' });
    assert.equal(task.type, 'thing');
    assert.equal(task.title, 'x');
    assert.equal(task.always, false);
    assert.deepEqual(statesOf(task), { 'thing x': 'new' });
    assert.equal(task.probe.script.reveal(), 'get x');
    const assessment = task.assess(reply('old'), []);
    assert.deepEqual(assessment.changes, [{ what: 'value', from: 'old', to: 'new' }]);
    assert.equal(assessment.apply().script.reveal(), 'put x new');
    assert.deepEqual(task.assess(reply('new'), []).changes, []);
  });

  it('accepts a title and options', () => {
    const task = thing({ name: 'x', value: 'new' }, { title: 'the x', as: 'bob', tags: ['a'] });
    assert.equal(task.title, 'the x');
    assert.deepEqual([task.options.as, task.options.tags], ['bob', ['a']]);
  });

  it('refuses invalid arguments before any host is contacted', () => {
    const strict = defineTask({
      ...thingType,
      validate: ({ value }) => {
        if (value === '') throw new Error('a thing needs a value');
      },
    });
    assert.throws(() => strict({ name: 'x', value: '' }), /a thing needs a value/);
  });

  it('supports uploads', () => {
    const upload = { from: '/x', sha256: 'ab' };
    const sending = defineTask({
      ...thingType,
      apply: () => ({ script: sh`use ${uploadedPath(upload)}`, uploads: [upload] }),
    });
    const { script, uploads } = sending({ name: 'x', value: 'new' }).assess(reply('old'), []).apply();
    assert.equal(script.reveal(), 'use /var/tmp/ts-play-ab');
    assert.deepEqual(uploads, [upload]);
  });

  it('marks an action, which runs every time', () => {
    assert.equal(action({ name: 'd' }).always, true);
  });
});
