// What all kinds with a probe and a script have in common.

import { isDeepStrictEqual } from 'node:util';
import type { Shell } from '../../host/session.ts';
import { isReverted } from '../../model/flow/reverted.ts';
import { isRepeatable } from '../../model/resources/reversible.ts';
import { excerptOf, explainFailure } from '../../model/script-failure.ts';
import { HIDDEN_OUTPUT, maskOutput } from '../../model/secret-output.ts';
import type { Apply, Assessment, Change, Task } from '../../model/task.ts';
import { hasTrait } from '../../model/type-traits.ts';
import type { PlayError } from '../../util/errors.ts';
import type { Script } from '../../util/sh.ts';
import type { Reply } from '../../util/shell/reply.ts';
import { foresee } from '../predict/foresee.ts';
import { whyRefused } from './approval.ts';
import { assess, checkAssessment, reassess } from './assess.ts';
import { checkUntil, cutShort, exitFailure, failed, interruptedApply, withLaterTasks } from './failures.ts';
import { sendChange } from './groups/changes.ts';
import { describeChange, OK, type Outcome, skipped } from './outcome.ts';
import { notifyHandlers } from './pending-handlers.ts';
import type { HostStep } from './step.ts';
import type { Entry } from './task-list.ts';
import { endChange, startTemporaryState } from './temporary-states.ts';

/** What a kind does after its script has succeeded. */
type Finish = (entry: Entry, step: HostStep) => Promise<unknown>;

export async function predictChange(entry: Entry, step: HostStep): Promise<Outcome> {
  const { task } = entry;
  const { prediction } = step;
  const found = await assess(entry, step);
  if (found.changes.length === 0) return prediction.unchanged(task, found);
  await foresee(task, found, prediction.pending(task), step.shell(task.options.on));
  const assessment = await withConsequences(task, found, step.shell(task.options.on), true);
  entry.progress.predicted?.(assessment);
  step.hooks.prelude(task, assessment);
  const { hasChanged, known } = task.judge ?? {};
  if (hasChanged === false) return skipped('it changes nothing, and check mode does not run it');
  const reason = 'it would run, and its result says whether that is a change';
  if (hasChanged) return { ...prediction.unknown(task, reason), ...known?.(assessment.changes) };
  if (prediction.isCovered(task)) return OK;
  return prediction.changed(task, assessment, step.basis?.(assessment, task));
}

/** Runs the task's script if its probe finds a difference. */
export async function applyChange(entry: Entry, step: HostStep, finish?: Finish): Promise<Outcome> {
  try {
    const found = await assess(entry, step);
    return found.changes.length === 0 ? OK : await changeInTurn(entry, step, finish, found);
  } catch (thrown) {
    const { group, index, task } = entry;
    group?.release();
    const hasEnded = await group?.ended.catch(() => false);
    const later = group?.members.filter((each) => each.index > index) ?? [];
    // The host stops a task group at a failure, unless its own verification was too weak.
    if (hasEnded && later.some((each) => group?.hasReached(each)))
      step.warn(
        `later tasks have run: the function expects of the type ${task.type} accepts a wrong state`,
        'wrong-expectation',
      );
    // The next run finds out what has become of the others.
    throw withLaterTasks(
      thrown,
      later.flatMap((each) => (each.task.always ? each.task : [])),
    );
  }
}

function changeInTurn(
  entry: Entry,
  step: HostStep,
  finish: Finish | undefined,
  found: Assessment,
): Promise<Outcome> {
  const { on } = entry.task.options;
  const { drops } = step.answers;
  return step.hooks.turn(entry, step, () => {
    if (step.answers.drops > drops) return change(entry, step, finish);
    const run = () => change(entry, step, finish, found);
    // A current probe also needs the queue, because another host could send the same change before this one does.
    return on !== undefined && dependsOnProbe(entry, step)
      ? step.shared.onDelegate(step.shell(on), run)
      : run();
  });
}

/** Probes the task again. @throws PlayError `failed` if the host still differs */
export async function verify(entry: Entry, step: HostStep): Promise<void> {
  const assessment = await reassess(entry, step);
  step.hooks.check(entry, assessment, step);
  if (assessment.changes.length > 0) throw stillDiffers(entry, assessment.changes.map(describeChange));
}

/** The error of a change that could not be verified. @param open what is still wrong */
export function stillDiffers(entry: Entry, open: readonly string[], next?: string): PlayError {
  const why = [...open, ...printedBy(entry)].join('\n');
  return failed('the change ran without error, but the host still differs', { why, next });
}

