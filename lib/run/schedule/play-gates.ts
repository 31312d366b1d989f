import type { InventoryHost } from '../../inventory/inventory.ts';
import type { Gate, GateMoment } from '../../model/flow/gate.ts';
import { isInProcessPlay } from '../../model/in-process.ts';
import type { PlayError } from '../../util/errors.ts';
import { type AllowOption, strictly } from '../../validation/rules/strict.ts';
import { defaultCacheDir } from '../options.ts';
import type { PlannedPlay } from '../prepare/plan.ts';
import { handoffContext } from '../prepare/steps/handoffs.ts';
import { plannedStepsOf } from '../prepare/steps/planned-step.ts';
import { taskCache } from '../prepare/steps/task-cache.ts';
import { checkGates } from './gates.ts';
import { PlayBatch } from './play-batch.ts';
import { readAhead } from './play-run.ts';
import type { Running } from './running.ts';
import { completeQuery, warnOnce } from './strict-context.ts';

/**
 * Checks the gates of a play and of its roles.
 * @param next the hosts of the next batch
 * @param waits false after a failure: nothing is left that could make a gate hold, so each one is checked once
 * @param earlier in a preflight, the plays before it
 * @returns whether all of them hold; the events have the reasons
 */
export async function checkPlayGates(
  planned: PlannedPlay,
  running: Running,
  moment: GateMoment,
  next: readonly InventoryHost[],
  waits = true,
  earlier: readonly PlannedPlay[] = [],
): Promise<boolean> {
  const all = gatesOf(planned);
  taskCache().hasUntrackedState ||= all.length > 0;
  const check = running.options.check ?? false;
  // Check mode changes nothing, so a gate can't evaluate the state after a batch. Only the first checks are useful.
  if (all.length === 0 || (check && (moment === 'between' || moment === 'after'))) return true;
  const { name, roles, views, allHosts } = planned;
  const batch = new PlayBatch(planned, [], running);
  const unread = new Map<string, PlayError>();
  const queryOf = (owner?: AllowOption) => batch.mode({ role: 'gates' }, batch.shells, unread, owner).query;
  const gates = all.map((gate): Gate => {
    const owners = roles.flatMap(({ use }) => (use.gates?.includes(gate) ? use : []));
    const owner = { allow: [gate, planned.play, ...owners].flatMap(({ allow = [] }) => allow) };
    const raise = strictly(batch.warn, owner);
    const group = (name: string) => views.group(name, raise);
    return {
      ...gate,
      ...(!waits && { within: 0 }),
      check: (context) =>
        gate.check({ ...context, group, raise, query: completeQuery(queryOf(owner), unread, raise) }),
    };
  });
  const context = {
    ...handoffContext(running.handoffs),
    query: queryOf(),
    moment,
    next: next.map((host) => views.of(host)),
    roles: roles.map(({ use }) => use.name),
    check,
    warn: (text: string) => warnOnce(running, text, 'role'),
    cacheDir: running.options.cacheDir ?? defaultCacheDir(),
    followsOwnTasks: () =>
      earlier.some(({ play }) => play.tasks !== undefined && !isInProcessPlay(play)) ||
      [...earlier, planned].some(
        (each) => each.play.preTasks !== undefined || each.roles.some(({ use }) => !use.selfContained),
      ),
    playHosts: allHosts,
    group: (group: string) => views.group(group),
  };
  const holds = await checkGates(name, gates, context, running);
  // A gate sees only that an answer is missing, and no task follows that would report the cause.
  for (const [host, { what, why, next: remedy }] of holds ? [] : unread)
    running.emit({
      type: 'warning',
      code: 'gate-query',
      host,
      text: [what, why, remedy].filter(Boolean).join('; '),
    });
  return holds;
}

/**
 * Checks the preflight gates of all plays in parallel, before the run changes anything on any host. So a play never starts a
 * change that a later play would refuse to finish. These gates contact the hosts anyway, so the plays prefetch at the same time:
 * their answers are valid until the first change, and a run that changes nothing needs few further round trips.
 */
export async function preflight(plays: readonly PlannedPlay[], running: Running): Promise<boolean> {
  const holds = await Promise.all(
    plays.map(async (planned, at) => {
      if (!gatesOf(planned).some(({ at }) => at?.includes('preflight'))) return true;
      const own = { ...running, handoffs: running.handoffs.forPlay() };
      running.lookedAhead.set(planned.play, running.pool.epoch);
      const [holds] = await Promise.all([
        checkPlayGates(planned, own, 'preflight', planned.hosts, true, plays.slice(0, at)),
        readAhead(plannedStepsOf(planned, own), new PlayBatch(planned, planned.batches[0] ?? [], own)),
      ]);
      return holds;
    }),
  );
  return holds.every(Boolean);
}

/** A gate that several roles bring is checked once. */
function gatesOf({ play, roles }: PlannedPlay): readonly Gate[] {
  return [...new Set([...(play.gates ?? []), ...roles.flatMap(({ use }) => use.gates ?? [])])];
}
