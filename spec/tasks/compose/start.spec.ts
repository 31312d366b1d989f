import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { defineStart, EXPLAINED } from '../../../lib/tasks/compose/start.ts';
import { sh } from '../../../lib/util/sh.ts';

/** The exit code and the output of the wait for a job that has exited with this code. */
function examineJob(code: number) {
  const script = sh`services=seed jobs=seed now=${`shop-seed-1 seed h i app:1 exited none ${code} time []`}
${defineStart(sh`:`)}
examine ''`;
  const { status, stdout } = spawnSync('sh', ['-c', String(script)], { encoding: 'utf8' });
  return [status, stdout];
}

describe('the wait for Compose services', () => {
  it('accepts a job only if it has exited with code 0', () => {
    assert.deepEqual(examineJob(0), [0, '']);
    assert.deepEqual(examineJob(3), [EXPLAINED, 'service seed has exited with code 3\n']);
  });
});
