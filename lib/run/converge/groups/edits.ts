// Consecutive edits of one file. The controller computes the text after each, and the host writes only the last text.

import { isDeepStrictEqual } from 'node:util';
import type { Applied, ApplyOptions } from '../../../host/session-options.ts';
import { exportsOf } from '../../../model/environment.ts';
import type { DeferrableTask } from '../../../model/flow/deferral.ts';
import { handlersOf, notifies } from '../../../model/handler.ts';
import type { Apply, Predicted, TaskChange } from '../../../model/task.ts';
import { asPlayError } from '../../../util/errors.ts';
import { orUndefined } from '../../../util/or-undefined.ts';
import { lines, sh } from '../../../util/sh.ts';
import { someOf } from '../../../util/text/some-of.ts';
import { checkAssessment } from '../assess.ts';
import type { HostStep } from '../step.ts';
import type { Entry } from '../task-list.ts';
import { canJoinGroup } from './members.ts';

interface Edit extends Pick<TaskChange, 'assessment'> {
  readonly entry: Entry;
  /** Why a rule stops this edit, and with it the whole validated group. */
  readonly refusal?: string | undefined;
}

/**
 * Makes the change of a task together with the next edits of its file. The later tasks then take their turns without a round trip,
 * and the last one verifies the file. If the write fails, the file is unchanged, and all these edits fail.
 * @returns undefined if no other edit can join
 */
export function sendEdits(first: Edit, step: HostStep): Promise<Applied['reply']> | undefined {
  if (first.entry.failedWrite) return Promise.resolve(first.entry.failedWrite);
  const edits = planEdits(first, step);
  const refusal = edits.find((edit) => edit.refusal)?.refusal;
  if (refusal) {
    // The group fails like a rejected write, because the journal already refers to its record on the host.
    const script = sh`printf '%s\n' ${refusal} >&2; exit 1`;
    return writeEdits(edits, { first, last: first, apply: { script } }, step);
  }
  const last = edits.findLast(({ assessment }) => assessment.changes.length > 0);
  const apply = last && last !== first ? applyOf(last) : undefined;
  return last && apply ? writeEdits(edits, { first, last, apply }, step) : undefined;
}

async function writeEdits(
  edits: readonly Edit[],
  { first, last, apply }: { readonly first: Edit; readonly last: Edit; readonly apply: Apply },
  step: HostStep,
): Promise<Applied['reply']> {
  const { entry } = first;
  const changing = edits.filter(({ assessment }) => assessment.changes.length > 0);
  const entries = changing.map((each) => each.entry);
  const tasks = entries.map(({ task }) => task);
  const marks = changing.flatMap((each) => step.markers.before(each.entry.task, each.assessment) ?? []);
  const plain: ApplyOptions = {
    title: `${entry.task.title} (first of ${tasks.length} changes)`,
    apply,
    as: entry.task.options.as,
    before: marks.length > 0 ? lines(...marks) : undefined,
    onLine: (...line) => entry.progress.line(...line),
  };
  // A record has one state of each path before and after its payload, so it is the record of one task with all handlers.
  const notify = handlersOf(step.list.tasks).filter(({ name }) => tasks.some((task) => notifies(task, name)));
  const task = { ...entry.task, options: { ...entry.task.options, notify } };
  const own = changing.map((each) => ({ task: each.entry.task, assessment: each.assessment }));
  const changes = [{ task, assessment: first.assessment, apply, edits: own }];
  const options = step.hooks.payload(plain, { entry, entries, changes }, step);
  const { reply } = await step.answers.send(entry, options, last.entry.index);
  if (typeof reply !== 'object') return reply;
  if (reply.code !== 0) {
    const titles = tasks.map(({ title }) => `"${title}"`);
    const stderr = `${reply.stderr.trimEnd()}\nthese edits fail together: ${someOf(titles, 10)}`;
    for (const each of edits) each.entry.failedWrite = { ...reply, stderr };
    const script = lines(...tasks.map((each) => step.markers.withdraw(each)));
    if (marks.length > 0)
      await step.answers.send(entry, { title: task.title, apply: { script } }, entry.index);
    return { ...reply, stderr };
  }
  const converged = { state: undefined, changes: [], apply: () => apply };
  for (const each of edits.slice(0, edits.indexOf(last) + 1)) {
    const before = each === first ? [] : [{ ...each.assessment, apply: () => apply }];
    each.entry.assessments = each === last ? before : [...before, converged];
  }
  return reply;
}

/** The edits that can share a write with the first one. Each is compared with the text that the earlier ones leave. */
function planEdits(first: Edit, step: HostStep): readonly Edit[] {
  const key = editKey(first.entry);
  const edits: Edit[] = [];
  // A task that is given a state does not read the reply.
  const reply = { code: 0, stdout: '', stderr: '' };
  let left: Predicted | undefined;
  try {
    for (const entry of key ? step.list.adjacent(first.entry.index) : []) {
      const { task } = entry;
      if (!isDeepStrictEqual(editKey(entry), key)) break;
      const assessment = left ? task.assess(reply, [], left) : first.assessment;
      const refusal = refusalOf(entry, assessment, step);
      if (assessment.changes.length > 0) {
        left = assessment.deferred?.();
        if (!left || !step.hooks.mayJoin(task, assessment.changes)) break;
        // The file never has this text, so no probe can verify the edit.
        if (task.assess(reply, [], left).changes.length > 0) break;
      }
      edits.push(entry === first.entry ? first : { entry, assessment, refusal });
    }
  } catch {
    // The task reports the error in its turn.
  }
  return edits;
}

/** @throws PlayError `failed` if a rule stops an edit without `validate`, on which the earlier edits do not depend */
function refusalOf(entry: Entry, assessment: Edit['assessment'], step: HostStep): string | undefined {
  const task: DeferrableTask = entry.task;
  try {
    checkAssessment(entry, assessment, step);
    return undefined;
  } catch (thrown) {
    if (!task.isValidated?.()) throw thrown;
    const { what, why, next } = asPlayError(thrown, 'failed');
    return [what, why, next].filter(Boolean).join('; ');
  }
}

/** Equal for the tasks that can share a write. */
export function editKey(entry: Entry): readonly unknown[] | undefined {
  const { deferralKey, prelude, probe, options, confirmed } = entry.task;
  const key = prelude || !canJoinGroup(entry) ? undefined : deferralKey?.();
  if (key === undefined) return undefined;
  return [
    key,
    !options.ignoreFailure,
    options.as,
    lines(probe.script, ...exportsOf(options.env ?? {})).reveal(),
    confirmed?.of,
  ];
}

/** The script has the texts of all edits, and so the secrets of any of them. Undefined if the text is too large. */
function applyOf({ assessment }: Edit): Apply | undefined {
  return orUndefined(() => ({ ...assessment.apply(), hasPlainSecrets: true }));
}
