import assert from 'node:assert/strict';
import { join } from 'node:path';
import { packageRoot } from '../../lib/util/package.ts';

const { check } = await import(join(packageRoot, 'spec/runner/checks.mjs'));

describe('a check of the runner', () => {
  for (const [title, argv, expected] of [
    ['passes with exit code 0', ['true'], [1, []]],
    ['fails with another exit code', ['false'], [0, ['exit code 1']]],
    ['fails if a signal ends its program', ['sh', '-c', 'kill $$'], [0, ['SIGTERM']]],
    ['fails without its program', ['/missing'], [0, ['spawn /missing ENOENT']]],
  ] as const)
    it(title, async () => {
      const { passed, failures } = await check('example', () => argv).run();
      assert.deepEqual([passed, failures], expected);
    });
});
