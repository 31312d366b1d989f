import assert from 'node:assert/strict';
import { check } from '../../../lib/tasks/commands/check.ts';
import { PlayError } from '../../../lib/util/errors.ts';
import { sh } from '../../../lib/util/sh.ts';
import { converge, inEveryShell, look } from '../../support/sandbox.ts';

inEveryShell('check', (box) => {
  const clock = (output: string) =>
    check({
      that: 'the clock is right',
      probe: sh`echo ${output}`,
      holds: ({ stdout }) => stdout === 'right' || `it says '${stdout}'`,
      next: 'set the clock',
    });

  it('changes nothing if the condition is true', async () => {
    assert.deepEqual((await converge(box(), clock('right'))).changes, []);
    assert.equal(clock('').title, 'check that the clock is right');
  });

  it('fails with the reason and the next step', async () => {
    await assert.rejects(look(box(), clock('wrong')), (error) => {
      assert.ok(error instanceof PlayError);
      assert.equal(error.what, 'the condition is false: the clock is right');
      assert.deepEqual([error.why, error.next], ["it says 'wrong'", 'set the clock']);
      return true;
    });
  });
});
