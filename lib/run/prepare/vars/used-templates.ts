import { setImmediate as turn } from 'node:timers/promises';
import { factBook } from '../../../inventory/facts/book.ts';
import { isTemplateRefusal } from '../../../inventory/vars/evaluation.ts';
import type { Play } from '../../../model/play.ts';
import { isSlipError } from '../../../model/slips/unknown-keys.ts';
import type { Task } from '../../../model/task.ts';
import { PlayError } from '../../../util/errors.ts';
import { Mistakes } from '../../../util/mistakes.ts';
import { perRun } from '../../../util/run-scope.ts';
import { isSecretRefusal } from '../../../util/secrets/deferred-secret.ts';
import { withSecrets } from '../../../util/secrets/slow-secrets.ts';
import type { RunOptions } from '../../options.ts';
import type { PlannedPlay } from '../plan.ts';
import { jinjaInValues } from '../slips/odd-texts.ts';
import { layOutEarly, taskSlips } from '../slips/task-slips.ts';
import { offlineStep, portionsOf } from '../steps/offline-layout.ts';
import { type Stage, stagesOf } from '../steps/stage.ts';
import { TagBook } from '../steps/tag-book.ts';
import { taskVars } from './play-vars.ts';

/** For each play, the hosts whose facts it is known to use. */
export const expectedFacts = perRun(() => new Map<Play, ReadonlySet<string>>());

/**
 * Refuses a template that can't be evaluated, in a variable or a file, a secret that can't be decrypted, and slips in tasks. It
 * calls the functions that return tasks before the run, so that the error comes before an earlier play has changed anything. Steps with a
 * context, and those that wait for something, are left to the run.
 * @throws PlayError `input` with the place of the template or the secret
 */
export async function refuseUsedTemplates(
  plays: readonly PlannedPlay[],
  options: RunOptions,
  warn: (text: string) => void = () => {},
): Promise<void> {
  const mistakes = new Mistakes();
  for (const planned of plays) {
    const { play } = planned;
    const hosts = planned.hosts.filter(
      (host) => play.vars === undefined || mistakes.attempt(() => taskVars(play, host, planned.views)),
    );
    for (const { use, vars } of planned.roles) {
      const host = hosts.find(({ name }) => vars.has(name));
      for (const text of host ? jinjaInValues(use, host, vars.get(host.name) ?? {}) : []) warn(text);
    }
    const expected = new Set(
      planned.roles.flatMap(({ usesFacts, vars }) => (usesFacts ? [...vars.keys()] : [])),
    );
    expectedFacts().set(play, expected);
    const undo = play.undo && { ...planned, roles: [], play: { ...play, tasks: play.undo } };
    const undoing = undo ? stagesOf(undo, { options, tags: new TagBook() }) : [];
    for (const stage of [...stagesOf(planned, { options }), ...undoing]) {
      if (stage.hasContext) continue;
      const layout = await Promise.race([offlineStep(stage).catch(() => undefined), turn()]);
      if (layout === undefined) continue;
      const first = hosts.find((host) => stage.includes(host))?.name;
      for await (const some of portionsOf(stage, hosts)) {
        const tasks = new Map<string, readonly Task[]>();
        for (const host of some) {
          const missing = await withSecrets(() =>
            missingFacts(stage, () => tasks.set(host.name, layOutEarly({ stage, layout, first }, host))),
          ).catch((thrown: unknown) => void mistakes.add(thrown));
          if (missing?.has(host.name) && !undoing.includes(stage)) expected.add(host.name);
        }
        for (const error of (await taskSlips({ stage, layout, hosts: some, first, tasks }, warn)).values())
          mistakes.add(error);
      }
    }
  }
  mistakes.refuse();
}

function missingFacts({ role }: Stage, layOut: () => unknown): ReadonlySet<string> | undefined {
  try {
    return factBook().attempt(layOut).missing;
  } catch (thrown) {
    if (thrown instanceof PlayError && (isTemplateRefusal(thrown) || isSecretRefusal(thrown)))
      throw thrown.at({ role });
    if (isSlipError(thrown)) throw thrown;
    // The run reports all other errors.
    return undefined;
  }
}
