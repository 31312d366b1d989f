import assert from 'node:assert/strict';
import { fullDisks } from '../../../lib/run/converge/full-disks.ts';

describe('fullDisks', () => {
  it('names the writable file systems without free blocks or inodes', () => {
    const usage = String.raw`/dev/a / ext4 rw,relatime 0 0
/dev/b /srv/my\040data ext4 rw 0 0
/dev/loop0 /snap/my\040app squashfs ro,nodev 0 0

Filesystem 1024-blocks Used Available Capacity Mounted on
/dev/a 1000 100 900 10% /
/dev/b 1000 1000 0 100% /srv/my data
/dev/loop0 64 64 0 100% /snap/my app

Filesystem Inodes IUsed IFree IUse% Mounted on
/dev/a 100 100 0 100% /
/dev/b 0 0 0 - /srv/my data
/dev/loop0 9 9 0 100% /snap/my app`;
    assert.deepEqual(fullDisks(usage), [
      'the file system at /srv/my data is full',
      'the file system at / has no free inodes',
    ]);
  });
});
