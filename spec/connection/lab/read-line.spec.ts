import assert from 'node:assert/strict';
import { PassThrough } from 'node:stream';
import { text } from 'node:stream/consumers';
import { readLine } from '../../../lib/connection/lab/read-line.ts';

describe('readLine @ci', () => {
  it('reads a line that is buffered in several chunks, and leaves the remaining data', async () => {
    const stream = new PassThrough();
    for (const chunk of ['a', 'b', 'c', 'd', 'e\nre', 'st']) stream.write(chunk);
    assert.equal(await new Promise((resolve) => readLine(stream, resolve)), 'abcde');
    assert.equal(await text(stream.end()), 'rest');
  });
});
