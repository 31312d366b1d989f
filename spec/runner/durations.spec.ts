import assert from 'node:assert/strict';
import { join } from 'node:path';
import { packageRoot } from '../../lib/util/package.ts';

const { slowerParts } = await import(join(packageRoot, 'spec/runner/durations.mjs'));

describe('the comparison with the stored durations', () => {
  const stored = { lint: 30, site: 400, scale: 600, demo: 100 };
  const compare = (seconds: Record<string, number>) =>
    slowerParts(
      Object.entries(seconds).map(([name, value]) => ({ name, cpuSeconds: value })),
      stored,
    );

  it('names no part on a machine that is half as fast', () => {
    assert.deepEqual(compare({ lint: 60, site: 800, scale: 1250, demo: 190 }), []);
  });

  it('names a part that has become much slower, and a slow new part', () => {
    assert.deepEqual(compare({ lint: 30, site: 400, scale: 600, demo: 200, added: 90 }), [
      'demo: 200 s of CPU, but spec/durations.json predicts 100 s',
      'added: 90 s of CPU, but spec/durations.json predicts 2 s',
    ]);
  });
});
