// A mistyped tag in `--skip-tags` would run the task that the operator wants to skip. The tags of a step that needs a run
// are unknown before it. Such a step gets a further call only if there is evidence of a typo.

import { Mistakes } from '../../../util/mistakes.ts';
import type { CodedWarn } from '../../../validation/rules/warning.ts';
import type { PlannedRun } from '../plan.ts';
import { type Purpose, previewOf } from './preview.ts';
import { lateChecks } from './step-call.ts';
import type { CheckedStep } from './step-check.ts';
import type { TagBook } from './tag-book.ts';
import { checkTags, hasAllTags } from './unknown-tags.ts';

/** Continues `checkTags` for the skipped tags that it could neither find nor reject. @throws PlayError `input` */
export async function watchSkippedTags(
  run: PlannedRun,
  steps: readonly CheckedStep[],
  tags: TagBook,
  purpose: Purpose,
  warn: CodedWarn,
): Promise<void> {
  const unknown = tags.unknownTags.filter(({ option }) => option === '--skip-tags');
  if (unknown.length === 0 || hasAllTags(steps)) return;
  if (purpose === 'check' && tags.skipTagWarnings.length === 0)
    for (const { what } of unknown)
      warn(`--skip-tags: ${what}, but some steps are not fully checked; see --list-tags`, 'unknown-tag');
  if (purpose !== 'run') return;
  const rejectUnknown = async () => {
    const [all, mistakes] = [[...steps], new Mistakes()];
    for (const [at, { plannedStep, needsRun, isUndo }] of steps.entries())
      if (needsRun)
        all[at] = { ...(await previewOf(plannedStep, plannedStep.planned.hosts, 'check')), isUndo };
    checkTags(run, all, tags, { mistakes, warn });
    mistakes.refuse();
  };
  // The workers of an executor do not know the tags of other steps.
  let checked = run.options.designOnly || tags.skipTagWarnings.length > 0 ? rejectUnknown() : undefined;
  await checked;
  lateChecks().tags = async (tasks, plannedStep, warnInStep) => {
    const own = tasks.filter(plannedStep.selected).flatMap(({ options }) => options.tags ?? []);
    tags.add(tasks.flatMap(({ options }) => options.tags ?? []));
    if (tags.typosOf(own).length === 0) return;
    checked ??= rejectUnknown();
    await checked;
    for (const text of tags.typosOf(own)) warnInStep(text, 'misspelled-tag');
  };
}
