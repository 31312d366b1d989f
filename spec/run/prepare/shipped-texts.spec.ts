import assert from 'node:assert/strict';
import { playSteps, step, type Task } from '../../../lib/index.ts';
import { Site } from '../site.ts';
import { thing } from '../things.ts';

/** Runs a step of a self-contained role that reads an unset variable. */
async function runStep(tasks: (unset: unknown) => readonly Task[]) {
  let calls = 0;
  const only = step('only', ({ group }) => {
    calls += 1;
    const unset = group('all')[0]?.vars['absent'];
    return () => tasks(unset);
  });
  const roles = [playSteps('app', [only], { selfContained: true })];
  const { errors } = await new Site().run([{ hosts: 'h1', roles }]);
  return { calls, errors: errors.map(({ what }) => what) };
}

describe('the word "undefined" in a self-contained role', () => {
  it("does not repeat the step if ts-play's own code has made the task", async () => {
    // As a promise's callback, the factory has no caller outside the library.
    const task = await Promise.resolve({ name: 'x', value: 'undefined' }).then(thing);
    // One call is the check before the run.
    assert.deepEqual(await runStep(() => [task]), { calls: 2, errors: [] });
  });

  for (const convert of [String, (value: unknown) => String(value).toUpperCase()])
    it(`is an error if the user's code has turned an unset variable into ${convert(undefined)}`, async () => {
      await assert.rejects(
        runStep((unset) => [thing({ name: 'x', value: convert(unset) })]),
        /absent is not set, but a task uses it as text/,
      );
    });
});
