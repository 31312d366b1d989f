import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { type MountWant, mount } from '../../../lib/index.ts';
import { mountCommand } from '../../../lib/tasks/mounts/mount-command.ts';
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

  const assess = (mounted: string, table: string, want: Partial<MountWant>) => {
    const stdout = `${mounted}\n9:81a4:0:0:root:root\n${btoa(table)}`;
    return mount({ ...disk, ...want }).assess({ code: 0, stdout, stderr: '' }, []);
  };

  it('warns if a boot will need a mount that could not be tried confined', () => {
    const warns = (table: string, options: string, answer = 'same confined') =>
      assess(`xfs rw /dev/b\n${answer}`, table, { options }).warnings?.length === 1;
    const old = (options: string) => `LABEL=d /data xfs ${options}\n`;
    assert.deepEqual(
      [warns('#\n', 'rw'), warns(old('noauto'), 'noauto,auto'), warns(old('nofail'), 'rw')],
      [true, true, true],
    );
    assert.deepEqual(
      [warns('#\n', 'nofail'), warns(old('ro'), 'rw'), warns('#\n', 'rw', 'same')],
      [false, false, false],
    );
  });

  it('shows no part of a password', () => {
    const { changes } = assess('xfs rw /dev/b\nsame', '#\n', {
      options: 'password=a Zz,,Zz,password2=Zz,rw',
    });
    assert.equal(changes.length, 2);
    assert.doesNotMatch(JSON.stringify(changes), /Zz/);
  });

  it('lets systemd mount what a boot needs, if SELinux is enforcing', () => {
    const called = (mode: string, options: string, isForBoot = true) => {
      const command = mountCommand({ ...disk, source: '/a$b', options, dump: 0, pass: 0 }, isForBoot);
      const tools = `getenforce() { echo ${mode}; }; mount() { echo plain "$@"; }; systemd_run() { echo "$@"; }`;
      const script = String(command)
        .replace('/run/systemd/system', '/')
        .replace('systemd-run', 'systemd_run');
      return String(execFileSync('sh', ['-c', `${tools}\n${script}`]));
    };
    assert.match(called('Enforcing', 'rw'), /StandardError=journal mount -t xfs -o rw -- \/a\$\$b \/data$/m);
    assert.match(called('Enforcing', 'password=x'), /StandardOutput=null -p StandardError=null mount/);
    for (const plain of [
      called('Permissive', 'rw'),
      called('Enforcing', 'noauto'),
      called('Enforcing', 'rw', false),
    ])
      assert.match(plain, /^plain .* \/a\$b \/data$/m);
  });

  it('refuses invalid arguments', () => {
    assert.throws(() => mount({ path: '/data' }), /needs source and type/);
    assert.throws(() => mount({ ...disk, type: 'swap' }), /swap is not mounted/);
    assert.throws(() => mount({ path: '/', state: 'absent' }), /refusing/);
    assert.throws(() => mount({ ...disk, options: 'ro, nodev' }), /without spaces/);
  });
});
