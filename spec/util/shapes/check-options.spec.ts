import assert from 'node:assert/strict';
import { TEMPORAL_SHAPES } from '../../../lib/extras/temporal/option-shapes.ts';
import { checkTemporalOptions } from '../../../lib/extras/temporal/options.ts';
import { run, secretEnv } from '../../../lib/index.ts';
import { plainReporter } from '../../../lib/report/index.ts';

const running = (options: object) => run({ plays: [] }, { inventory: 'localhost,', ...options });
const fleet = (options: object) => checkTemporalOptions(options, 'a fleet', TEMPORAL_SHAPES.FleetOptions);

describe('the options that a program passes', () => {
  const cases: readonly (readonly [call: (options: object) => unknown, options: object, what: RegExp])[] = [
    [running, { inventory: Promise.resolve({}) }, /inventory of a run must be the result of await/],
    [running, { inventory: [] }, /inventory of a run must be .* not empty/],
    [running, { tags: 'web' }, /tags of a run must be a list/],
    [running, { password: 'k7-example' }, /^the option password of a run must be a secret$/],
    [running, { reporters: [{}] }, /reporters of a run must be a list \(each item a reporter\)/],
    [running, { junit: ' ' }, /junit of a run must be a string that is not empty/],
    [running, { resume: '1' }, /a run has no option resume/],
    [plainReporter, { verbosity: 4 }, /verbosity of a reporter must be 0 or 1 or 2 or 3/],
    [(options) => secretEnv({}, options), { format: 'yaml' }, /format of secretEnv must be 'shell'/],
    [fleet, { queue: 'a b' }, /queue of a fleet must be a name of letters/],
    [fleet, { workerTimeout: 2 }, /workerTimeout of a fleet must be at least 3 seconds/],
    [fleet, { slice: 0.5 }, /slice of a fleet must be a positive whole number/],
  ];
  for (const [call, options, what] of cases)
    it(`are refused with ${what.source}`, () =>
      assert.rejects(async () => call(options), { kind: 'input', what }));
});
