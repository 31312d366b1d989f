import assert from 'node:assert/strict';
import { debug, PlayError } from '../../../../lib/index.ts';
import { failAfterRollback, rollingSequence } from '../../../../roles/domain/rolling/sequence.ts';

describe('the rolling sequence', () => {
  it('protects the change, the verification and the return to service with the rollback', () => {
    const names = ['change', 'check', 'commit', 'drain', 'resume', 'rollback', 'verify'];
    const tasks = rollingSequence(Object.fromEntries(names.map((title) => [title, [debug('', { title })]])));
    assert.deepEqual(
      tasks.map(({ title, blocks = [] }) => [title, ...blocks.map(({ part }) => part)].join(' in ')),
      [
        'check',
        'drain',
        'change in tasks',
        'verify in tasks',
        'resume in tasks',
        'rollback in rescue',
        'commit',
      ],
    );
  });

  it('has no tasks for omitted phases', () => {
    assert.deepEqual(rollingSequence({}), []);
  });

  it('fails with the original error after a rollback, whichever tags are selected', () => {
    const task = failAfterRollback('restored');
    const cause = new PlayError({
      kind: 'failed',
      what: 'exit 1',
      why: 'bad port',
      next: 'fix it',
      where: { task: 'reload' },
    });
    assert.throws(() => task.say?.(cause), {
      kind: 'failed',
      what: 'restored',
      why: 'reload: exit 1\nbad port',
      next: 'fix it',
    });
    assert.throws(() => task.say?.(undefined), { kind: 'failed', what: 'restored' });
    assert.deepEqual(task.options.tags, ['always']);
  });
});
