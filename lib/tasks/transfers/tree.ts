import { posix } from 'node:path';
import { defineTask } from '../../model/define-task.ts';
import type { TaskType } from '../../model/task.ts';
import { perRun } from '../../util/run-scope.ts';
import { sh } from '../../util/sh.ts';
import { accountsOf, validateAttributes } from '../files/support/attributes.ts';
import { validateBackup } from '../files/support/backup.ts';
import { isPrivate } from '../files/support/entry.ts';
import { exposure } from '../files/support/secret-mode.ts';
import { SHAPES } from '../support/argument-shapes.ts';
import { existingPathError } from '../support/existing-path.ts';
import { hostPath } from '../support/paths.ts';
import { FIND } from '../support/programs.ts';
import { changesOf, compare } from './tree/compare.ts';
import { excluder } from './tree/exclude.ts';
import { expectedTree, isSmallTree } from './tree/expected.ts';
import { treeAfter, treeLeaves, treeResources, treeTouches } from './tree/resources.ts';
import { treeApply } from './tree/script.ts';
import { readTree, type SourceEntry } from './tree/source.ts';
import { type TreeState, treeFact } from './tree/state.ts';
import type { TreeWant } from './tree/want.ts';

export type { TreeWant } from './tree/want.ts';

const treeType: TaskType<TreeWant, TreeState> = {
  name: 'tree',
  argumentShape: SHAPES.TreeWant,
  title: ({ path }) => `tree ${path}`,
  localPaths: (want, absolute) => ({ ...want, source: want.source && absolute(want.source) }),
  validate,
  resources: (want) => treeResources(want, sourceOf(want)),
  leaves: (state, want) => treeLeaves(state, want, sourceOf(want)),
  predict: (state, want, pending) => treeAfter(state, want, sourceOf(want), pending),
  accounts: accountsOf,
  programs: () => [FIND],
  undo: (want, state) => ({ files: treeTouches(compare(state, want, sourceOf(want)), want) }),
  fact: (want) => treeFact(want, sourceOf(want)),
  diff(state, want) {
    refuseExposure(state, want);
    return changesOf(compare(state, want, sourceOf(want)), want);
  },
  apply: (want, _changes, state) => treeApply(compare(state, want, sourceOf(want)), want, state.hasTar),
  expects: (want) =>
    isSmallTree(sourceOf(want)) ? (state) => expectedTree(state, want, sourceOf(want)) : undefined,
  assumes(_, { found, hasTar }) {
    const tar = hasTar ? '\ntar' : '';
    return found.size === 0 ? sh`${`absent${tar}`}|${`orphan${tar}`}` : undefined;
  },
};

/**
 * Synchronizes a directory from the controller. Only files that differ are sent.
 * @example
 * tree({ source: '.', path: '/var/www/shop', delete: true, exclude: ['*.ts', 'node_modules', '/uploads'] })
 */
export const tree = defineTask(treeType);

const sources = perRun(() => new WeakMap<TreeWant, readonly SourceEntry[]>());

/** The entries as they were first read: a run sends exactly what it compared. */
function sourceOf(want: TreeWant): readonly SourceEntry[] {
  return sources().getOrInsertComputed(want, () =>
    readTree(want.source, excluder(want.exclude), want.decrypt),
  );
}

function refuseExposure({ found }: TreeState, want: TreeWant): void {
  for (const { name, secrecy } of want.mode === undefined ? sourceOf(want) : []) {
    const now = secrecy && found.get(name);
    if (secrecy && now?.type === 'file' && !isPrivate(now.entry))
      throw existingPathError(
        posix.join(want.path, name),
        `${exposure(posix.join(want.path, name), secrecy)}; to restrict only this file, add a permissions task before the tree`,
      );
  }
}

function validate(want: TreeWant): void {
  const path = hostPath(want.path);
  if (!want.source) throw new Error(`tree ${path} needs a source`);
  validateAttributes({ owner: want.owner, group: want.group });
  if (want.delete && path === '/') throw new Error('refusing to delete in /');
  for (const name of ['follow', 'backup'] as const)
    if (want.delete && want[name]) throw new Error(`tree ${path} takes either delete or ${name}`);
  validateBackup(
    want,
    sourceOf(want).map(({ name }) => posix.join(path, name)),
  );
}
