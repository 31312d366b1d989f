import assert from 'node:assert/strict';
import { isDroppedAfter } from '../../lib/saved-plan/versions/added-tasks.ts';

describe('a planned handler that is no longer needed @ci', () => {
  const reload = { id: '1', play: 'p', host: 'a', role: 'keepalived-build', task: 'reload keepalived' };

  it("is ignored only for a proxy's service in a plan from before 0.2.2", () => {
    assert.equal(isDroppedAfter('0.2.1', reload, []), true);
    assert.equal(isDroppedAfter('0.2.2', reload, []), false);
    assert.equal(isDroppedAfter('0.2.1', { ...reload, role: 'web' }, []), false);
    assert.equal(isDroppedAfter('0.2.1', { ...reload, task: 'service keepalived started' }, []), false);
  });

  it("is ignored if a plan from before 0.4.0 deletes its unit's file on the same host", () => {
    const task = 'file /etc/systemd/system/keepalived.service absent';
    const plan = [
      { ...reload, type: 'task', task, status: 'would change', changes: [], durationMs: 0 },
    ] as const;
    assert.equal(isDroppedAfter('0.3.0', reload, plan), true);
    assert.equal(isDroppedAfter('0.4.0', reload, plan), false);
    assert.equal(isDroppedAfter('0.3.0', { ...reload, host: 'b' }, plan), false);
    assert.equal(isDroppedAfter('0.3.0', { ...reload, task: 'reload nginx' }, plan), false);
  });
});
