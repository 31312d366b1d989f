import assert from 'node:assert/strict';
import { exitCodeOf } from '../../../lib/model/results/exit-code.ts';
import { Cause } from '../../../lib/util/cause.ts';
import { asPlayError, failedError } from '../../../lib/util/errors.ts';

describe('the exit code of an error that stops a run', () => {
  it('is 2 for a failure that ts-play has recognized', () => {
    assert.equal(exitCodeOf(failedError('no process')), 2);
    assert.equal(exitCodeOf(failedError('no process', { cause: new Cause('worker') })), 2);
  });

  it('is 250 for an unexpected error', () => {
    assert.equal(exitCodeOf(asPlayError(new TypeError('oops'), 'failed')), 250);
  });
});
