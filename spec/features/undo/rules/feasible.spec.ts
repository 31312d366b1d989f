import assert from 'node:assert/strict';
import type { Current } from '../../../../lib/features/undo/restore/current.ts';
import type { PathDifference } from '../../../../lib/features/undo/restore/differences.ts';
import {
  directoryIsEmpty,
  diskHasSpace,
  OVERHEAD,
  parentExists,
  reserve,
  userHasPermission,
} from '../../../../lib/features/undo/restore/rules/feasible.ts';
import { changed, created, DIRECTORY, excludedBy, FILE, linkTo, removed } from './draft.ts';

describe('the disk space for a rollback @ci', () => {
  const FILE_SPACE = 10 + OVERHEAD;
  /** The trash is on the root file system, and /data is another file system. Free space is given as a number of files. */
  function excluded(root: number, data: number, ...candidates: readonly PathDifference[]) {
    const disk = { device: 'root', free: root * FILE_SPACE };
    const disks = new Map([
      ['/', disk],
      ['/store', disk],
      ['/data', { device: 'data', free: data * FILE_SPACE }],
    ]);
    return excludedBy(diskHasSpace, candidates, { current: { disks } });
  }

  it('is added up over all files of a file system', () => {
    assert.deepEqual(
      excluded(2, 1, ...['/a', '/data/new/a', '/b', '/c', '/data/b'].map((path) => removed(path))),
      ['/c', '/data/b'],
    );
  });

  it('includes both the old file and the copy in the trash', () => {
    assert.deepEqual(excluded(1, 0, changed('/a')), ['/a']);
    assert.deepEqual(excluded(2, 0, changed('/a')), []);
    assert.deepEqual(excluded(1, 9, changed('/data/a'), changed('/data/b')), ['/data/b']);
  });

  it('is not reserved for a file that does not fit', () => {
    assert.deepEqual(excluded(1, 0, changed('/data/a'), removed('/b')), ['/data/a']);
  });

  it('is needed to remove a file only if it cannot be renamed into the trash', () => {
    assert.deepEqual(
      excluded(
        0,
        0,
        created('/a'),
        created('/linked', { ...FILE, links: 2 }),
        created('/data/a'),
        created('/data/d', DIRECTORY),
      ),
      ['/linked', '/data/a'],
    );
  });

  it('is not needed for attributes, and is not checked on an unknown file system', () => {
    assert.deepEqual(excluded(0, 0, changed('/a', { isReplaced: false })), []);
    for (const known of ['/', '/store']) {
      const disks = new Map([[known, { device: 'root', free: 0 }]]);
      assert.deepEqual(excludedBy(diskHasSpace, [changed('/a')], { current: { disks } }), []);
    }
  });
});

describe('a directory in a rollback @ci', () => {
  it('is removed only together with all its contents', () => {
    const current = { children: new Map([['/d', ['/d/a']]]) };
    const excluded = (...others: readonly PathDifference[]) =>
      excludedBy(directoryIsEmpty, [created('/d', DIRECTORY), ...others], { current });
    assert.deepEqual(
      [excluded(), excluded(changed('/d/a')), excluded(created('/d/a'))],
      [['/d'], ['/d'], []],
    );
  });

  it('must exist after the rollback for its files to be restored', () => {
    const nodes = new Map([
      ['/present', DIRECTORY],
      ['/new', DIRECTORY],
      ['/link', linkTo('/etc')],
    ]);
    const files = ['/present/a', '/old/a', '/new/a', '/link/a', '/missing/a'].map((path) => removed(path));
    assert.deepEqual(
      excludedBy(
        parentExists,
        [removed('/old', DIRECTORY), created('/new', DIRECTORY), created('/new/b'), ...files],
        { current: { nodes } },
      ),
      ['/new/a', '/link/a', '/missing/a'],
    );
  });
});

describe('the permissions for a rollback @ci', () => {
  const [OTHER_OWNER, OTHER_GROUP] = [
    { ...FILE, uid: '7' },
    { ...FILE, gid: '7' },
  ];
  const READ_ONLY_PARENT = { unwritable: new Set(['/d']) };
  function isPermitted(
    file: Partial<PathDifference>,
    host: Partial<Current> = {},
    ...others: readonly PathDifference[]
  ) {
    const current: Partial<Current> = {
      uid: '1000',
      gids: ['1000'],
      nodes: new Map(),
      unreadable: new Set(),
      unwritable: new Set(),
      ...host,
    };
    return !excludedBy(userHasPermission, [changed('/d/a', file), ...others], { current }).includes('/d/a');
  }

  it('let only root restore another owner', () => {
    assert.equal(isPermitted({ original: OTHER_OWNER }), false);
    assert.equal(isPermitted({ original: OTHER_OWNER }, { uid: '0' }), true);
  });

  it('allow a group that the user, a setgid directory or the file has', () => {
    const file = { original: OTHER_GROUP, now: undefined };
    assert.equal(isPermitted(file), false);
    assert.equal(isPermitted(file, { gids: ['7'] }), true);
    assert.equal(isPermitted(file, { nodes: new Map([['/d', OTHER_GROUP]]) }), false);
    assert.equal(isPermitted(file, { nodes: new Map([['/d', { ...OTHER_GROUP, mode: '45ed' }]]) }), true);
    assert.equal(isPermitted({ ...file, now: OTHER_GROUP, isReplaced: false }), true);
  });

  it('let only the owner restore attributes', () => {
    assert.equal(isPermitted({ now: OTHER_OWNER, isReplaced: false }), false);
  });

  it('require read access to a file that goes into the trash', () => {
    const host = { unreadable: new Set(['/d/a']) };
    assert.equal(isPermitted({}, host), false);
    assert.equal(isPermitted({ now: linkTo('missing') }, host), true);
  });

  it('allow only overwriting a writable file in a read-only directory', () => {
    assert.equal(isPermitted({}, READ_ONLY_PARENT), true);
    assert.equal(isPermitted({}, { unwritable: new Set(['/d', '/d/a']) }), false);
    for (const node of [undefined, linkTo('b'), OTHER_OWNER, OTHER_GROUP])
      for (const file of [{ original: node }, { now: node }])
        assert.equal(isPermitted(file, READ_ONLY_PARENT), false);
  });

  it('allow a removal if the mode of the read-only directory is restored first', () => {
    const parents = [
      changed('/d', { at: 1 }),
      changed('/d', { at: 0 }),
      changed('/d', { at: 1, original: undefined }),
    ];
    assert.deepEqual(
      parents.map((parent) => isPermitted({ original: undefined, at: 1 }, READ_ONLY_PARENT, parent)),
      [true, false, false],
    );
  });
});

describe('reserve @ci', () => {
  it('does not block a rollback on a disk whose free space is unknown', () => {
    assert.equal(reserve(new Map(), undefined, 1), true);
  });
});
