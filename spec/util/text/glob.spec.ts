import assert from 'node:assert/strict';
import { globRegex } from '../../../lib/util/text/glob.ts';

describe('a glob', () => {
  const names = ['a', 'b', 'ab', 'a/b', 'a.b', '?', '[a]', '[!]'];
  for (const [dialect, glob, matching] of [
    ['star', '?', '?'],
    ['star', 'a*b', 'ab a/b a.b'],
    ['simple', '?', 'a b ?'],
    ['simple', '[a]', '[a]'],
    ['simple', 'a.b', 'a.b'],
    ['sets', '[a]', 'a'],
    ['sets', '[!a]', 'b ?'],
    ['sets', '[!]', '[!]'],
    ['paths', 'a*', 'a ab a.b'],
    ['paths', '**/b', 'b a/b'],
    ['paths', 'a[!x]b', 'a.b'],
    ['paths', '\\?', '?'],
  ] as const)
    it(`${glob} of the kind ${dialect} matches ${matching}`, () => {
      assert.equal(names.filter((name) => globRegex(glob, dialect).test(name)).join(' '), matching);
    });
});
