import assert from 'node:assert/strict';
import type { Difference, PathDifference } from '../../../../lib/features/undo/restore/differences.ts';
import type { History } from '../../../../lib/features/undo/restore/history.ts';
import { referencedObjectsStay } from '../../../../lib/features/undo/restore/rules/clones.ts';
import {
  linksHaveTargets,
  linkTargetsStay,
  recordsAreComplete,
  replacementsStay,
  wholeDirectories,
  wholeHandlers,
  wholeTasks,
  workingLinksStay,
} from '../../../../lib/features/undo/restore/rules/consistent.ts';
import { changed, created, DIRECTORY, excludedBy, FILE, linkTo, removed, taskAt } from './draft.ts';

/** A run whose second and third tasks restart a service. */
const entries = [[], [{ name: 'restart app' }], [{ name: 'restart proxy' }], []].map((repeats) => ({
  about: { repeats },
})) as unknown as History['entries'];
const changedAt = (path: string, at: number, ...handlers: readonly string[]) =>
  changed(path, { tasks: [taskAt(at, ...handlers)] });
const valueAt = (name: string, at: number): Difference => ({
  kind: 'value',
  name,
  key: name,
  tasks: [taskAt(at)],
  obstacle: undefined,
});

describe('a change that cannot be restored @ci', () => {
  it('keeps the other changes of its task', () => {
    const key = changed('/key');
    assert.deepEqual(
      excludedBy(wholeTasks, [changed('/a'), changed('/b', { tasks: [taskAt(0), ...key.tasks] })], {
        kept: [key],
      }),
      ['/b'],
    );
  });

  it('keeps the changes that notify the same handler', () => {
    const candidates = [changedAt('/certificate', 1, 'log', 'reload'), changedAt('/other', 2, 'log')];
    assert.deepEqual(excludedBy(wholeHandlers, candidates, { kept: [changedAt('/key', 0, 'reload')] }), [
      '/certificate',
    ]);
  });

  it('keeps the files of its directory that the same restart loads', () => {
    const kept = [changed('/app/key'), changedAt('/app/log', 3), created('/other/d', DIRECTORY)];
    const candidates = [
      changedAt('/app/a', 1),
      changedAt('/app/b', 2),
      changedAt('/app/c', 3),
      changed('/other/a'),
    ];
    assert.deepEqual(excludedBy(wholeDirectories, candidates, { kept, history: { entries } }), ['/app/a']);
  });

  const NO_COPY = { obstacle: 'no copy', lacksCopy: true };

  it('keeps all new files if it removed a file that they may replace', () => {
    const candidates = [created('/new', { ...FILE, sha256: 'new' }), changed('/edited', { now: undefined })];
    const excluded = (overrides: Partial<PathDifference>) =>
      excludedBy(replacementsStay, candidates, {
        kept: [{ ...removed('/old'), obstacle: 'failed', ...overrides }],
      });
    for (const lost of [{}, { ...NO_COPY, final: linkTo('/new'), now: linkTo('/new') }])
      assert.deepEqual(excluded(lost), ['/new']);
    for (const safe of [{ obstacle: undefined }, { original: undefined }, { final: FILE }, { now: FILE }])
      assert.deepEqual(excluded(safe), []);
    assert.deepEqual(excludedBy(replacementsStay, candidates, { removedElsewhere: ['/old'] }), ['/new']);
  });

  it('keeps a file that may be the last copy of its old content', () => {
    const candidates = [
      created('/same-checksum', { ...FILE, sha256: 'old' }),
      created('/other-checksum', { ...FILE, sha256: 'new' }),
      created('/same-size'),
      created('/other-size', { ...FILE, stamp: '11 1' }),
      created('/directory', DIRECTORY),
    ];
    const excluded = (overrides: Partial<PathDifference>) =>
      excludedBy(replacementsStay, candidates, { kept: [changed('/old', { ...NO_COPY, ...overrides })] });
    assert.deepEqual(excluded({ original: { ...FILE, sha256: 'old' } }), ['/same-checksum']);
    assert.deepEqual(excluded({}), ['/same-size']);
    assert.deepEqual(excluded({ lacksCopy: false }), []);
  });
});

describe('incomplete rollback records @ci', () => {
  const candidates = [
    { ...created('/new'), tasks: [taskAt(3)] },
    changedAt('/notifies', 3, 'reload'),
    changedAt('/loaded', 2),
    changedAt('/independent', 3),
    valueAt('before the restart', 1),
    valueAt('the restart itself', 2),
  ];
  const excluded = (history: Partial<History>) =>
    excludedBy(recordsAreComplete, candidates, { history: { entries, ...history } });

  it('keep new files and the changes that a service has loaded', () => {
    assert.deepEqual(excluded({ isComplete: true }), []);
    assert.deepEqual(excluded({ isComplete: false }), ['/new', '/notifies', '/loaded', 'before the restart']);
  });

  it('keep the new files that a task without a record may need', () => {
    assert.deepEqual(excluded({ unrecorded: ['a task'] }), ['/new']);
  });
});

describe('a link in a rollback @ci', () => {
  const link = changed('/app/current', { original: linkTo('releases/v1'), now: linkTo('releases/v2') });

  it('stays if its old target cannot be restored', () => {
    const excluded = (kept: Difference) =>
      excludedBy(linksHaveTargets, [link, created('/a')], { kept: [kept] });
    assert.deepEqual(
      [removed('/app/releases/v1'), changed('/app/releases/v1'), removed('/app/releases/v0')].map(excluded),
      [['/app/current'], [], []],
    );
  });

  it('stays if its old target is missing, unless the rollback restores that target', () => {
    const current = { withoutOldTarget: new Set([link.path]) };
    const excluded = (...candidates: readonly Difference[]) =>
      excludedBy(workingLinksStay, candidates, { current });
    for (const other of [
      removed('/app/a'),
      created('/app/releases/v1'),
      changed('/app/releases', { isReplaced: false }),
    ])
      assert.deepEqual(excluded(link, other), [link.path]);
    assert.deepEqual(excluded({ ...link, original: linkTo('/data/current') }), [link.path]);
    assert.deepEqual(excluded(link, removed('/app/releases/v1', DIRECTORY)), []);
    assert.deepEqual(excluded({ ...link, isReplaced: false }, { ...link, path: '/other' }), []);
  });

  it('keeps its new target if the link itself stays', () => {
    const kept = [link, removed('/a'), changed('/b')];
    const files = [created('/app/releases/v2/a'), created('/app/releases/v20')];
    assert.deepEqual(
      excludedBy(linkTargetsStay, [created('/app/releases/v2', DIRECTORY), ...files], { kept }),
      ['/app/releases/v2', '/app/releases/v2/a'],
    );
    assert.deepEqual(excludedBy(linkTargetsStay, [changed('/app/releases/v2'), ...files], { kept }), []);
  });
});

describe('fetched Git objects in a rollback @ci', () => {
  it('stay if a later ref of their repository stays', () => {
    const ref = changed('/a/.git/refs/heads/main');
    const current = { laterRefs: [ref.path] };
    const candidates = [
      created('/a/.git/objects/1'),
      changed('/a/.git/objects/2'),
      created('/b/.git/objects/1'),
      created('/a/file'),
      valueAt('service', 0),
    ];
    for (const kept of [[], [ref]])
      assert.deepEqual(excludedBy(referencedObjectsStay, candidates, { current, kept }), [
        '/a/.git/objects/1',
      ]);
    assert.deepEqual(excludedBy(referencedObjectsStay, [ref, ...candidates], { current }), []);
  });
});
