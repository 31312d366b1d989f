import assert from 'node:assert/strict';
import { MarkedStream } from '../../lib/connection/shell/channel-marks.ts';

describe('a stream with marks @ci', () => {
  it('has the same output and exit code, however it is cut into chunks', () => {
    const output = Buffer.from('\0<c0f<<c0ffee\n\xff<', 'latin1');
    const whole = Buffer.concat([
      Buffer.from('a <c0 banner<c0ffee>\n'),
      output,
      Buffer.from('<c0ffee>17\nbye'),
    ]);
    for (let size = 1; size <= whole.length; size += 1) {
      const before: Buffer[] = [];
      const between: Buffer[] = [];
      const stream = new MarkedStream(
        'c0ffee',
        (chunk) => before.push(chunk),
        (chunk) => between.push(chunk),
      );
      for (let at = 0; at < whole.length; at += size) stream.push(whole.subarray(at, at + size));
      assert.deepEqual([before.join(''), Buffer.concat(between), stream.code], ['a <c0 banner', output, 17]);
    }
  });
});
