// The one pass over all steps without hosts. A run, the syntax check and the lists begin with it.
import { externalPlayOf } from '../../../model/external.ts';
import type { Play } from '../../../model/play.ts';
import { perRun } from '../../../util/run-scope.ts';
import { taskVars } from '../../../variables/play-vars.ts';
import type { PlannedPlay } from '../plan.ts';
import { Conflicts } from './conflicts.ts';
import { EarlierTasks } from './earlier-tasks.ts';
import { plannedStepsOf, type Staging } from './planned-step.ts';
import { type CheckedStep, type Pass, StepCheck } from './step-check.ts';
import { TagBook } from './tag-book.ts';

/** For each play, the hosts whose facts it is known to use. */
export const expectedFacts = perRun(() => new Map<Play, ReadonlySet<string>>());

/**
 * Calls the steps, and adds the mistakes in their templates, secrets and arguments, and their conflicts, to `mistakes`. The errors
 * therefore come before an earlier play has changed anything. `staging` collects the tags and the secret files.
 */
export async function checkSteps(
  plays: readonly PlannedPlay[],
  staging: Staging,
  given: Pick<Pass, 'mistakes' | 'warn' | 'purpose' | 'inspect'>,
): Promise<readonly CheckedStep[]> {
  const { mistakes, warn } = given;
  const earlier = new EarlierTasks(warn);
  const steps: CheckedStep[] = [];
  for (const planned of plays) {
    const { play } = planned;
    if (externalPlayOf(play)) earlier.addUnknown();
    const hosts = planned.hosts.filter(
      (host) => play.vars === undefined || mistakes.attempt(() => taskVars(play, host, planned.views)),
    );
    const expected = new Set(
      planned.roles.flatMap(({ usesFacts, vars }) => (usesFacts ? [...vars.keys()] : [])),
    );
    expectedFacts().set(play, expected);
    const pass = { ...given, earlier, hosts, expected, conflicts: new Conflicts() };
    for (const plannedStep of plannedStepsOf(planned, staging))
      steps.push(await new StepCheck(plannedStep, pass).run());
    const undo = play.undo && { ...planned, roles: [], play: { ...play, tasks: play.undo } };
    for (const plannedStep of undo ? plannedStepsOf(undo, { ...staging, tags: new TagBook() }) : [])
      steps.push(await new StepCheck(plannedStep, { ...pass, isUndo: true }).run());
  }
  return steps;
}
