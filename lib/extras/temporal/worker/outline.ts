import type { InventoryHost } from '../../../inventory/inventory.ts';
import { undoName } from '../../../model/play.ts';
import type { PreparedRun } from '../../../run/prepare/check-input.ts';
import type { PlannedPlay } from '../../../run/prepare/plan.ts';
import { rejectUnsupported } from '../../../run/prepare/unsupported.ts';
import { FORKS } from '../../../run/schedule/play-hosts.ts';
import {
  type CodeTraits,
  commonestQueue,
  type Outline,
  type PlayOutline,
  type Span,
  unslicedWarning,
} from '../protocol.ts';
import { toRanges } from '../ranges.ts';
import { isController, queueOf } from '../zones.ts';
import { type Affinities, affinitiesOf } from './affinity.ts';

/** Slices grow up to this size by default. Each heartbeat has the progress of all hosts of its slice. */
const MAX_SLICE = 100;

/** Plays from `start` to before `end` that one worker must run. */
interface Stretch {
  readonly start: number;
  end: number;
  readonly why: string;
}

type InspectedPlay = PlannedPlay & { readonly affinities: Affinities };

/**
 * What the workflow needs to know of a run.
 * @param queue that of hosts which name none
 * @throws PlayError `input` if workers can't give the run its meaning
 */
export async function outlineOf(
  prepared: PreparedRun,
  queue: string,
  code: CodeTraits = {},
  workflowQueue = queue,
): Promise<Omit<Outline, 'ticket'>> {
  const { options } = prepared;
  rejectUnsupported(prepared.plays, 'temporal', options.check);
  const plays: InspectedPlay[] = [];
  for (const planned of prepared.plays)
    plays.push({ ...planned, affinities: await affinitiesOf(planned, prepared, code) });
  const queuesOf = (hosts: readonly InventoryHost[]) =>
    hosts.filter((host) => !isController(host)).map((host) => queueOf(host, queue));
  const othersOf = ({ affinities }: InspectedPlay) =>
    [...affinities.others, ...affinities.factSources].flatMap(
      (name) => options.inventory.hosts.get(name) ?? [],
    );
  const locked = options.check ? [] : prepared.locked;
  const spanOf = ({ start, end, why }: Stretch): Span => {
    const used = plays.slice(start, end).flatMap((play) => [...play.hosts, ...othersOf(play)]);
    return {
      end,
      why,
      queue: commonestQueue(queuesOf([...used, ...locked])) ?? workflowQueue,
      isReported: true,
    };
  };
  const spans = new Map(stretchesOf(plays, prepared).map((each) => [each.start, spanOf(each)]));
  const hosts = [...new Map(plays.flatMap((play) => play.hosts).map((host) => [host.name, host])).values()];
  const positions = new Map(hosts.map(({ name }, at) => [name, at]));
  const own = hosts.map((host) => (isController(host) ? workflowQueue : queueOf(host, queue)));
  const queues = [...new Set([...own, ...queuesOf([...plays.flatMap(othersOf), ...locked])])];
  const delegates = plays
    .flatMap(({ affinities }) => [...affinities.others])
    .flatMap((name) => options.inventory.hosts.get(name) ?? [])
    .filter((host) => !positions.has(host.name) && !isController(host));
  const forks = options.forks ?? FORKS;
  return {
    hosts: hosts.map(({ name }) => name),
    queue: workflowQueue,
    queues,
    zones: own.map((name) => queues.indexOf(name)),
    delegates: Object.fromEntries(delegates.map((host) => [host.name, queueOf(host, queue)])),
    plays: plays.map((play, at) => ({ ...playOutline(play, positions), span: spans.get(at) })),
    forks,
    maxSlice: forks * Math.ceil(MAX_SLICE / forks),
    isCheck: options.check ?? false,
    isDrift: options.drift,
    format: 2,
    hasOnceBarriers: !options.check,
  };
}

