import { setImmediate as turn } from 'node:timers/promises';
import { factBook } from '../../../inventory/facts/book.ts';
import { isTemplateRefusal } from '../../../inventory/vars/evaluation.ts';
import { foreignPlayOf } from '../../../model/foreign.ts';
import type { Play } from '../../../model/play.ts';
import { type CodedWarn, withCode } from '../../../model/results/warning.ts';
import { isSlipError } from '../../../model/slips/unknown-keys.ts';
import type { Task } from '../../../model/task.ts';
import { asInputError, PlayError } from '../../../util/errors.ts';
import { Mistakes } from '../../../util/mistakes.ts';
import { perRun } from '../../../util/run-scope.ts';
import { isSecretRefusal } from '../../../util/secrets/deferred-secret.ts';
import { withSecrets } from '../../../util/secrets/slow-secrets.ts';
import type { RunOptions } from '../../options.ts';
import type { PlannedPlay } from '../plan.ts';
import { EarlierTasks } from '../slips/earlier-tasks.ts';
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
 * @param isList the listing reports the other errors of these functions itself
 * @throws PlayError `input` with the place of the template or the secret
 */
export async function refuseUsedTemplates(
  plays: readonly PlannedPlay[],
  options: RunOptions,
  warn: CodedWarn = () => {},
  isList = false,
): Promise<void> {
  const mistakes = new Mistakes();
  const earlier = new EarlierTasks(withCode(warn, 'missing-source'));
  for (const planned of plays) {
    const { play } = planned;
    if (foreignPlayOf(play)) earlier.addUnknown();
    const hosts = planned.hosts.filter(
      (host) => play.vars === undefined || mistakes.attempt(() => taskVars(play, host, planned.views)),
    );
    for (const { use, vars } of planned.roles) {
      const host = hosts.find(({ name }) => vars.has(name));
      for (const text of host ? jinjaInValues(use, host, vars.get(host.name) ?? {}) : [])
        warn(text, 'jinja-in-text');
    }
    const expected = new Set(
      planned.roles.flatMap(({ usesFacts, vars }) => (usesFacts ? [...vars.keys()] : [])),
    );
    expectedFacts().set(play, expected);
    const undo = play.undo && { ...planned, roles: [], play: { ...play, tasks: play.undo } };
    const undoing = undo ? stagesOf(undo, { options, tags: new TagBook() }) : [];
    for (const stage of [...stagesOf(planned, { options }), ...undoing]) {
      const layout = stage.hasContext
        ? undefined
        : await Promise.race([offlineStep(stage).catch(() => undefined), turn()]);
      if (layout === undefined || stage.use?.foreign) earlier.addUnknown(stage);
      if (layout === undefined) continue;
      const isCertain = (thrown: unknown) =>
        !isList && !undoing.includes(stage) && earlier.isCertain(thrown, stage);
      const first = hosts.find((host) => stage.includes(host))?.name;
      for await (const some of portionsOf(stage, hosts)) {
        const tasks = new Map<string, readonly Task[]>();
        for (const host of some) {
          let own: readonly Task[] | undefined;
          const layOut = () => {
            own = layOutEarly({ stage, layout, first }, host);
            tasks.set(host.name, own ?? []);
          };
          const missing = await withSecrets(() => missingFacts(stage, host.name, layOut, isCertain)).catch(
            (thrown: unknown) => void mistakes.add(thrown),
          );
          if (!own && !mistakes.error) earlier.addUnknown(stage);
          for (const error of earlier.add(own ?? [], host, stage)) mistakes.add(error);
          if (missing?.has(host.name) && !undoing.includes(stage)) expected.add(host.name);
        }
        for (const error of (await taskSlips({ stage, layout, hosts: some, first, tasks }, warn)).values())
          mistakes.add(error);
      }
    }
  }
  mistakes.refuse();
}

function missingFacts(
  { role }: Stage,
  host: string,
  layOut: () => unknown,
  isCertain: (thrown: unknown) => boolean,
): ReadonlySet<string> | undefined {
  try {
    return factBook().attempt(layOut).missing;
  } catch (thrown) {
    if (thrown instanceof PlayError && (isTemplateRefusal(thrown) || isSecretRefusal(thrown)))
      throw thrown.at({ role });
    if (isSlipError(thrown)) throw thrown;
    if (isCertain(thrown)) throw asInputError(thrown, { host });
    // The run reports all other errors.
    return undefined;
  }
}
