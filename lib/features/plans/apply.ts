import { undoName } from '../../model/play.ts';
import type { RunEvent } from '../../model/results/events.ts';
import type { RecordedRun } from '../../model/results/recorded-run.ts';
import type { TaskEvent } from '../../report/state.ts';
import type { Proposal, RunOptions } from '../../run/options.ts';
import { withinLimit } from '../../run/prepare/hosts-of.ts';
import { failedError, inputError, PlayError, type Trouble } from '../../util/errors.ts';
import { execute } from '../run.ts';
import { otherCause, refuseUncompared, withInputs } from './cause.ts';
import {
  type Difference,
  differenceOf,
  goalOf,
  isBeyondPlan,
  type Predicted,
  predictedBy,
  unlistedIn,
  unplanned,
} from './compare.ts';
import { refuseDependants, withPlannedOnce } from './once.ts';
import { buildHash, hasOtherVariables } from './origin.ts';
import { needsOtherKey, withComparableSecrets } from './secrets.ts';
import { basisOfUnknown } from './want.ts';

const NEXT = 'make a new plan';

/**
 * Returns a function that runs a playbook like {@link execute}, but makes only the changes of a plan. First it runs the playbook in
 * check mode: a host whose prediction is not that of the plan fails before anything changes it.
 * @param isLimited whether hosts of the plan may be missing
 * @param applied the hosts to which this plan was applied earlier; they do not fail if they need no change
 */
export function runOfPlan(
  plan: RecordedRun,
  isLimited: boolean,
  applied: readonly string[] = [],
): typeof execute {
  const planned = plan.events.map(({ event }) => event);
  return async (playbook, given) => {
    const limited = isLimited && plan.start.limit !== undefined ? withinPlan(given, hostsOf(planned)) : given;
    const options = withPlannedOnce(limited, planned, applied);
    const now: RunEvent[] = [];
    const check = { check: true, write: false, basis: true, diff: true, scripts: false, diffScripts: false };
    const predict = (events: RunEvent[]) =>
      execute(playbook, {
        ...withInputs(options),
        ...check,
        basisOf: withGoal(options.hashKey?.()),
        onEvent: (event) => events.push(event),
      });
    const checked = await predict(now);
    const hosts = hostsOf(now);
    const missing = [...hostsOf(planned)].filter((host) => !hosts.has(host));
    if (missing.length > 0 && !isLimited && !options.signal?.aborted)
      throw inputError(`hosts of the plan are missing: ${missing.join(', ')}`, {
        next: `${NEXT}, or choose hosts with --limit`,
      });
    if (isLimited && hosts.size > 0 && missing.length === hostsOf(planned).size) throw noPlannedHost(options);
    const before = predictedBy(planned);
    const { predicted, warnings } = await withComparableSecrets(before, predictedBy(now), async () => {
      const again: RunEvent[] = [];
      await predict(again);
      return predictedBy(again);
    });
    const finished = new Set(applied.filter((host) => !predicted.has(host)));
    const remaining = new Map([...before].filter(([host]) => !finished.has(host)));
    const onEvent = (event: RunEvent) => {
      // A declaration in the playbook would not help against a refusal.
      if (event.type === 'warning' && event.code === 'failed-play' && refused.size > 0) return;
      const isUnplanned = event.type === 'task' && isBeyondPlan(before.get(event.host) ?? [], event);
      options.onEvent?.(isUnplanned ? { ...event, unplanned: true } : event);
      if (event.type === 'run')
        for (const text of warnings) options.onEvent?.({ type: 'warning', code: 'plan-comparison', text });
    };
    const isEdited = hasOtherVariables(plan.start, options);
    const refused = refusals(
      remaining,
      predicted,
      now,
      (host, difference) =>
        otherCause(host, difference, [planned, now], isEdited) ?? {
          what: 'the host is not as it was when the plan was made',
          why: difference.why,
          next: applied.includes(host)
            ? `the plan was already applied to this host: exclude it with --limit, or ${NEXT}`
            : NEXT,
        },
    );
    if (isEdited)
      refuseUncompared(
        refused,
        planned,
        now.filter((event) => event.type === 'task' && !finished.has(event.host)),
      );
    refuseDependants(refused, now);
    const unusable = whyUnusable(plan, refused, options);
    if (unusable) for (const host of hosts) refused.set(host, unusable);
    const hasScripts = now.some((event) => event.type === 'task' && event.review?.unreported);
    const isDone = refused.size === 0 && predicted.size === 0 && !hasScripts;
    if (!isDone && !options.signal?.aborted)
      return execute(playbook, {
        ...options,
        onEvent,
        ...guard(withGoalsOf(predicted, remaining), refused, planned),
      });
    // There is nothing to change, or the user has interrupted the run.
    for (const event of now) onEvent(event);
    return checked;
  };
}

