import assert from 'node:assert/strict';
import type { PathDifference } from '../../../../lib/features/undo/restore/differences.ts';
import {
  backupsStayWithTheirFile,
  secretsStayPrivate,
} from '../../../../lib/features/undo/restore/rules/secrets.ts';
import type { Node } from '../../../../lib/features/undo/store/parse-snapshot.ts';
import { changed, created, DIRECTORY, excludedBy, FILE, linkTo, taskAt } from './draft.ts';

const fileWith = (mode: number, overrides: Partial<Node> = {}): Node => ({
  ...FILE,
  mode: (0o100000 | mode).toString(16),
  ...overrides,
});

describe('the old attributes of a file that was edited after the run @ci', () => {
  const edited = (mode: number) => fileWith(mode, { stamp: '20 2' });
  function isExcluded(overrides: Partial<PathDifference>, laterFiles = new Map<string, number>()): boolean {
    const tasks = [taskAt(0), { ...taskAt(1), list: ['a/other', 'a/file'] }];
    const file = changed('/file', { isReplaced: false, now: edited(0o600), tasks, ...overrides });
    return excludedBy(secretsStayPrivate, [file], { current: { laterFiles } }).length > 0;
  }

  it('are not restored if more users could read the file', () => {
    for (const original of [fileWith(0o644), fileWith(0o600, { uid: '7' }), fileWith(0o640, { gid: '7' })])
      assert.equal(isExcluded({ original, now: edited(0o640) }), true);
    assert.equal(isExcluded({ tasks: [] }, new Map([['/file', 0o600]])), true);
  });

  it('are restored if no more users could read the file', () => {
    for (const original of [fileWith(0o751), fileWith(0o600, { uid: '0' }), fileWith(0o600, { gid: '7' })])
      assert.equal(isExcluded({ original, now: edited(0o640) }), false);
    assert.equal(isExcluded({ original: fileWith(0o644, { uid: '7' }), now: edited(0o644) }), false);
  });

  it('are restored if no new content stays', () => {
    for (const overrides of [
      { isReplaced: true },
      { now: undefined },
      { original: edited(0o644) },
      { final: edited(0o600) },
    ])
      assert.equal(isExcluded(overrides), false);
  });
});

describe('the old mode of a directory that the run made private @ci', () => {
  const directory = changed('/d', {
    isReplaced: false,
    original: { ...DIRECTORY, mode: '41c9' },
    now: { ...DIRECTORY, mode: '41c0' },
  });
  const excluded = (
    later: Record<string, number>,
    kept: readonly PathDifference[],
    ...restored: readonly PathDifference[]
  ) =>
    excludedBy(secretsStayPrivate, [directory, ...restored], {
      kept,
      current: { laterFiles: new Map(Object.entries(later)) },
    });

  it('is not restored while a readable file with new content stays inside', () => {
    assert.deepEqual(excluded({ '/d/a': 0o644 }, []), ['/d']);
    assert.deepEqual(excluded({}, [changed('/d/a')]), ['/d']);
  });

  it('is restored if the new content is private, elsewhere, or rolled back', () => {
    const kept = [changed('/d/mode', { isReplaced: false }), created('/d/link', linkTo('a'))];
    assert.deepEqual(
      excluded({ '/d/private': 0o600, '/d2/a': 0o644, '/d/a': 0o644 }, kept, changed('/d/a')),
      [],
    );
  });
});

describe('a backup that the run created @ci', () => {
  it('stays if its file cannot be restored', () => {
    const backups = [
      created('/a.20260101-120000~'),
      changed('/a.20250101-120000~'),
      created('/b.20260101-120000~'),
    ];
    assert.deepEqual(excludedBy(backupsStayWithTheirFile, backups, { kept: [changed('/a')] }), [
      '/a.20260101-120000~',
    ]);
  });
});
