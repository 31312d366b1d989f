import { featuresWith } from '../../../features/index.ts';
import type { InventoryHost } from '../../../inventory/inventory.ts';
import { behindBarrier } from '../../../model/flow/once.ts';
import type { TaskHooks } from '../../../run/converge/step.ts';
import type { Feature } from '../../../run/feature.ts';
import type { PlannedPlay } from '../../../run/prepare/plan.ts';
import { type PlannedStep, plannedStepsOf } from '../../../run/prepare/steps/planned-step.ts';
import { hasReadActiveHosts } from '../../../run/prepare/steps/run-vars.ts';
import { undoBatch } from '../../../run/schedule/batch-work.ts';
import { hostsByName, Shells } from '../../../run/schedule/hosts/shells.ts';
import { stepKey } from '../../../run/schedule/once-records.ts';
import { PlayBatch } from '../../../run/schedule/play-batch.ts';
import { runBatch, selectedTasks } from '../../../run/schedule/play-run.ts';
import type { Running } from '../../../run/schedule/running.ts';
import { Cause } from '../../../util/cause.ts';
import { failedError, inputError } from '../../../util/errors.ts';
import { type CodeTraits, type PartResult, RESULT_AFFINITY, type SliceWork } from '../protocol.ts';
import { affinityOf, callbackAffinity } from './affinity.ts';
import type { Identity } from './attempt.ts';
import { Delegates, synchronize } from './delegates.ts';

export type Found = Partial<
  Pick<PartResult, 'failed' | 'ignored' | 'unfinished' | 'isOver' | 'tie' | 'once'>
>;

interface SliceContext {
  readonly code: CodeTraits;
  /** Missing if no other part runs at the same time. */
  readonly owner: Identity | undefined;
  readonly feature: Feature;
}

/** Runs or surveys a play on the hosts of a slice. */
export async function runSlice(
  work: SliceWork,
  running: Running,
  { code, owner, feature }: SliceContext,
): Promise<Found> {
  const { kind, steps, mayFail, leads = [] } = work;
  const planned = running.plays[work.play];
  const hosts = planned ? among(planned, work.hosts) : [];
  if (planned === undefined || hosts.length < work.hosts.length)
    throw inputError('the playbook has other plays or hosts on this worker than at the start of the run', {
      next: 'make the list of plays independent of the machine and its environment variables',
      cause: new Cause('worker'),
    });
  const features = featuresWith(sliceRules(planned, work, running, owner), feature);
  const undo = undoBatch(planned, hosts, running);
  const lacksOnceResults = work.once === undefined;
  if (kind === 'undo')
    return runBatch(
      new PlayBatch(undo.planned, hosts, undo.running, {
        steps,
        lacksOnceResults,
        hasFirst: () => leads.length > 0,
      }),
      features,
    );
  const led = plannedStepsOf(planned, running).filter((_, at) => kind === 'survey' || leads.includes(at));
  const hasFirst = (plannedStep: PlannedStep) =>
    led.some((each) => each.owner === plannedStep.owner && each.index === plannedStep.index);
  const batch = new PlayBatch(
    planned,
    hosts,
    { ...running, removed: new Set(work.removed) },
    { steps, mayFail, hasFirst, lacksOnceResults },
  );
  if (kind === 'steps') {
    const once = Object.assign(running.once.results, work.once);
    const result = await runBatch(batch, features);
    for (const key of Object.keys(running.once.hosts)) once[`begun ${key}`] = true;
    return leads.length > 0 ? { ...result, once } : result;
  }
  const own = await selectedTasks(batch);
  const tasks = [...own, ...(running.options.check ? [] : await selectedTasks(undo))].flat();
  const isUnsure = batch.hosts.failed.length > batch.hosts.unreachable.length;
  const found = led.filter(
    (_, at) => isUnsure || own[at]?.some((task) => behindBarrier(task).options.once || task.continuation),
  );
  if (tasks.some((task) => task.continuation) && callbackAffinity(code, true))
    return { tie: RESULT_AFFINITY };
  const readsHosts = hasReadActiveHosts(planned) && !work.removed;
  return {
    ...(found.length > 0 && {
      once: Object.fromEntries(
        found.map((plannedStep) => [`found ${stepKey(plannedStep, running.plays)}`, true]),
      ),
    }),
    tie:
      tasks.map(affinityOf).find(Boolean) ?? (readsHosts ? 'reads ansible_play_hosts and facts' : undefined),
  };
}

/** The hosts of a play that have these names. */
export function among(planned: PlannedPlay, names: readonly string[]): readonly InventoryHost[] {
  const hosts = hostsByName(planned);
  return names.flatMap((name) => hosts.get(name) ?? []);
}

/** Rejects tasks that turn out to need one worker, and lets the slices take turns on the hosts that they share. */
function sliceRules(
  planned: PlannedPlay,
  { delegates: targets = [] }: SliceWork,
  running: Running,
  owner: Identity | undefined,
): Feature {
  const shells = new Shells(planned, running);
  const delegates =
    owner && !running.options.check && new Delegates(owner, (host) => running.pool.outdate(host));
  const hooksOn = (host: string): TaskHooks => ({
    async task({ task }, { isNested }, run) {
      if (isNested) return run();
      const affinity = affinityOf(task);
      if (affinity !== undefined) {
        const next = 'run the playbook again, or move the task to a play of its own';
        const error = failedError(`the play runs in slices, but now ${affinity}`, { next });
        return { status: 'failed', changes: [], error };
      }
      const { on = host, become } = task.options;
      const isOwn = on === host;
      if (!delegates || task.wait || task.say || (isOwn && !targets.includes(on))) return run();
      const session = await shells.commonSession(on, become === false);
      return delegates.inTurn(on, session, async () => {
        const outcome = await run();
        // Later tasks may have been sent together with this task.
        if (task.call || (isOwn && outcome.status === 'changed')) await synchronize(session);
        return outcome;
      });
    },
  });
  return {
    step({ of, use }, next) {
      use(hooksOn(of.host));
      return next();
    },
  };
}
