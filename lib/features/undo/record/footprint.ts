// Derives from a task's declarations what its change touches.

import { argumentsOf } from '../../../model/arguments-of.ts';
import type { Resource, ResourceKinds } from '../../../model/resources/resource.ts';
import { isReversible } from '../../../model/resources/reversible.ts';
import type { Restorable, Undo } from '../../../model/resources/undo.ts';
import type { Assessment, Change, Task } from '../../../model/task.ts';
import { hasTrait } from '../../../model/type-traits.ts';
import { sha256Of } from '../../../util/sha256.ts';
import type { Scope } from '../store/format.ts';

export interface RecordedPath {
  readonly path: string;
  readonly scope: Scope;
  /** If the path is a link, the change is made to its target. */
  readonly follows: boolean;
}

export interface RecordedValue extends Restorable {
  /** Letters and digits that identify it. */
  readonly key: string;
}

/** What a change touches. */
export interface Footprint extends Pick<Undo, 'repeat' | 'check' | 'unmanaged'> {
  readonly paths: readonly RecordedPath[];
  readonly values: readonly RecordedValue[];
  /** False if the change has further effects. */
  readonly isComplete: boolean;
}

export interface AssessedTask {
  readonly task: Task;
  readonly assessment: Pick<Assessment, 'undo' | 'leaves' | 'want'>;
}

/** For a change that can't be recorded. */
export const UNKNOWN: Footprint = { paths: [], values: [], isComplete: false };

/** ts-play's own state must not be rolled back, and kernel files can't be copied. */
export function isRecordedFile({ kind, id }: Resource): boolean {
  return kind === 'file' && !/^\/(?:var\/(?:lib|cache)\/ts-play|proc|sys)(?:\/|$)/.test(id);
}

/** Twelve letters and digits for a string. */
export function keyOf(text: string): string {
  return `k${sha256Of(text, 11)}`;
}

/** The paths of the tasks with `secret: true`, which get no copy. */
export function secretPathsOf(tasks: readonly Task[]): ReadonlySet<string> {
  const marked = tasks.filter((task) => argumentsOf(task)['secret'] === true);
  return new Set(marked.flatMap(({ resources = [] }) => resources.map(({ id }) => id)));
}

export function footprintOf({ task, assessment }: AssessedTask, secretPaths: ReadonlySet<string>): Footprint {
  const undo = assessment.undo?.() ?? {};
  const { files = assessment.leaves?.() ?? [], values = [], repeat, unmanaged } = undo;
  const all = files.filter(isRecordedFile);
  const recordable = all.filter(({ id }) => /^\/[^\n]+$/.test(id));
  const { secret, backup }: Record<string, unknown> = Object(assessment.want);
  const isSecret = (id: string) => secretPaths.has(id) || secret === true;
  const follows = !hasTrait(task, 'writesFile') || argumentsOf(task)['follow'] !== false;
  const paths = widestScopes(recordable.map((file) => pathOf(file, isSecret(file.id), follows)));
  // A task with the argument `backup` also creates a file next to each file that it replaces.
  const backups = backup ? paths.map((path): RecordedPath => ({ ...path, scope: 'b' })) : [];
  const isKernelFile = !task.hasUndo && files.some(({ id }) => /^\/(?:proc|sys)\//.test(id));
  const isOwn = task.options.as === undefined;
  return {
    paths: [...paths, ...backups],
    values: (isOwn ? values : []).map((value) => ({ ...value, key: keyOf(`${value.name}\n${value.read}`) })),
    repeat: isOwn ? repeat : undefined,
    check: isOwn ? undo.check : undefined,
    unmanaged,
    isComplete:
      isReversible(task) &&
      !undo.isPartial &&
      !isKernelFile &&
      recordable.length === all.length &&
      (isOwn || (values.length === 0 && !repeat)),
  };
}

/** Whether the changes may replace or remove the content of a path. */
export function losesContent(changes: readonly Change[]): boolean {
  const creates = (subject: string, from: string | undefined) =>
    from === 'absent' && ['file', 'directory', 'link'].includes(subject);
  // A tree adds the member's name, as in `mode of NAME`.
  const keepsContent = ({ what, from }: Change) => {
    const [subject = ''] = what.split(' ');
    return ['mode', 'owner', 'group'].includes(subject) || creates(subject, from);
  };
  return !changes.some(({ what, from }) => creates(what, from)) && !changes.every(keepsContent);
}

function widestScopes(paths: readonly RecordedPath[]): readonly RecordedPath[] {
  const width = ({ scope }: RecordedPath) => 'aAcsCS'.indexOf(scope);
  const widest = new Map<string, RecordedPath>();
  for (const each of paths) {
    const known = widest.get(each.path);
    if (known === undefined || width(each) > width(known)) widest.set(each.path, each);
  }
  return [...widest.values()];
}

function pathOf({ id: path, state }: Resource, isSecret: boolean, follows: boolean): RecordedPath {
  const desired: ResourceKinds['file'] = typeof state === 'string' ? { content: state } : state;
  const { exists, type: kind, content, recurse } = desired;
  const isRemoved = exists === false || state === 'absent' || kind === 'link';
  const isWritten = isRemoved || kind === 'file' || content !== undefined;
  const isDeep = isRemoved || (kind !== 'file' && content !== undefined) || recurse;
  if (!isWritten) return { path, scope: isDeep ? 'A' : 'a', follows };
  const scope = isSecret ? (isDeep ? 'S' : 's') : isDeep ? 'C' : 'c';
  return { path, scope, follows: follows && !isRemoved };
}
