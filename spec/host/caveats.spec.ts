import assert from 'node:assert/strict';
import { readCaveats } from '../../lib/host/caveats.ts';

describe('the caveats of a host @ci', () => {
  it('name what hides other runs, and a missing log', () => {
    assert.deepEqual(readCaveats(''), []);
    assert.match(readCaveats('hidepid\nno-log').join('\n'), /hidepid.*\n\/dev\/shm/);
  });

  for (const [all, excluded, only, isKilled] of [
    [false, '0', '0', false],
    [true, '0', '0', true],
    [true, '2 "root" "ann"', '0', false],
    [true, '0', '1 "anna"', false],
    [false, '0', '1 "ann"', true],
  ] as const) {
    it(`follow logind with KillUserProcesses ${all}, excluded ${excluded}, only ${only}`, () => {
      const warnings = readCaveats(`login ann\nb ${all}\nas ${excluded}\nas ${only}`);
      assert.equal(warnings.join().includes('KillUserProcesses'), isKilled);
    });
  }
});
