import assert from 'node:assert/strict';
import Mocha from 'mocha';
import { addNote, runForRow, skipWithout } from './row.ts';

const pass = () => {};
const fail = () => assert.fail('on purpose');
function needsApt(this: Mocha.Context) {
  skipWithout(this, 'apt');
}

/** Runs a part with these tests and `before` hook, and a second part that passes. */
async function resultOf(tests: readonly Mocha.Func[], hook: Mocha.Func = pass, grep = '') {
  const mocha = new Mocha({ reporter: Mocha.reporters.Base, ...(grep && { grep }) });
  const part = Mocha.Suite.create(mocha.suite, 'first');
  part.beforeAll(hook);
  for (const [at, test] of tests.entries()) part.addTest(new Mocha.Test(`a|${at} @ci`, test));
  Mocha.Suite.create(mocha.suite, 'second').addTest(new Mocha.Test('b', pass));
  const { row, hasPassed } = await runForRow(mocha, 'Linux 1');
  mocha.dispose();
  return [hasPassed, row.replace(/ with ts-play \S+ \(.+\) on [\d-]+/, '')];
}

describe('the row of npm run test:platform @ci', () => {
  it('counts the tests that do not apply, with the reason', async () => {
    function noted(this: Mocha.Context) {
      addNote(this, 'on 1 host');
    }
    assert.deepEqual(await resultOf([noted, needsApt, pass]), [
      true,
      '| Linux 1 | passed | First, on 1 host: 2 passed, 1 not applicable without apt. Second: 1 passed. |',
    ]);
    assert.deepEqual(await resultOf([fail, fail], needsApt), [
      true,
      '| Linux 1 | passed | First: 2 not applicable without apt. Second: 1 passed. |',
    ]);
  });

  it('names a failed test', async () => {
    assert.deepEqual(await resultOf([pass, fail]), [
      false,
      '| Linux 1 | failed | First: 1 passed, 1 failed. Second: 1 passed. Failed: first a\\|1. |',
    ]);
  });

  it('fails if a part could not be set up', async () => {
    const [hasPassed, row] = await resultOf([pass, pass], fail);
    assert.equal(hasPassed, false);
    assert.match(
      String(row),
      /\| failed \| First: 2 not run\. Second: 1 passed\. Failed: first "before all"/,
    );
  });

  it('claims only the tests that have run', async () => {
    assert.deepEqual(await resultOf([fail], pass, 'second'), [
      true,
      '| Linux 1 | passed in part | First: 1 not run. Second: 1 passed. |',
    ]);
    assert.deepEqual(await resultOf([pass], pass, 'third'), [
      false,
      '| Linux 1 | not tested | First: 1 not run. Second: 1 not run. |',
    ]);
  });
});