function playOutline(
  { name, play, hosts, batches, maxFailed, affinities }: InspectedPlay,
  positions: ReadonlyMap<string, number>,
): PlayOutline {
  const { always = false, anyErrorsFatal = false, ignoreUnreachable = false, allow } = play;
  const all = hosts.map((host) => positions.get(host.name) ?? 0);
  const ranges = (some: readonly InventoryHost[]) =>
    toRanges(some.map((host) => positions.get(host.name) ?? 0));
  const onceSteps = (isUndo: boolean) =>
    affinities.once
      .filter((each) => each.isUndo === isUndo)
      .map(({ isUndo: _, included, ...step }) => ({
        ...step,
        hosts: included.length < hosts.length ? ranges(included) : undefined,
      }));
  return {
    name,
    play: {
      always,
      anyErrorsFatal,
      ignoreUnreachable,
      allow,
      ...(play.maxFailed !== undefined && { maxFailed: play.maxFailed }),
    },
    hosts: all.map((position, at) => position - (all[at - 1] ?? 0)),
    batches: batches.map((batch) => batch.length),
    maxFailed,
    barriers: affinities.barriers,
    undo: play.undo && undoName(name),
    needsFacts: affinities.needsFacts,
    once: onceSteps(false),
    undoOnce: onceSteps(true),
    delegates: ranges(hosts.filter((host) => affinities.others.has(host.name))),
    ...(affinities.needsFailedHosts && { needsFailedHosts: true }),
  };
}

/** In order, and without overlaps. */
function stretchesOf(
  plays: readonly InspectedPlay[],
  { playbook, options }: PreparedRun,
): readonly Stretch[] {
  const whole = (why: string) => [{ start: 0, end: plays.length, why }];
  if (playbook.lock && !options.check) return whole(`the playbook has the lock "${playbook.lock.name}"`);
  if (options.startAtTask !== undefined) return whole('the run starts at a task');
  const merged: Stretch[] = [];
  const found = plays.flatMap((play, at) => {
    const { affinities, name } = play;
    if (affinities.why === undefined) return [];
    const group = play.play.branches?.[0]?.parallel;
    const names = new Set([...play.hosts.map((host) => host.name), ...affinities.others]);
    const isJoined = (other: InspectedPlay) =>
      affinities.includesLaterPlays ||
      (affinities.isShared && other.affinities.isShared) ||
      (affinities.writesHere && (other.affinities.readsHere || other.affinities.writesHere)) ||
      (group !== undefined && other.play.branches?.[0]?.parallel === group) ||
      // It needs what check mode has predicted for these hosts.
      (options.check === true &&
        (other.affinities.others.size > 0 || other.hosts.some((host) => names.has(host.name))));
    // Preflight gates are checked before the first change of the run.
    const start = affinities.hasPreflight ? 0 : at;
    return {
      start,
      end: Math.max(at, plays.findLastIndex(isJoined)) + 1,
      why: `play "${name}" ${affinities.why}`,
    };
  });
  for (const stretch of found.toSorted((one, other) => one.start - other.start)) {
    const last = merged.at(-1);
    if (last && stretch.start < last.end) last.end = Math.max(last.end, stretch.end);
    else merged.push(stretch);
  }
  return merged;
}

/** Says what keeps a run from using all workers. @param slice the requested size of a slice */
export function parallelismWarnings(
  { plays, forks }: Pick<Outline, 'plays' | 'forks'>,
  slice = forks,
): readonly string[] {
  let sliced = 0;
  return plays.flatMap(({ name, span, batches, maxFailed, play }, at) => {
    sliced = span?.end ?? sliced;
    if (span) return unslicedWarning(plays.slice(at, span.end), span.why);
    if (at < sliced || maxFailed === undefined) return [];
    const limit = slice * Math.ceil((forks + maxFailed) / slice);
    if (batches.every((size) => size <= limit)) return [];
    return `play "${name}" runs on about ${limit} hosts at a time on all workers together, because maxFailed is ${play.maxFailed}; raise --forks or maxFailed to use more workers`;
  });
}
