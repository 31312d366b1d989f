import { type MountWant, mount } from '../../../lib/tasks/mounts/mount.ts';
import { type Decision, decides, entry } from '../../support/decisions.ts';

describe('what mount decides', () => {
  const LINE = 'LABEL=d /data xfs defaults 0 0';
  /** @param mounted its type, options and source, and whether findmnt takes it for the wanted source */
  const host = (mounted = '', line = LINE) =>
    [
      mounted.replace(/ same$/, ''),
      /same$/.test(mounted) ? 'same' : 'other',
      entry('file', 0o644),
      btoa(line),
    ].join('\n');
  const [right, none] = [host('xfs rw /dev/b same'), host('', '')];
  const OTHER = /unmount it first/;

  /** The table has the wanted line already. */
  const listed = (
    title: string,
    line: string,
    mounted: string,
    expected: string | RegExp,
  ): Decision<Partial<MountWant>> => {
    const [source, , type, options] = line.split(' ');
    return [title, { source, type, options }, host(mounted, line), expected];
  };

  decides(
    (want: Partial<MountWant>) => mount({ path: '/data', source: 'LABEL=d', type: 'xfs', ...want }),
    [
      ['never unmounts /', { path: '/', state: 'unmounted' }, right, /refusing to unmount/],
      ['never removes /', { path: '//', state: 'absent' }, right, /refusing to unmount/],
      ['takes / as mounted', { path: '/' }, host('xfs rw /dev/b same', 'LABEL=d / xfs defaults'), ''],
      ['needs a source', { source: undefined }, none, /needs source and type/],
      ['needs a type for a line', { type: undefined, state: 'present' }, none, /needs source and type/],
      ['needs neither to unmount', { source: undefined, type: undefined, state: 'unmounted' }, none, ''],
      ['needs an absolute table', { fstab: 'fstab' }, none, /not an absolute path/],
      ['does not mount swap', { type: 'swap' }, none, /swap is not mounted/],
      ['does not unmount swap', { type: 'swap', state: 'unmounted' }, none, /swap is not mounted/],
      ['removes swap', { type: 'swap', state: 'absent' }, none, ''],
      ['lists swap', { type: 'swap', state: 'present' }, host('', 'LABEL=d /data swap defaults'), ''],
      ['refuses a space in the type', { type: 'x fs' }, none, /without spaces/],
      ['refuses a space after a comma', { options: 'ro, nodev' }, none, /without spaces/],
      ['refuses a space before a comma', { options: 'ro ,nodev' }, none, /without spaces/],
      ['refuses a negative pass', { pass: -1 }, none, /whole number/],
      ['refuses a fraction', { dump: 0.5 }, none, /whole number/],
      ['mounts, and adds the line', {}, none, `mount LABEL=d; line absent → ${LINE}`],
      ['leaves what is right', { state: 'mounted' }, right, ''],
      ['does not mount for present', { state: 'present' }, host(), ''],
      ['keeps the line for unmounted', { state: 'unmounted', options: 'ro' }, right, 'unmount /dev/b'],
      ['removes the line for absent', { state: 'absent' }, right, `unmount /dev/b; line ${LINE} → absent`],
      ['keeps another device', {}, host('xfs rw /dev/c'), OTHER],
      [
        'keeps a share that the table does not have',
        { source: 'a:/b', type: 'nfs' },
        host('nfs rw c:/b', ''),
        OTHER,
      ],
      ['keeps a share of another line', { source: 'a:/b', type: 'nfs' }, host('nfs rw c:/b'), OTHER],
      listed('takes a share by another name', 'a:/b /data nfs defaults', 'nfs4 rw c:/b', ''),
      listed('takes a share of Windows by another name', '//a/b /data cifs defaults', 'cifs rw //c/b', ''),
      listed('takes a share with = in its name', 'a:/B=1 /data nfs defaults', 'nfs4 rw c:/b', ''),
      listed('keeps a device in the place of a share', 'a:/b /data nfs defaults', 'xfs rw /dev/c', OTHER),
      listed('keeps what only ends like a share', 'a:/b /data nfs defaults', 'kernfs rw c', OTHER),
      listed('keeps a share in the place of a device', '/dev/b /data nfs defaults', 'nfs rw c:/b', OTHER),
      listed('keeps a share in the place of a label', 'LABEL=d /data nfs defaults', 'nfs rw c:/b', OTHER),
      listed('takes a tmpfs with any label', 'a /data tmpfs defaults', 'tmpfs rw b', ''),
      listed('keeps a device in the place of a tmpfs', 'a /data tmpfs defaults', 'xfs rw /dev/c', OTHER),
      listed('trusts the type of the table', 'LABEL=d /data ext3 defaults', 'ext4 rw /dev/b same', ''),
      listed(
        'remounts for a missing flag',
        'LABEL=d /data xfs ro,nodev',
        'xfs ro /dev/b same',
        'remount ro,nodev',
      ),
      listed('knows that a later flag wins', 'LABEL=d /data xfs ro,rw', 'xfs rw /dev/b same', ''),
      listed(
        'knows that an earlier flag loses',
        'LABEL=d /data xfs rw,ro',
        'xfs rw /dev/b same',
        'remount rw,ro',
      ),
      ['refuses a type that would stop the next boot', { type: 'ext4' }, right, /is xfs, not ext4/],
      ...(
        [
          ['the same type', 'LABEL=d', 'xfs', 'defaults', 'xfs'],
          ['auto', 'LABEL=d', 'auto', 'defaults', 'xfs'],
          ['a bound directory', '/srv', 'none', 'bind', 'xfs'],
          ['a bound tree', '/srv', 'none', 'rbind', 'xfs'],
          ['a driver in user space', 'LABEL=d', 'ntfs', 'defaults', 'fuseblk'],
          ['a share', 'a:/b', 'nfs', 'defaults', 'nfs4'],
        ] as const
      ).map(
        ([what, source, type, options, found]): Decision<Partial<MountWant>> => [
          `adds the line of a mount with ${what}`,
          { source, type, options },
          host(`${found} rw /dev/b same`, ''),
          `remount ${options}; line absent → ${source} /data ${type} ${options} 0 0`,
        ],
      ),
    ],
  );
});
