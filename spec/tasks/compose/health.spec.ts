import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { EXPLAINED } from '../../../lib/tasks/compose/failure.ts';
import { defineHealth } from '../../../lib/tasks/compose/health.ts';
import { sh } from '../../../lib/util/sh.ts';

/** Waits for one container on a simulated clock. `state` is shell code that prints its status, health, exit code, start and restarts. */
function wait(state: string, jobs = '') {
  const script = sh`services=app jobs=${jobs} within=20 time=0
date() { if [ $# = 1 ]; then echo "$time"; else echo "$3"; fi; }
sleep() { [ $((time += 1)) -lt 100 ] || exit 9; }
containers() { echo "shop-app-1 app h i app:1 $(state) - []"; }
${defineHealth(sh`:`)}
await; echo "ok after $time s"`;
  const { status, stdout } = spawnSync('sh', ['-euc', `state() { echo ${state}; }\n${script}`], {
    encoding: 'utf8',
  });
  return [status, stdout.trim().split('\n').at(-1)];
}

describe('the wait for Compose services', () => {
  it('accepts a job only if it has exited with code 0', () => {
    assert.deepEqual(wait('exited none 0 0 0', 'app'), [0, 'ok after 0 s']);
    assert.deepEqual(wait('exited none 3 0 0', 'app'), [
      EXPLAINED,
      'service app has exited with code 3 (impact: outage)',
    ]);
  });

  it('watches a service without a health check, and a service that Docker has restarted', () => {
    assert.deepEqual(wait('running healthy 0 0 0'), [0, 'ok after 0 s']);
    assert.deepEqual(wait('running none 0 0 0'), [0, 'ok after 5 s']);
    assert.deepEqual(wait('running healthy 0 0 1'), [0, 'ok after 30 s']);
  });

  it('fails for a crash loop that is running at every probe', () => {
    assert.deepEqual(wait('running none 0 $((time / 12 * 12)) 2'), [
      EXPLAINED,
      'service app keeps restarting after 20 s (impact: outage)',
    ]);
  });
});
