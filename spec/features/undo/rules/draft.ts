// Builds the input of a rollback rule without a host.
import type { Current } from '../../../../lib/features/undo/restore/current.ts';
import type { Difference, PathDifference } from '../../../../lib/features/undo/restore/differences.ts';
import type { History, TaskRecord } from '../../../../lib/features/undo/restore/history.ts';
import { pathsIn, type Rule } from '../../../../lib/features/undo/restore/rules/rule.ts';
import type { Node } from '../../../../lib/features/undo/store/parse-snapshot.ts';

export const FILE: Node = {
  mode: '81a4',
  uid: '1000',
  gid: '1000',
  stamp: '10 1',
  hasContent: true,
  links: 1,
  inode: '1',
};
export const DIRECTORY: Node = { ...FILE, mode: '41ed' };
export const linkTo = (target: string): Node => ({ ...FILE, mode: 'a1ff', target });

/** @param at the position of the task in the run */
export function taskAt(at: number, ...handlers: readonly string[]): TaskRecord {
  const task: Partial<TaskRecord> = {
    at,
    list: [],
    handlers: handlers.map((name) => ({ name, script: ':' })),
  };
  return task as TaskRecord;
}

/** By default, a file whose content the run has replaced. */
export function changed(path: string, overrides: Partial<PathDifference> = {}): PathDifference {
  const states = { original: FILE, final: FILE, now: FILE };
  const flags = { isReplaced: true, isRewritten: true, lacksCopy: false, hasGap: false };
  return {
    kind: 'path',
    name: path,
    path,
    at: 0,
    tasks: [taskAt(0)],
    edits: [],
    copy: undefined,
    obstacle: undefined,
    ...states,
    ...flags,
    ...overrides,
  };
}

export const created = (path: string, now = FILE) => changed(path, { original: undefined, final: now, now });
export const removed = (path: string, original = FILE) =>
  changed(path, { original, final: undefined, now: undefined });

export interface Situation {
  readonly kept?: readonly Difference[];
  readonly current?: Partial<Current>;
  readonly history?: Partial<History>;
  readonly removedElsewhere?: readonly string[];
}

/** The names of the candidates that the rule excludes from the rollback. */
export function excludedBy(
  rule: Rule,
  candidates: readonly Difference[],
  { kept = [], current, history, removedElsewhere = [] }: Situation = {},
): readonly string[] {
  const paths = pathsIn([...candidates, ...kept]);
  const check = rule({
    kept,
    removedElsewhere,
    restored: new Map(pathsIn(candidates).map((each) => [each.path, each])),
    current: current as Current,
    history: {
      store: '/store',
      entries: [],
      checks: [],
      paths,
      isComplete: true,
      unrecorded: [],
      ...history,
    } as History,
  });
  return candidates.filter(check).map(({ name }) => name);
}
