import assert from 'node:assert/strict';
import { type Played, playedOf } from './hosts/support/lab.ts';
import {
  assertAsPredicted,
  assertKilled,
  assertRejected,
  assertUnchanged,
  changedTasks,
} from './hosts/support/outcomes.ts';

/** A run with this exit code, and with one task for each status. */
function runOf(code: number, ...statuses: readonly string[]): Played {
  const tasks = statuses.map((status, at) => ({
    type: 'task',
    host: 'h',
    role: 'r',
    task: `t${at}`,
    status,
  }));
  const events = [...tasks, { type: 'recap', exitCode: code, hosts: {} }];
  return playedOf({ code, stdout: events.map((event) => JSON.stringify(event)).join('\n'), stderr: 'cause' });
}

describe('the assertions of host specs @ci', () => {
  it('accept as unchanged only a successful run without a change', () => {
    assertUnchanged(runOf(0, 'ok', 'skipped'));
    assert.throws(() => assertUnchanged(runOf(2, 'failed')), /exit code 2 instead of 0\ncause/);
    assert.throws(() => assertUnchanged(runOf(4)), /exit code 4 instead of 0/);
    for (const status of ['changed', 'would change', 'unknown'])
      assert.throws(() => assertUnchanged(runOf(0, status)), /h \| r \| t0/);
  });

  it('accept as rejected only a failed run without a change', () => {
    assertRejected(runOf(2, 'ok', 'failed'));
    for (const code of [0, 1, 4, 250]) assert.throws(() => assertRejected(runOf(code)), /instead of 2/);
    assert.throws(() => assertRejected(runOf(2, 'changed', 'failed')), /h \| r \| t0/);
  });

  it('list the changes only of a successful run', () => {
    assert.deepEqual(changedTasks(runOf(0, 'ok', 'changed')), ['h | r | t1']);
    assert.throws(() => changedTasks(runOf(2, 'changed', 'failed')), /instead of 0/);
  });

  it('accept a prediction only if both runs succeeded with the same changes', () => {
    const [real, check] = [runOf(0, 'changed'), runOf(0, 'would change')];
    assertAsPredicted(real, check);
    assert.throws(() => assertAsPredicted(real, runOf(0, 'ok', 'would change')), /t1/);
    assert.throws(() => assertAsPredicted(real, runOf(2, 'would change', 'failed')), /instead of 0/);
    assert.throws(() => assertAsPredicted(runOf(2, 'changed', 'failed'), check), /instead of 0/);
    assert.throws(() => assertAsPredicted(runOf(0, 'ok'), runOf(0, 'ok')), /neither the run nor/);
  });

  it('accept as killed neither a complete run nor a crash', async () => {
    const withoutRecap = async (code: number | null, stdout: string) =>
      playedOf({ code, stdout, stderr: '' });
    await assertKilled(withoutRecap(null, '{"type":"run"}\n{"type":"ta'));
    await assert.rejects(assertKilled(withoutRecap(250, '{"type":"run"}\n')), /no recap/);
    await assert.rejects(assertKilled(Promise.resolve(runOf(0))), /exit code 0 before it was killed/);
  });
});
