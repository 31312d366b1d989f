import assert from 'node:assert/strict';
import { type MountWant, mount } from '../../../lib/index.ts';
import { emptyFolder, meetContract, textCases } from '../../support/local-contract.ts';

describe('mount', () => {
  const root = emptyFolder();
  const fstab = `${root}/fstab`;
  const disk = { path: '/data', source: 'LABEL=d', type: 'xfs' };
  const line = { ...disk, fstab, state: 'present' } as const;
  const swap = '/a none swap sw\n';

  meetContract(
    root,
    textCases(fstab, [
      [
        'leaves an equal line',
        'LABEL=d\t/data/  xfs defaults # d\n',
        mount(line),
        'LABEL=d\t/data/  xfs defaults # d\n',
      ],
      [
        'keeps the comment of a line that it changes (ansible.posix#595)',
        'LABEL=d /data xfs ro 0 0 # the disk\n',
        mount(line),
        'LABEL=d /data xfs defaults 0 0 # the disk\n',
      ],
      [
        'begins a line of its own (ansible.posix#180)',
        '# x',
        mount({ ...line, path: '/a b', options: ['ro', 'nofail'], pass: 2 }),
        '# x\nLABEL=d /a\\\\040b xfs ro,nofail 0 2\n',
      ],
      [
        'tells swap apart by its source (ansible#26036)',
        `${swap}/b swap swap sw\n`,
        [
          mount({ ...line, path: 'none', source: '/c', type: 'swap' }),
          mount({ fstab, path: 'none', source: '/b', state: 'absent' }),
        ],
        `${swap}/c none swap defaults 0 0\n`,
      ],
    ]),
  );

  it('compares the mounted file system with the wanted one', () => {
    const changes = (mounted: string, want: Partial<MountWant>) => {
      const stdout = `${mounted}\n9:81a4:0:0:root:root\n${btoa('LABEL=d /data xfs nodev\n')}`;
      return mount({ ...disk, options: 'nodev', ...want })
        .assess({ code: 0, stdout, stderr: '' }, [])
        .changes.map(({ what }) => what)
        .join();
    };
    assert.equal(changes('\nother', {}), 'mount');
    assert.equal(changes('xfs rw,nodev /dev/b\nsame', {}), '');
    assert.equal(changes('xfs rw /dev/b\nsame', {}), 'remount');
    assert.equal(changes('xfs rw /dev/b\nsame', { state: 'unmounted' }), 'unmount');
    assert.throws(() => changes('xfs rw /dev/c\nother', {}), /unmount it first/);
    assert.throws(() => changes('xfs rw /dev/b\nsame', { type: 'ext4' }), /is xfs, not ext4/);
  });

  it('refuses invalid arguments', () => {
    assert.throws(() => mount({ path: '/data' }), /needs source and type/);
    assert.throws(() => mount({ ...disk, type: 'swap' }), /swap is not mounted/);
    assert.throws(() => mount({ path: '/', state: 'absent' }), /refusing/);
    assert.throws(() => mount({ ...disk, options: 'ro, nodev' }), /without spaces/);
  });
});
