// Derives from a task's declarations what its change touches.
import { createHash } from 'node:crypto';
import type { Resource, ResourceKinds } from '../../model/resources/resource.ts';
import { isReversible } from '../../model/resources/reversible.ts';
import type { Restorable, Undo } from '../../model/resources/undo.ts';
import { containsPlainValue } from '../../util/secrets/plain-values.ts';
import { withoutSecrets } from '../../util/secrets/redact.ts';
import type { Script } from '../../util/sh.ts';
import type { TaskChange } from '../engine.ts';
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
  readonly isSecret: boolean;
}

/** What a change touches. */
export interface Footprint extends Pick<Undo, 'repeat' | 'unmanaged' | 'copyOf'> {
  readonly paths: readonly RecordedPath[];
  readonly values: readonly RecordedValue[];
  /** False if the change has further effects. */
  readonly isComplete: boolean;
}

/** For a change that can't be recorded. */
export const UNKNOWN: Footprint = { paths: [], values: [], isComplete: false };

/** ts-play's own state must not be rolled back, and kernel files can't be copied. */
const NOT_RECORDED = /^\/(?:var\/(?:lib|cache)\/ts-play|proc|sys)(?:\/|$)/;

/** Twelve letters and digits for a string. */
export function keyOf(text: string): string {
  return `k${createHash('sha256').update(text).digest('hex').slice(0, 11)}`;
}

/** Whether a string or a script contains a secret that the run knows. */
export function hasSecret(text: string | Script): boolean {
  if (typeof text !== 'string') return text.secrets.length > 0 || hasSecret(String(text));
  return withoutSecrets(text) !== text;
}

/** @param secretPaths the files to which tasks of the step write a secret */
export function footprintOf(change: TaskChange, secretPaths: ReadonlySet<string>): Footprint {
  try {
    return declared(change, secretPaths);
  } catch (thrown) {
    // A record must not fail a run, unless the change depends on it.
    if (change.task.confirmed) throw thrown;
    return UNKNOWN;
  }
}

function declared({ task, assessment, apply }: TaskChange, secretPaths: ReadonlySet<string>): Footprint {
  const undo = assessment.undo?.() ?? {};
  const { files = assessment.leaves?.() ?? [], values = [], repeat, unmanaged, copyOf } = undo;
  const usesSecret = apply.script.secrets.length > 0 || hasSecret(textIn(assessment.state));
  const all = files.filter(({ kind, id }) => kind === 'file' && !NOT_RECORDED.test(id));
  const recordable = all.filter(({ id }) => /^\/[^\n]+$/.test(id));
  const getsSecret = ({ id, isSecret, state }: Resource) =>
    isSecret ||
    secretPaths.has(id) ||
    (usesSecret && !(undo.files && isSecret === false)) ||
    (apply.hasPlainSecrets && containsPlainValue(textIn(state)));
  const secretIds = new Set(recordable.filter(getsSecret).map(({ id }) => id));
  const paths = widestScopes(recordable.map((file) => pathOf(file, secretIds.has(file.id))));
  const isKernelFile = !task.hasUndo && files.some(({ id }) => /^\/(?:proc|sys)\//.test(id));
  const isOwn = task.options.as === undefined;
  return {
    paths: [...paths, ...backupsOf(paths, assessment.want)],
    values: (isOwn ? values : []).map((value) => ({
      ...value,
      key: keyOf(`${value.name}\n${value.read}`),
      isSecret:
        usesSecret ||
        apply.hasPlainSecrets === true ||
        value.read.secrets.length + value.restore.secrets.length > 0,
    })),
    repeat: isOwn ? repeat : undefined,
    unmanaged,
    copyOf,
    isComplete:
      isReversible(task) &&
      !isKernelFile &&
      recordable.length === all.length &&
      (isOwn || (values.length === 0 && !repeat)),
  };
}

/** The file's text, for the task types that read it. */
function textIn(state: unknown): string {
  const text = typeof state === 'object' && state !== null && 'text' in state ? state.text : state;
  return typeof text === 'string' ? text : '';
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

/** A task with the argument `backup` also creates a file next to each file that it replaces. */
function backupsOf(paths: readonly RecordedPath[], want: unknown): readonly RecordedPath[] {
  return Reflect.get(Object(want), 'backup') ? paths.map((path) => ({ ...path, scope: 'b' })) : [];
}

function pathOf({ id: path, state, isVague }: Resource, isSecret: boolean): RecordedPath {
  const desired: ResourceKinds['file'] = typeof state === 'string' ? { content: state } : state;
  const { exists, type, content, recurse } = desired;
  const isRemoved = exists === false || state === 'absent' || type === 'link';
  const isWritten = isRemoved || isVague || type === 'file' || content !== undefined;
  const isDeep = isRemoved || isVague || (type !== 'file' && content !== undefined) || recurse;
  if (!isWritten) return { path, scope: isDeep ? 'A' : 'a', follows: true };
  const scope = isSecret ? (isDeep ? 'S' : 's') : isDeep ? 'C' : 'c';
  return { path, scope, follows: !isRemoved };
}