/** Why no host may be changed: the plan can't be compared, or it is of another ts-play and does not match. */
function whyUnusable(
  plan: RecordedRun,
  refused: ReadonlyMap<string, PlayError>,
  { hashKey }: RunOptions,
): PlayError | undefined {
  if (needsOtherKey(plan, hashKey?.()))
    return failedError('the plan was made with another hash key, or with none', {
      why: 'its secrets and unknown tasks cannot be compared',
      next: `set TS_PLAY_HASH_KEY to the same value for plan and apply, or ${NEXT} on this machine`,
    });
  const [host, error] = [...refused].find(([, { kind }]) => kind === 'failed') ?? [];
  if (error === undefined || plan.start.build === buildHash()) return undefined;
  return failedError(
    `the plan does not match, and another version of ts-play (${plan.start.program}) made it`,
    {
      why: `${host}: ${error.why ?? error.what}`,
      next: NEXT,
    },
  );
}

/** Adds the goal to the basis of each change, unless the task is unknown or says that it depends on earlier tasks. */
function withGoal(key: string | undefined): RunOptions['basisOf'] {
  return (change) =>
    basisOfUnknown(change, key) ?? {
      ...change.basis,
      goal: change.assessment.dependsOn?.length ? undefined : goalOf(change.task),
    };
}

/** A plan can't store goals, so its uncertain changes are replaced with today's, which have been compared with them. */
function withGoalsOf(now: Predicted, planned: Predicted): Predicted {
  const hasGoal = ({ status, dependsOn }: TaskEvent) => status === 'would change' && dependsOn !== undefined;
  return new Map(
    [...planned].map(([host, tasks]) => [
      host,
      [...tasks.filter((task) => !hasGoal(task)), ...(now.get(host) ?? []).filter(hasGoal)],
    ]),
  );
}

/** The limit of `apply` replaces the limit of the plan, but must not add hosts. @throws PlayError `input` if no host is left */
function withinPlan(options: RunOptions, planned: ReadonlySet<string>): RunOptions {
  const { inventory, limit } = options;
  const selected = withinLimit([...inventory.hosts.values()], limit, inventory).map(({ name }) => name);
  const kept = selected.filter((host) => planned.has(host));
  if (kept.length === selected.length) return options;
  if (kept.length === 0) throw noPlannedHost(options);
  return { ...options, limit: kept.join(',') };
}

function noPlannedHost({ limit }: RunOptions): PlayError {
  return inputError(`the limit "${limit}" matches no host of the plan`, {
    next: `${NEXT} for these hosts, or run without --limit`,
  });
}

/** The hosts that are not as the plan expects them, with the reason. */
function refusals(
  planned: Predicted,
  predicted: Predicted,
  now: readonly RunEvent[],
  explain: (host: string, difference: Difference) => Omit<Trouble, 'kind'>,
): Map<string, PlayError> {
  const refused = new Map<string, PlayError>();
  for (const host of hostsOf(now)) {
    const difference = differenceOf(planned.get(host) ?? [], predicted.get(host) ?? []);
    if (difference) refused.set(host, new PlayError({ kind: 'failed', ...explain(host, difference) }));
  }
  for (const event of now) {
    if (event.type !== 'unreachable' && event.type !== 'host-failed') continue;
    const { kind, code, what, why, next } = event.error;
    refused.set(event.host, new PlayError({ kind, code, what, why, next }));
  }
  return refused;
}

/** Refuses changes that are not in the plan, right before they are made. */
function guard(
  planned: Predicted,
  refused: ReadonlyMap<string, PlayError>,
  events: readonly RunEvent[],
): Pick<RunOptions, 'refuse' | 'confirm'> {
  const repairs = new Set(playsOf(events).map(undoName));
  const hasUnlisted = unlistedIn(events) !== undefined;
  const whyUnplanned = (proposal: Proposal) =>
    hasUnlisted && proposal.isSelfContained
      ? undefined
      : unplanned(planned.get(proposal.host) ?? [], proposal);
  /** Hosts that needed another change. They get no further one, also if the playbook ignores the failure. */
  const stopped = new Map<string, PlayError>();
  const confirm = async (proposal: Proposal) => {
    const { host, play, isRescue } = proposal;
    // What the playbook does after a failure can't be planned.
    if (isRescue || repairs.has(play)) return true;
    const why = whyUnplanned(proposal);
    const error =
      stopped.get(host) ?? (why && failedError('the change is not in the plan', { why, next: NEXT }));
    if (!error) return true;
    stopped.set(host, error);
    throw error;
  };
  const isCertain = (proposal: Proposal) =>
    !stopped.has(proposal.host) && whyUnplanned(proposal) === undefined;
  return { refuse: (host) => refused.get(host), confirm: Object.assign(confirm, { isCertain }) };
}

function playsOf(events: readonly RunEvent[]): readonly string[] {
  return events.flatMap((event) => (event.type === 'run' ? event.plays.map(({ play }) => play) : []));
}

function hostsOf(events: readonly RunEvent[]): ReadonlySet<string> {
  return new Set(
    events.flatMap((event) => (event.type === 'run' ? event.plays.flatMap(({ hosts }) => hosts) : [])),
  );
}
