import assert from 'node:assert/strict';
import { until } from '../../../lib/tasks/commands/until.ts';
import { sh } from '../../../lib/util/sh.ts';
import { convergeOn, ThingHost, thing } from '../things.ts';

const ready = (within = 5, next: string | null = 'wait') =>
  until({
    that: 'x is ready',
    probe: sh`get x`,
    holds: ({ stdout }) => stdout === 'ready' || `x is ${stdout}`,
    within,
    every: 0.05,
    next: next ?? undefined,
  });

describe('a task that waits', () => {
  it('needs only one round trip if the condition holds', async () => {
    const host = new ThingHost({ x: 'ready' });
    const { summary } = await convergeOn(host, [ready()]);
    assert.deepEqual(summary, ['wait until x is ready ok']);
    assert.equal(host.batches.length, 1);
  });

  it('checks again until the condition holds, and then drops earlier answers', async () => {
    let probeSets = 0;
    const host = new ThingHost({}, ({ code }) => {
      if (code.includes('get x')) {
        probeSets += 1;
        return probeSets < 4 ? 'busy\n' : 'ready\n';
      }
      return code.includes('get y') ? (probeSets < 4 ? 'old\n' : 'new\n') : undefined;
    });
    const { summary, applying } = await convergeOn(host, [ready(), thing({ name: 'y', value: 'new' })]);
    assert.deepEqual(summary, ['wait until x is ready ok', 'y ok']);
    assert.deepEqual(applying, ['wait until x is ready']);
    assert.equal(probeSets, 4);
  });

  it('fails after its time limit with the reason, and later tasks are skipped', async () => {
    const { results, ok } = await convergeOn(new ThingHost({ x: 'busy' }), [
      ready(0.2),
      thing({ name: 'y', value: 'new' }),
    ]);
    assert.equal(ok, false);
    assert.equal(results[0]?.status, 'failed');
    assert.match(results[0]?.error?.what ?? '', /timed out after 0.2 s/);
    assert.equal(results[0]?.error?.why, 'x is busy');
    assert.equal(results[0]?.error?.next, 'wait');
    assert.equal(results[1]?.status, 'skipped');
  });

  it('lists the pending handlers of the host if it fails', async () => {
    const host = new ThingHost({ x: 'busy' });
    host.pending.add('a-role--restart%20web').add('tasks--%c3%bc');
    const { results } = await convergeOn(host, [ready(0.1, null)]);
    assert.deepEqual(results[0]?.error?.why?.split('\n'), [
      'x is busy',
      'pending handler: restart web (role a-role)',
      'pending handler: ü (role tasks)',
    ]);
    assert.match(results[0]?.error?.next ?? '', /waits for a pending handler, run its role/);
  });

  it('is unknown in check mode, which does not wait', async () => {
    const host = new ThingHost({ x: 'busy' });
    const { results } = await convergeOn(host, [ready()], { check: true });
    assert.equal(results[0]?.status, 'unknown');
    assert.match(results[0]?.reason ?? '', /it would wait for: x is busy/);
    assert.equal(host.batches.length, 1);
  });

  it('needs a time limit above 0', () => {
    assert.throws(() => ready(0), /within .* above 0/);
  });
});
