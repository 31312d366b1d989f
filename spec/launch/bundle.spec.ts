import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';

describe('the bundle of the command line @ci', () => {
  it('uses one key for all module wrappers, so that they share a hidden class', () => {
    const keys = readFileSync('dist/bundle/cli.cjs', 'utf8').match(/(?<=__(?:esm|commonJS)\(\{)[^ (]+/g);
    assert.deepEqual([...new Set(keys)], ['load']);
  });
});
