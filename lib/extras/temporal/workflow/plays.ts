import { BatchLoop, type BatchWork, warnOfStop } from '../../../run/schedule/batch-loop.ts';
import type { AllowedCode } from '../../../validation/rules/warning-codes.ts';
import {
  acrossZones,
  commonestQueue,
  type Outline,
  type PlayOutline,
  positionsOf,
  RESULT_AFFINITY,
  type Span,
  unslicedWarning,
} from '../protocol.ts';
import { stopped } from './calls.ts';
import { type Host, jobsOf, RunningBatch, slices } from './slices.ts';
import type { Waves } from './waves.ts';

/** Runs the plays in order: each in slices, by the rules of a local run, or with others as a span on one worker. */
export async function runPlays(waves: Waves): Promise<void> {
  const { outline, failed, emit } = waves;
  const plays = outline.plays.map((play) => ({
    play: play.name,
    hosts: hostsOf(play, outline).map(({ name }) => name),
  }));
  waves.outcomes.listen({ type: 'run', playbook: '', check: outline.isCheck, plays });
  if (waves.tie !== undefined)
    return void (await runSpan(
      waves,
      0,
      { end: plays.length, why: waves.tie, queue: outline.queue ?? '' },
      false,
    ));
  let isOver = false;
  let next = 0;
  for (const [index, play] of outline.plays.entries()) {
    if (index < next) continue;
    const hosts = hostsOf(play, outline);
    const isSkipped: boolean = isOver && !play.play.always;
    const span: Span | undefined =
      play.span ?? (isSkipped ? undefined : await spanOf(waves, index, play, hosts));
    next = span?.end ?? index + 1;
    if (span !== undefined) isOver = await runSpan(waves, index, span, isOver);
    else if (!isSkipped) {
      const batchedPlay = {
        ...play,
        play: { ...play.play, allow: [...(play.play.allow ?? []), ...absentRules(outline)] },
        hosts,
        readsAll: outline.isDrift,
        batches: batchesOf(hosts, play.batches),
      };
      const later = () =>
        outline.plays.slice(next).map((each) => ({ ...each, hosts: hostsOf(each, outline) }));
      const batchLoop = new BatchLoop(batchedPlay, batchWork(waves, index, play), failed);
      if ((await batchLoop.run(isOver ? () => [] : later)) || isOver) continue;
      isOver = true;
      warnOfStop(play.name, outline.plays.slice(next), emit);
    }
  }
}

/** The rules that a run of a release before 0.6.0 did not have. Its history replays only with the same decisions. */
function absentRules({ format, strict = false }: Outline): readonly AllowedCode[] {
  if (format !== undefined || Number(strict) >= 3) return [];
  return strict === 2 ? ['change-after-failure'] : ['change-after-failure', 'failed-play'];
}

/** The span of a play whose tasks, with the facts of the hosts, turn out to tie them together. */
async function spanOf(
  waves: Waves,
  index: number,
  play: PlayOutline,
  all: readonly Host[],
): Promise<Span | undefined> {
  if (!play.needsFacts) return undefined;
  const { outline, failed } = waves;
  const hosts = all.filter(({ name }) => play.play.always || !failed.has(name));
  const jobs = slices(waves, hosts, {
    kind: 'survey',
    play: index,
    ...(play.needsFailedHosts && { removed: [] }),
  });
  const { tie: affinity } = await waves.run(`facts for ${play.name}`, jobs);
  if (affinity === undefined) return undefined;
  // Later plays need what check mode predicts for this one.
  const end = outline.isCheck || affinity === RESULT_AFFINITY ? outline.plays.length : index + 1;
  const others = outline.plays.slice(index + 1, end).flatMap((each) => hostsOf(each, outline));
  const queues = [...hosts, ...others].map(({ queue }) => queue);
  const why = `play "${play.name}" ${affinity}`;
  const [queue, distinct] = [commonestQueue(queues), [...new Set(queues)]];
  const hasRelays = play.once !== undefined;
  if (queue !== undefined && (hasRelays || distinct.length === 1)) return { end, why, queue };
  throw stopped(acrossZones(why, distinct), waves.takeEvents());
}

