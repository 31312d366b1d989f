import assert from 'node:assert/strict';
import { PendingChanges } from '../../../lib/run/predict/pending-changes.ts';
import { directory } from '../../../lib/tasks/index.ts';
import { packages } from '../../../lib/tasks/packages/package.ts';

describe('PendingChanges', () => {
  const folder = directory({ path: '/opt/x' });

  it('covers a task that an earlier one would already have done', () => {
    const pendingChanges = new PendingChanges();
    assert.equal(pendingChanges.covers(folder), false);
    pendingChanges.changed(folder);
    assert.equal(pendingChanges.covers(directory({ path: '/opt/x' })), true);
    assert.equal(pendingChanges.covers(directory({ path: '/opt/x', mode: '0700' })), false);
    assert.deepEqual(
      pendingChanges.pending.map(({ task }) => task),
      [folder.title],
    );
  });

  it('covers a task only if all of its claims are covered', () => {
    const pendingChanges = new PendingChanges();
    pendingChanges.changed(packages({ names: ['gcc', 'make'] }));
    assert.equal(pendingChanges.covers(packages({ names: 'gcc' })), true);
    assert.equal(pendingChanges.covers(packages({ names: ['gcc', 'jq'] })), false);
  });

  it('does not cover tasks that are unknown', () => {
    const pendingChanges = new PendingChanges();
    pendingChanges.unknown(folder);
    assert.equal(pendingChanges.covers(folder), false);
    assert.equal(pendingChanges.pending.length, 1);
  });
});
