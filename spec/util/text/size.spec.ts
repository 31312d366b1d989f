import assert from 'node:assert/strict';
import { formatSize } from '../../../lib/index.ts';

describe('formatSize', () => {
  it('has at most one decimal, and the largest unit that fits', () => {
    assert.deepEqual(
      [0, 1023, 1536, 2 ** 24, 512.3 * 2 ** 20, 2 ** 32, 2 ** 60].map((bytes) => formatSize(bytes)),
      ['0 B', '1023 B', '1.5 KiB', '16 MiB', '512 MiB', '4.0 GiB', '1024 PiB'],
    );
    assert.deepEqual([formatSize(61.44e6, 1000), formatSize(2e9, 1000)], ['61.4 MB', '2.0 GB']);
  });
});
