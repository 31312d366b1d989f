// Consecutive edits of one file. The controller computes the text after each, and the host writes only the last text.

import { isDeepStrictEqual } from 'node:util';
import type { Applied, ApplyOptions } from '../../../host/session-options.ts';
import { exportsOf } from '../../../model/environment.ts';
import type { DeferrableTask } from '../../../model/flow/deferral.ts';
import { handlersOf, notifies } from '../../../model/handler.ts';
import type { Apply, Predicted, TaskChange } from '../../../model/task.ts';
import { asPlayError } from '../../../util/errors.ts';
import { orUndefined } from '../../../util/or-undefined.ts';
import { lines, type Script, sh } from '../../../util/sh.ts';
import { someOf } from '../../../util/text/some-of.ts';
import { assessAnswer, checkAssessment } from '../assess.ts';
import type { HostStep } from '../step.ts';
import type { Entry } from '../task-list.ts';
import { isSameScript, MAX_SIZE, madeIn, scriptFor } from './joint.ts';
import { canJoinGroup } from './members.ts';

interface Edit extends Pick<TaskChange, 'assessment'> {
  readonly entry: Entry;
  /** Why a rule stops this edit, and with it the whole validated group. */
  readonly refusal?: string | undefined;
}

/** The edits of one file. `apply` belongs to the last that changes it. */
interface Write {
  readonly edits: readonly Edit[];
  readonly first: Edit;
  readonly last: Edit;
  readonly apply: Apply;
}

/** With fewer files, a joint script saves nothing. */
const MIN_JOINT_WRITES = 3;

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
    return writeEdits({ edits, first, last: first, apply: { script } }, step);
  }
  const write = edits.some((each) => each !== first && hasChanges(each)) ? writeOf(edits) : undefined;
  if (write === undefined) return undefined;
  const writes = step.hasJointFailed ? [] : jointWrites(write, step);
  return writes.length < MIN_JOINT_WRITES ? writeEdits(write, step) : writeJointly(write, writes, step);
}

function hasChanges({ assessment }: Edit): boolean {
  return assessment.changes.length > 0;
}

function writeOf(edits: readonly Edit[]): Write | undefined {
  const [first, last] = [edits.find(hasChanges), edits.findLast(hasChanges)];
  const apply = last && applyOf(last);
  return first && last && apply && { edits, first, last, apply };
}

function entriesOf({ edits }: Write): readonly Entry[] {
  return edits.filter(hasChanges).map(({ entry }) => entry);
}

function marksOf({ edits }: Write, step: HostStep): Script | undefined {
  const marks = edits
    .filter(hasChanges)
    .flatMap((each) => step.markers.before(each.entry.task, each.assessment) ?? []);
  return marks.length > 0 ? lines(...marks) : undefined;
}

function optionsFor(
  { entry }: Edit,
  writes: readonly Write[],
  own: Pick<ApplyOptions, 'apply' | 'before' | 'onLine'>,
  step: HostStep,
): ApplyOptions {
  const entries = writes.flatMap(entriesOf);
  const handlers = handlersOf(step.list.tasks);
  const changes = writes.map((write) => {
    // A record has one state of each path before and after its payload, so it is the record of one task with all handlers.
    const notify = handlers.filter(({ name }) => entriesOf(write).some(({ task }) => notifies(task, name)));
    const { task } = write.first.entry;
    return {
      task: { ...task, options: { ...task.options, notify } },
      assessment: write.first.assessment,
      apply: write.apply,
      edits: write.edits
        .filter(hasChanges)
        .map((each) => ({ task: each.entry.task, assessment: each.assessment })),
    };
  });
  const title = `${entry.task.title} (first of ${entries.length} changes)`;
  return step.hooks.payload({ ...own, title, as: entry.task.options.as }, { entry, entries, changes }, step);
}

