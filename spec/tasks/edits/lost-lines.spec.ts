import assert from 'node:assert/strict';
import { addedLines, lostLines } from '../../../lib/tasks/edits/lost-lines.ts';

describe('an edit in a large file', () => {
  const before = Array.from({ length: 2000 }, (_, index) => `line ${index + 1}\n`).join('');

  it('names the lost line by its number in the whole file', () => {
    assert.deepEqual(lostLines(before, before.replace('line 1000\n', 'new\n'), 'number'), ['number 1000']);
  });

  it('counts a line as added only if the whole file lacks it', () => {
    assert.deepEqual(addedLines(before, before.replace('line 1000\n', 'line 3\nnew\n')), ['new']);
  });
});
