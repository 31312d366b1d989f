import { createHash } from 'node:crypto';
import type { Resource, ResourceKinds } from '../../model/resources/resource.ts';
import { isReversible } from '../../model/resources/reversible.ts';
import type { Undo } from '../../model/resources/undo.ts';
import type { Sent } from '../../run/converge/outcome.ts';
import { containsPlainValue } from '../../util/secrets/plain-values.ts';
import { withoutSecrets } from '../../util/secrets/redact.ts';
import type { KeptPath, KeptValue } from '../store/format.ts';
import type { Care } from '../store/snapshot.ts';

/** What a change touches. */
export interface Footprint {
  readonly paths: readonly KeptPath[];
  readonly values: readonly KeptValue[];
  readonly repeat?: Undo['repeat'];
  /** False if it does more than these tell. */
  readonly isComplete: boolean;
}

/** For a change that can't be recorded. */
export const NOTHING: Footprint = { paths: [], values: [], isComplete: false };

/** ts-play's own state must not go back in time, and the kernel's files are no files. */
const NOT_RECORDED = /^\/(?:var\/(?:lib|cache)\/ts-play|proc|sys)(?:\/|$)/;

/** Twelve letters and digits for a text. */
export function keyOf(text: string): string {
  return `k${createHash('sha256').update(text).digest('hex').slice(0, 11)}`;
}

/** Whether a text has a secret that the run knows. */
export function hasSecret(text: string): boolean {
  return withoutSecrets(text) !== text;
}

/** @param secretPaths the files to which tasks write a secret */
export function footprintOf(sent: Sent, secretPaths: ReadonlySet<string>): Footprint {
  try {
    return declared(sent, secretPaths);
  } catch (thrown) {
    // A record must not fail a run, unless the change depends on it.
    if (sent.task.confirmed) throw thrown;
    return NOTHING;
  }
}

function declared({ task, assessment, apply }: Sent, secretPaths: ReadonlySet<string>): Footprint {
  const { files = assessment.leaves?.() ?? [], values = [], repeat } = assessment.undo?.() ?? {};
  const isSecret = apply.script.secrets.length > 0 || hasSecret(textIn(assessment.state));
  const all = files.filter(({ kind, id }) => kind === 'file' && !NOT_RECORDED.test(id));
  const fit = all.filter(({ id }) => /^\/[^\n]+$/.test(id) && !hasSecret(id));
  const paths = new Map<string, KeptPath>();
  const withSecret = apply.hasPlainSecrets
    ? fit.filter(({ state }) => containsPlainValue(textIn(state)))
    : [];
  for (const file of fit) {
    const getsSecret = withSecret.some(({ id }) => id === file.id);
    const kept = pathOf(file, isSecret || getsSecret || file.isSecret === true || secretPaths.has(file.id));
    const known = paths.get(file.id);
    if (known === undefined || rank(kept.care) > rank(known.care)) paths.set(file.id, kept);
  }
  const isKernelFile = !task.hasUndo && files.some(({ id }) => /^\/(?:proc|sys)\//.test(id));
  const isOwn = task.options.as === undefined;
  return {
    paths: [...paths.values()],
    values: (isOwn ? values : []).map((value) => ({
      ...value,
      key: keyOf(`${value.name}\n${value.read}`),
      isSecret: isSecret || value.read.secrets.length + value.restore.secrets.length > 0,
    })),
    repeat: isOwn ? repeat : undefined,
    isComplete:
      isReversible(task) &&
      !isKernelFile &&
      fit.length === all.length &&
      (isOwn || (values.length === 0 && !repeat)),
  };
}

/** The old text, for the task types that read it. */
function textIn(state: unknown): string {
  const text = typeof state === 'object' && state !== null && 'text' in state ? state.text : state;
  return typeof text === 'string' ? text : '';
}

function rank(care: Care): number {
  return 'aAcsCS'.indexOf(care);
}

function pathOf({ id: path, state, isVague }: Resource, isSecret: boolean): KeptPath {
  const wish: ResourceKinds['file'] = typeof state === 'string' ? { content: state } : state;
  const isGone = wish.exists === false || state === 'absent' || wish.type === 'link';
  const isWritten = isGone || isVague || wish.type === 'file' || wish.content !== undefined;
  const isDeep = isGone || isVague || (wish.type !== 'file' && wish.content !== undefined) || wish.recurse;
  if (!isWritten) return { path, care: isDeep ? 'A' : 'a', follows: true };
  const care = isSecret ? (isDeep ? 'S' : 's') : isDeep ? 'C' : 'c';
  return { path, care, follows: !isGone };
}