/** The write, and those of the next files that one script can make with it. */
function jointWrites(own: Write, step: HostStep): readonly Write[] {
  const { options } = own.first.entry.task;
  const writes: Write[] = [];
  const seen = new Set<string | undefined>();
  let [edits, size] = [own.edits, 0];
  while (edits[0] && size < MAX_SIZE) {
    const { task } = edits[0].entry;
    const names = [task.resources?.[0]?.id, task.probe.script.reveal()];
    if (
      names.some((name) => seen.has(name)) ||
      task.confirmed ||
      task.options.as !== options.as ||
      edits.some((each) => each.refusal)
    )
      break;
    for (const name of names) seen.add(name);
    if (edits.some(hasChanges)) {
      const write = edits === own.edits ? own : writeOf(edits);
      if (!write || !isSameScript(write.apply.joint, own.apply.joint)) break;
      // The script can't mark handlers as another user.
      if (options.as !== undefined && marksOf(write, step)) break;
      writes.push(write);
      size += write.apply.script.reveal().length;
    }
    const [, entry] = step.list.adjacent((edits.at(-1) ?? edits[0]).entry.index);
    const answer = entry && editKey(entry) && step.answers.known(entry);
    const assessment = answer && orUndefined(() => assessAnswer(answer, entry, step));
    edits = assessment ? planEdits({ entry, assessment }, step) : [];
  }
  return writes;
}

/** The script stops at a file that it can't write, and leaves that one to its own script, which tells why. */
async function writeJointly(own: Write, writes: readonly Write[], step: HostStep): Promise<Applied['reply']> {
  const script = scriptFor(
    writes.map((write) => ({ joint: write.apply.joint, before: marksOf(write, step) })),
  );
  const options = optionsFor(own.first, writes, { apply: { script, hasPlainSecrets: true } }, step);
  const end = (writes.at(-1) ?? own).last.entry.index;
  const also = step.list.entries.slice(own.last.entry.index, end).filter((each) => step.list.willRun(each));
  const { reply } = await step.answers.send(own.first.entry, options, end, also);
  if (typeof reply !== 'object') return reply;
  const count = Math.max(...reply.stdout.split('\n').map(madeIn)) + 1;
  step.hasJointFailed = count < writes.length;
  if (count === 0) return writeEdits(own, step);
  for (const write of writes.slice(0, count)) noteWritten(write, own.first);
  return { code: 0, stdout: '', stderr: '' };
}

async function writeEdits(write: Write, step: HostStep): Promise<Applied['reply']> {
  const { edits, first, last, apply } = write;
  const { entry } = first;
  const tasks = entriesOf(write).map(({ task }) => task);
  const before = marksOf(write, step);
  const options = optionsFor(
    first,
    [write],
    { apply, before, onLine: (...line) => entry.progress.line(...line) },
    step,
  );
  const { reply } = await step.answers.send(entry, options, last.entry.index);
  if (typeof reply !== 'object') return reply;
  if (reply.code !== 0) {
    const titles = tasks.map(({ title }) => `"${title}"`);
    const stderr = `${reply.stderr.trimEnd()}\nthese edits fail together: ${someOf(titles, 10)}`;
    for (const each of edits) each.entry.failedWrite = { ...reply, stderr };
    const script = lines(...tasks.map((each) => step.markers.withdraw(each)));
    if (before) await step.answers.send(entry, { title: entry.task.title, apply: { script } }, entry.index);
    return { ...reply, stderr };
  }
  noteWritten(write, first);
  return reply;
}

/** Lets the edits take their turns without a round trip. @param current the edit whose turn it is */
function noteWritten({ edits, last, apply }: Write, current: Edit): void {
  const converged = { state: undefined, changes: [], apply: () => apply };
  for (const each of edits.slice(0, edits.indexOf(last) + 1)) {
    const before = each === current ? [] : [{ ...each.assessment, apply: () => apply }];
    each.entry.assessments = each === last ? before : [...before, converged];
  }
}

/** The edits that can share a write with the first one. Each is compared with the text that the earlier ones leave. */
function planEdits(first: Edit, step: HostStep): readonly Edit[] {
  const key = editKey(first.entry);
  const edits: Edit[] = [];
  // A task that is given a state does not read the reply.
  const reply = { code: 0, stdout: '', stderr: '' };
  let left: Predicted | undefined = { state: first.assessment.state };
  try {
    for (const entry of key ? step.list.adjacent(first.entry.index) : []) {
      const { task } = entry;
      if (!isDeepStrictEqual(editKey(entry), key)) break;
      const assessment: Edit['assessment'] =
        entry === first.entry ? first.assessment : task.assess(reply, [], left);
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
