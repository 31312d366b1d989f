import type { InventoryHost } from '../../inventory/inventory.ts';
import { undoName } from '../../model/play.ts';
import type { PlannedPlay } from '../../run/prepare/plan.ts';
import type { PreparedRun } from '../../run/prepare/prepare.ts';
import { rejectUnsupported } from '../../run/prepare/unsupported.ts';
import { FORKS } from '../../run/schedule/play-hosts.ts';
import { PlayError } from '../../util/errors.ts';
import { acrossZones, type Outline, type PlayOutline, type Span } from '../protocol.ts';
import { isController, queueOf } from '../zones.ts';
import { type Ties, tiesOf } from './ties.ts';

/** Plays from `start` to before `end` that one worker must run. */
interface Stretch {
  readonly start: number;
  end: number;
  readonly why: string;
}

type TiedPlay = PlannedPlay & { readonly ties: Ties };

/**
 * What the workflow needs to know of a run.
 * @param queue that of hosts which name none
 * @throws PlayError `input` if workers can't give the run its meaning
 */
export async function outlineOf(prepared: PreparedRun, queue: string): Promise<Omit<Outline, 'ticket'>> {
  const { options } = prepared;
  rejectUnsupported(prepared.plays, 'temporal', options.check);
  const plays: TiedPlay[] = [];
  for (const planned of prepared.plays) plays.push({ ...planned, ties: await tiesOf(planned, prepared) });
  const spans = new Map(
    stretchesOf(plays, prepared).map((each) => [each.start, spanOf(each, plays, prepared, queue)]),
  );
  const hosts = [...new Set(plays.flatMap((play) => play.hosts))];
  const positions = new Map(hosts.map((host, at) => [host, at]));
  const own = hosts.map((host) => (isController(host) ? queue : queueOf(host, queue)));
  const queues = [...new Set([...own, ...[...spans.values()].map((span) => span.queue)])];
  return {
    hosts: hosts.map(({ name }) => name),
    queue,
    queues,
    zones: own.map((name) => queues.indexOf(name)),
    plays: plays.map((play, at) => ({ ...playOutline(play, positions), span: spans.get(at) })),
    forks: options.forks ?? FORKS,
    isCheck: options.check ?? false,
  };
}

function playOutline(
  { name, play, hosts, batches, maxFailed, ties }: TiedPlay,
  positions: ReadonlyMap<InventoryHost, number>,
): PlayOutline {
  const { always = false, anyErrorsFatal = false } = play;
  const all = hosts.map((host) => positions.get(host) ?? 0);
  return {
    name,
    play: { always, anyErrorsFatal, ...(play.maxFailed !== undefined && { maxFailed: play.maxFailed }) },
    hosts: all.map((position, at) => position - (all[at - 1] ?? 0)),
    batches: batches.map((batch) => batch.length),
    maxFailed,
    barriers: ties.barriers,
    undo: play.undo && undoName(name),
    needsFacts: ties.needsFacts,
    ...(ties.needsFailedHosts && { needsFailedHosts: true }),
  };
}

/** In order, and without overlaps. */
function stretchesOf(plays: readonly TiedPlay[], { playbook, options }: PreparedRun): readonly Stretch[] {
  const whole = (why: string) => [{ start: 0, end: plays.length, why }];
  if (playbook.lock && !options.check) return whole(`the playbook has the lock "${playbook.lock.name}"`);
  if (options.startAtTask !== undefined) return whole('the run starts at a task');
  const merged: Stretch[] = [];
  const found = plays.flatMap((play, at) => {
    const { ties, name } = play;
    if (ties.why === undefined) return [];
    const group = play.play.branches?.[0]?.parallel;
    const names = new Set([...play.hosts.map((host) => host.name), ...ties.others]);
    const isJoined = (other: TiedPlay) =>
      ties.hasResults ||
      (ties.isShared && other.ties.isShared) ||
      (ties.writesHere && (other.ties.readsHere || other.ties.writesHere)) ||
      (group !== undefined && other.play.branches?.[0]?.parallel === group) ||
      // It needs what check mode has predicted for these hosts.
      (options.check === true &&
        (other.ties.others.size > 0 || other.hosts.some((host) => names.has(host.name))));
    // Preflight gates are checked before the first change of the run.
    const start = ties.hasPreflight ? 0 : at;
    return { start, end: Math.max(at, plays.findLastIndex(isJoined)) + 1, why: `play "${name}" ${ties.why}` };
  });
  for (const stretch of found.toSorted((one, other) => one.start - other.start)) {
    const last = merged.at(-1);
    if (last && stretch.start < last.end) last.end = Math.max(last.end, stretch.end);
    else merged.push(stretch);
  }
  return merged;
}

function spanOf(
  { start, end, why }: Stretch,
  plays: readonly TiedPlay[],
  { options, locked }: PreparedRun,
  otherwise: string,
): Span {
  const hosts = plays
    .slice(start, end)
    .flatMap(({ hosts, ties }) => [
      ...hosts,
      ...[...ties.others].flatMap((name) => options.inventory.hosts.get(name) ?? []),
    ]);
  const contacted = [...hosts, ...(options.check ? [] : locked)].filter((host) => !isController(host));
  const queues = [...new Set(contacted.map((host) => queueOf(host, otherwise)))];
  if (queues.length > 1) throw new PlayError(acrossZones(why, queues));
  return { end, why, queue: queues[0] ?? otherwise };
}
