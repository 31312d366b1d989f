import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../lib/util/package.ts';

const { specFiles } = await import(join(packageRoot, 'spec/runner/files.mjs'));
const { untaggedLines } = await import(join(packageRoot, 'spec/runner/untagged.mjs'));
/** The tag itself would make a later tier load this file. */
const TAG = ['@', 'full'].join('');

describe('the tags of the tiers', () => {
  it('are in every outermost title of a file that has one', () => {
    const untagged = specFiles().flatMap((file: string) =>
      untaggedLines(readFileSync(join(packageRoot, file), 'utf8')).map((line: number) => `${file}:${line}`),
    );
    assert.equal(untagged.length, 0, `end the title with a tag (see spec/README.md): ${untagged.join(', ')}`);
  });

  for (const [what, code, lines] of [
    ['no tag', "describe('a', () => it('b'));", []],
    ['an outer tag', `function more() { it('c'); }\ndescribe('a ${TAG}', () => it('b'));`, []],
    ['only an inner tag', `\ndescribe('a', () => { it('b'); it('c ${TAG}'); });`, [2]],
    ['a tag in a comment', `// ${TAG}\nit('a');`, [2]],
    ['a tag in a comment, and tests from a helper', `// ${TAG}\ndescribeAll();`, [1]],
    ['an untagged suite in a loop', `it('a ${TAG}');\nfor (const b of []) inEveryShell(b, () => {});`, [2]],
  ] as const)
    it(`are checked in a file with ${what}`, () => assert.deepEqual(untaggedLines(code), lines));
});

describe('the suites', () => {
  it('are not async, because Mocha drops the tests after an await', () => {
    const isAsync = (file: string) =>
      /^ *describe\(.*['"`], async\b/m.test(readFileSync(join(packageRoot, file), 'utf8'));
    assert.deepEqual(specFiles().filter(isAsync), []);
  });
});
