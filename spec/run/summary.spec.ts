import assert from 'node:assert/strict';
import { storedSummary } from '../../lib/extras/temporal/summary.ts';
import type { ResultSummary } from '../../lib/index.ts';
import { Site } from './site.ts';
import { action, thing } from './things.ts';

const tasks = [thing({ name: 't', value: 'new' })];
const failingOn = (name: string) =>
  new Site((host, { code }) => (host === name && code.includes('put t') ? { code: 1 } : undefined));
const outcomes = ({ hosts }: ResultSummary) => Object.values(hosts).map(({ outcome }) => outcome);

describe('the summary of a run', () => {
  it('tells hosts that did not start from hosts without changes, also in the recap event', async () => {
    const site = failingOn('h2');
    site.host('h1').values.set('t', 'new');
    const result = await site.run([{ serial: 1, tasks }]);
    assert.deepEqual(outcomes(result), ['ok', 'failed', 'not started']);
    const [recap] = site.of('recap');
    assert.deepEqual([recap?.hosts, recap?.errors], [result.hosts, result.errors]);
  });

  it('has no started host after an unreachable first batch', async () => {
    const result = await new Site(undefined, ['h1']).run([{ serial: 1, tasks }]);
    assert.deepEqual(outcomes(result), ['unreachable', 'not started', 'not started']);
  });

  it('calls a host unfinished if it misses a later play, or runs undo tasks', async () => {
    const stopped = await failingOn('h2').run([
      { anyErrorsFatal: true, allow: ['change-after-failure'], tasks },
      { hosts: 'h1', tasks },
    ]);
    assert.deepEqual(outcomes(stopped), ['unfinished', 'failed', 'changed']);
    const undone = await failingOn('h2').run([{ tasks, undo: [action({ name: 'undo' })] }]);
    assert.deepEqual(outcomes(undone), ['unfinished', 'failed', 'unfinished']);
  });

  it('has codes for a gate and for drift', async () => {
    const gated = await new Site().run([{ tasks, gates: [{ name: 'g', check: () => ['no'] }] }]);
    assert.deepEqual([gated.errors[0]?.code, outcomes(gated)[0]], ['gate-failed', 'not started']);
    const drifted = await new Site().run([{ tasks }], { drift: true });
    assert.deepEqual([drifted.errors[0]?.code, outcomes(drifted)[0]], ['drift', 'changed']);
  });

  it('omits successful hosts first to fit into a result on Temporal', () => {
    const fine = Array.from({ length: 100_000 }, (_, at) => [`web${at}.example.com`, 'ok'] as const);
    const summary = storedSummary(2, [...fine, ['last', 'failed']], []);
    assert.ok(JSON.stringify(summary).length < 1_000_000);
    assert.equal(summary.hosts['last']?.outcome, 'failed');
    assert.equal(Object.keys(summary.hosts).length + (summary.omittedHosts ?? 0), 100_001);
  });
});
