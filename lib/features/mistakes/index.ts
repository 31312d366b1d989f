import type { Play } from '../../model/play.ts';
import type { Feature } from '../../run/feature.ts';
import type { PlannedPlay } from '../../run/prepare/plan.ts';
import { allowedAnywhere } from '../../run/prepare/playbook-options.ts';
import { isUsersWork } from '../../run/schedule/step-selection.ts';
import { sourceWarnings } from '../../validation/mistakes/odd-texts.ts';
import { unlessAllowed } from '../../validation/rules/strict.ts';
import type { CodedWarn } from '../../validation/rules/warning.ts';
import { changeChecks, orderChecks } from './changes.ts';
import { jinjaInValues } from './odd-texts.ts';
import { checkFollowUps } from './results.ts';
import { taskMistakes } from './task-mistakes.ts';
import { noteUnseenFollowUps, unseenFollowUps } from './unseen-follow-ups.ts';

/** Finds the mistakes of a playbook that would give a wrong result without an error. */
export const mistakes: Feature = {
  async prepare({ requested, playbook, warnings: { add: warn }, isChecked }, next) {
    const inSource = sourceWarnings.get(requested);
    for (const text of inSource ?? []) unlessAllowed(warn, allowedAnywhere(playbook))(text, 'source-text');
    const checked = await next();
    if (isChecked) return checked;
    for (const planned of checked.plays) checkRoleValues(planned, warn);
    if (inSource || playbook.plays.some(hasUserCode))
      (await import('./variables.ts')).checkVariables(requested, checked, warn);
    return checked;
  },
  async inspect(call, warn) {
    const errors = await taskMistakes(call, warn);
    if (errors.size === 0) checkFollowUps(call, warn);
    return errors;
  },
  step(step, next) {
    noteUnseenFollowUps(step.selection.tasks, step.laid.plannedStep);
    if (isUsersWork(step)) step.use(orderChecks(step));
    step.use(changeChecks);
    return next();
  },
  close({ emit }) {
    const text = unseenFollowUps();
    if (text) emit({ type: 'warning', code: 'unseen-follow-up', text });
  },
};

/** The first host stands for all. */
function checkRoleValues({ hosts, roles }: PlannedPlay, warn: CodedWarn): void {
  for (const { use, vars } of roles) {
    const host = hosts.find(({ name }) => vars.has(name));
    for (const text of host ? jinjaInValues(use, host, vars.get(host.name) ?? {}) : [])
      unlessAllowed(warn, use)(text, 'jinja-in-text');
  }
}

/** Operations, such as undo, have parameters instead of variables. */
function hasUserCode({ tasks, roles = [] }: Play): boolean {
  return (
    tasks !== undefined || roles.some(({ kind, selfContained }) => kind !== 'operation' && !selfContained)
  );
}
