import assert from 'node:assert/strict';
import { inNewScope } from '../../lib/util/run-scope.ts';
import { withWordText } from '../../lib/variables/word-text.ts';

describe('a long list with the unquoted word "on"', () => {
  it('has the word for every reader that wants strings, also after a reader of booleans', () => {
    const list = Array<boolean>(100).fill(true);
    const words = list.map(() => 'on');
    const strings = { type: 'array', items: { type: 'string' } } as const;
    const schemas = [{ type: 'array', items: { type: 'boolean' } }, strings, strings] as const;
    const read = inNewScope(() => schemas.map((schema) => withWordText(list, schema, () => words)));
    assert.deepEqual(read, [list, words, words]);
  });
});
