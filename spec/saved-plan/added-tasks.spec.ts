import assert from 'node:assert/strict';
import { isDroppedAfter } from '../../lib/saved-plan/versions/added-tasks.ts';

describe('a planned handler that is no longer needed @ci', () => {
  const reload = { role: 'keepalived-build', task: 'reload keepalived' };

  it("is ignored only for a proxy's service in a plan from before 0.2.2", () => {
    assert.equal(isDroppedAfter('0.2.1', reload), true);
    assert.equal(isDroppedAfter('0.2.2', reload), false);
    assert.equal(isDroppedAfter('0.2.1', { ...reload, role: 'web' }), false);
    assert.equal(isDroppedAfter('0.2.1', { ...reload, task: 'service keepalived started' }), false);
  });
});