/** @returns whether only plays with `always` may follow */
async function runSpan(
  waves: Waves,
  play: number,
  { end, why, queue, isReported }: Span,
  isOver: boolean,
): Promise<boolean> {
  const { outline, failed, reached, emit } = waves;
  const plays = outline.plays.slice(play, end);
  if (isOver && !plays.some((each) => each.play.always)) return true;
  const names = plays.map(({ name }) => `"${name}"`).join(', ');
  if (!isReported) emit({ type: 'warning', code: 'temporal-parallelism', text: unslicedWarning(plays, why) });
  const all = new Set(plays.flatMap((each) => hostsOf(each, outline).map(({ name }) => name)));
  const hosts = [...all];
  const work = {
    kind: 'span',
    play,
    end,
    removed: [...failed],
    reached: hosts.filter((host) => reached.has(host)),
    isOver,
  } as const;
  const result = await waves.run(names, [{ queue, hosts, work }]);
  // The part has reported which hosts did not finish these plays.
  for (const { name } of plays) waves.outcomes.listen({ type: 'play-end', play: name });
  for (const host of result.failed) failed.add(host);
  return result.isOver ?? false;
}

function batchWork(waves: Waves, index: number, play: PlayOutline): BatchWork<Host> {
  const { emit, outline } = waves;
  let current: RunningBatch | undefined;
  return {
    emit,
    // A play with gates is in a span.
    gates: async () => true,
    // Asked directly after the batch in which the host has failed.
    wasReached: () => current?.hasReached ?? false,
    async batch(hosts, { mayFail, later }) {
      const batch = new RunningBatch(waves, play.name, hosts);
      const { failed, ignored } = batch;
      current = batch;
      const counted = () => failed.size - ignored.length;
      const ordered = (names: ReadonlySet<string>) =>
        hosts.flatMap(({ name }) => (names.has(name) ? name : []));
      const isOne = slices(waves, hosts, { kind: 'steps', play: index }).length === 1;
      const ranges = isOne
        ? [undefined]
        : stepRanges(play, mayFail !== undefined || play.needsFailedHosts === true);
      for (const [at, steps] of ranges.entries()) {
        const known = play.needsFailedHosts && {
          removed: [...(play.play.always ? [] : waves.failed), ...failed],
        };
        const jobs = await jobsOf(waves, play, batch, {
          kind: 'steps',
          play: index,
          steps,
          isRest: later,
          ...known,
        });
        // As in a local run, all hosts are connected, however many are unreachable.
        const isLimited = mayFail !== undefined && steps?.[1] !== 0;
        const result = await batch.run(jobs, isLimited ? mayFail - counted() : undefined);
        if (counted() <= (mayFail ?? counted())) continue;
        const unfinished = at < ranges.length - 1 ? batch.left().map(({ name }) => name) : result.unfinished;
        return { failed: ordered(failed), ignored, unfinished: ordered(new Set(unfinished)) };
      }
      return { failed: ordered(failed), ignored, unfinished: [] };
    },
    async undo(hosts) {
      if (play.undo === undefined || outline.isCheck) return;
      const name = play.undo;
      emit({ type: 'play', play: name, hosts: hosts.map((host) => host.name) });
      const batch = new RunningBatch(waves, name, hosts);
      await batch.run(await jobsOf(waves, play, batch, { kind: 'undo', play: index }));
      emit({ type: 'play-end', play: name });
    },
  };
}

/** The steps between two barriers. @param connectsFirst adds a range without steps: unreachable hosts count before any change */
function stepRanges(
  { barriers }: PlayOutline,
  connectsFirst: boolean,
): readonly (readonly [number, number])[] {
  const ranges = barriers.slice(1).map((end, at) => [barriers[at] ?? 0, end] as const);
  return connectsFirst || ranges.length === 0 ? [[0, 0], ...ranges] : ranges;
}

function hostsOf(play: PlayOutline, { hosts, queues, zones }: Outline): readonly Host[] {
  return positionsOf(play).map((at) => ({ name: hosts[at] ?? '', queue: queues[zones[at] ?? 0] ?? '' }));
}

function batchesOf(hosts: readonly Host[], sizes: readonly number[]): readonly (readonly Host[])[] {
  let end = 0;
  return sizes.map((size) => {
    end += size;
    return hosts.slice(end - size, end);
  });
}