/** The output of a user's script, which may report an error and still end with 0. */
function printedBy({ task, reply }: Entry): readonly string[] {
  const streams = reply && hasTrait(task, 'runsScript') ? [reply.stdout, reply.stderr].filter(Boolean) : [];
  if (streams.length === 0) return [];
  if (task.hasSecretOutput) return [HIDDEN_OUTPUT];
  return ['the command printed:', ...streams.map((text) => excerptOf(text, 15))];
}

function dependsOnProbe(entry: Entry, step: HostStep): boolean {
  // A plain script has no state. Where progress is stored before each change, taking turns would cost one write for each host.
  if (step.hasCheckpoints && isRepeatable(entry.task)) return false;
  return !entry.group?.hasReached(entry) && !entry.assessments?.length;
}

/** @param approved the changes that were approved before the probe became outdated */
async function change(
  entry: Entry,
  step: HostStep,
  finish?: Finish,
  found?: Assessment,
  approved?: readonly Change[],
): Promise<Outcome> {
  const { task } = entry;
  const isStale = () => dependsOnProbe(entry, step) && step.answers.isStale(entry);
  if (found === undefined || isStale()) {
    const current = await reassess(entry, step);
    checkAssessment(entry, current, step);
    return change(entry, step, finish, current, approved);
  }
  // The host has begun a later change of a group only if it has no consequences.
  const assessment = entry.group?.hasReached(entry)
    ? found
    : await withConsequences(task, found, step.shell(task.options.on), false);
  const { changes } = assessment;
  if (changes.length === 0) return OK;
  const { failure, hasChanged = () => true } = task.judge ?? {};
  const proposed = hasChanged === false ? { ...assessment, changes: [] } : assessment;
  const refusal = !isDeepStrictEqual(changes, approved) && (await whyRefused(entry, proposed, step));
  if (refusal) return refusal;
  // Another host's task may have begun a change meanwhile. From here on, nothing waits until this one has begun.
  if (isStale()) return change(entry, step, finish, undefined, changes);
  const { reply, apply: sent } = await runScript(entry, assessment, step);
  if (reply === 'outdated') return change(entry, step, finish);
  entry.reply = reply;
  if (task.hasSecretOutput) maskOutput(reply);
  const shown = task.hasSecretOutput ? { code: reply.code, stdout: '', stderr: HIDDEN_OUTPUT } : reply;
  const what = failure ? failure(reply) : exitFailure(shown);
  const send = (script: Script | undefined) =>
    script && step.answers.send(entry, { title: task.title, apply: { script } }, entry.index + 1);
  if (what !== undefined && isReverted(reply)) {
    if (task.always) step.onReverted?.();
    if (assessment.notifies !== false) await send(assessment.discard?.() ?? step.markers.withdraw(task));
  }
  if (what !== undefined) throw failed(what, explainFailure(shown));
  const report = sent.report?.(reply.stdout);
  for (const text of report?.warnings ?? []) step.warn(text, 'task');
  await finish?.(entry, step);
  checkUntil(task, reply);
  const made = changes.filter((each) => !report || each.what !== report.replaces);
  if (hasChanged !== false && hasChanged(reply))
    return { status: 'changed', changes: [...made, ...(report?.changes ?? [])] };
  await send(step.markers.withdraw(task));
  return OK;
}

async function runScript(
  entry: Entry,
  assessment: Assessment,
  step: HostStep,
): Promise<{ readonly reply: Reply | 'outdated'; readonly apply: Apply }> {
  const { task, progress } = entry;
  progress.applying(entry.record?.());
  if (assessment.notifies !== false) notifyHandlers(task, step.list);
  const apply = assessment.apply();
  step.hooks.change(entry, apply, step);
  startTemporaryState(task);
  const reply = await sendChange(entry, { task, assessment, apply }, step).catch((thrown: unknown) => {
    throw interruptedApply(thrown, task);
  });
  if (reply === 'timeout' || reply === 'died') throw cutShort(reply, task, 'change');
  endChange(step.host, task);
  return { reply, apply };
}

/**
 * Adds the further changes that those of a task would cause, if its type can ask the host for them.
 * @throws Error in check mode, if the answer says that the change would fail; a run finds that out by itself
 */
async function withConsequences(
  task: Task,
  assessment: Assessment,
  shell: Shell,
  isCheck: boolean,
): Promise<Assessment> {
  const fact = assessment.changes.length > 0 ? assessment.consequences?.() : undefined;
  if (fact === undefined || (fact.none === 'always' && !isCheck)) return assessment;
  const { as = fact.as, timeLimit = 600 } = task.options;
  const [answer] = await shell.ask([{ script: fact.script, as }], { seconds: timeLimit });
  if (typeof answer !== 'object') throw new Error(`the ${fact.name} did not finish`);
  try {
    return fact.parse(answer);
  } catch (thrown) {
    if (isCheck) throw thrown;
    return assessment;
  }
}
