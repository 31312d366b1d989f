import { featuresWith } from '../../../features/index.ts';
import type { Listener } from '../../../model/results/events.ts';
import type { Feature, Features } from '../../../run/feature.ts';
import { closeRunning, openRunning, type RunSetup, runEvent } from '../../../run/open-running.ts';
import type { Connect } from '../../../run/options.ts';
import { HostOutcomes } from '../../../run/outcomes.ts';
import type { PlannedPlay } from '../../../run/prepare/plan.ts';
import { type PlannedStep, plannedStepsOf } from '../../../run/prepare/steps/planned-step.ts';
import { previewOf } from '../../../run/prepare/steps/preview.ts';
import { hostsByName } from '../../../run/schedule/hosts/shells.ts';
import { targetsOf } from '../../../run/schedule/leases/targets.ts';
import { PlayBatch } from '../../../run/schedule/play-batch.ts';
import { runSteps } from '../../../run/schedule/play-run.ts';
import { runPlays } from '../../../run/schedule/run-plays.ts';
import type { Running } from '../../../run/schedule/running.ts';
import { stopOf } from '../../../run/stop.ts';
import { errorIn } from '../../../run/summary.ts';
import { Tally } from '../../../run/tally.ts';
import { unreachableError } from '../../../util/errors.ts';
import type { Part, PartResult, SliceWork, SpanWork } from '../protocol.ts';
import { MAX_ERRORS } from '../summary.ts';
import { PEER_FACTS_AFFINITY } from './affinity.ts';
import type { Identity } from './attempt.ts';
import { type Contacts, failedBefore } from './batches.ts';
import { unwatched } from './environment-reads.ts';
import { EarlyNotices, notesOf, readLeftovers } from './leftovers.ts';
import type { Permits } from './permits.ts';
import type { Loaded } from './project.ts';
import { type Zone, zoneConnections } from './routes.ts';
import { among, type Found, runSlice } from './slice.ts';

/** Where a part runs, and where its events go. */
export interface Site {
  /** Without it, all hosts are contacted directly. */
  readonly zone: Zone | undefined;
  /** Without them, the part claims its own hosts. */
  readonly permits?: Permits | undefined;
  /** Missing if no other part runs at the same time. */
  readonly owner: Identity | undefined;
  readonly signal: AbortSignal;
  readonly listener: Listener;
  /** Keeps the attempts of its activity apart. */
  readonly feature: Feature;
  readonly setup: RunSetup;
  readonly contacts: Contacts;
}

/** Runs a part on its hosts. Its last event is a recap of these. @throws PlayError that has stopped it, but no interrupt */
export async function runPart(
  {
    prepared,
    ticket,
    forks,
  }: Pick<Loaded, 'prepared' | 'forks'> & { ticket: Pick<Loaded['ticket'], 'queue' | 'id' | 'code'> },
  { work, drifted }: Pick<Part, 'work' | 'drifted'>,
  { zone, permits, owner, signal, listener, feature, setup, contacts: { reached, absent } }: Site,
): Promise<PartResult> {
  const tally = new Tally();
  const outcomes = new HostOutcomes();
  const errors: NonNullable<PartResult['errors']>[number][] = [];
  const counted: Listener = (event) => {
    tally.listen(event);
    outcomes.listen(event);
    const error = errors.length < MAX_ERRORS && errorIn(event);
    if (error) errors.push({ kind: error.kind, code: error.code, host: error.host });
    if (work.kind !== 'survey') listener(event);
  };
  const { plays } = prepared;
  if (work.kind === 'span') {
    // The hosts that never start belong to the result too.
    const start = runEvent({ ...prepared, plays: plays.slice(work.play, work.end) });
    tally.listen(start);
    outcomes.listen(start);
  }
  const connections = zone ? zoneConnections(prepared, zone) : prepared.connections;
  let peerAffinity: string | undefined;
  const connect: Connect = async (host, signal) => {
    if (absent.has(host.name)) throw failedBefore(host.name, true);
    if (work.kind !== 'survey' || !isInOtherSlice(host.name, work, plays))
      return unwatched(() => connections.route(host).open(signal));
    peerAffinity = PEER_FACTS_AFFINITY;
    throw unreachableError('it belongs to another slice', { code: 'connection-settings' });
  };
  const options = { ...prepared.options, connect };
  const sliced = work.kind === 'span' ? {} : { forks };
  const isWhole = work.kind === 'span' && plays.slice(work.play, work.end).length === plays.length;
  const early = new EarlyNotices(options);
  const reading: Feature = { session: (host) => ({ opened: (session) => early.read(session, host) }) };
  const features = featuresWith(feature, early.isNeeded && !isWhole ? reading : {});
  const running = openRunning({ ...prepared, connections, options }, features, counted, signal, {
    ...setup,
    // An earlier attempt has already waited for these hosts.
    mayWaitFor: (host) => !absent.has(host),
    isPart: true,
    ...sliced,
  });
  const names =
    work.kind === 'span' ? [...new Set(plays.slice(work.play, work.end).flatMap(namesIn))] : work.hosts;
  let found: Found = {};
  let ending: Pick<PartResult, 'notes' | 'isComplete'> = {};
  let claimed: Pick<PartResult, 'stamps' | 'delegates'> | undefined;
  const runPlayWork = async (work: SliceWork | SpanWork) => {
    // Diffs must mask the files to which other parts write secrets.
    for (const plannedStep of options.diff ? plays.flatMap((play) => plannedStepsOf(play, running)) : [])
      await previewOf(plannedStep, among(plannedStep.planned, names), 'files');
    if (options.check && work.kind !== 'survey')
      await predictAgain(plays.slice(0, work.play), drifted, names, running);
    if (work.kind !== 'span') {
      const sliced = plays
        .slice(work.play, work.play + 1)
        .map((each) => ({ ...each, hosts: among(each, names) }));
      if (!permits) running.pool.admission.expect({ targets: () => targetsOf(sliced, running) });
      found = await runSlice(work, running, { code: ticket.code ?? {}, owner, feature });
    } else
      await features.run(running, async () => {
        found = await runSpan(
          plays,
          { ...work, reached: [...work.reached, ...reached] },
          running,
          features,
          permits !== undefined,
        );
      });
  };
  try {
    await (work.kind === 'leftovers' ? readLeftovers(work, running) : runPlayWork(work));
  } catch (thrown) {
    if (!running.options.signal?.aborted) throw thrown;
  } finally {
    const isAborted = running.options.signal?.aborted;
    const isComplete =
      work.kind === 'leftovers' ? work.isComplete : tally.exitCode === 0 || work.kind === 'survey';
    if (work.kind !== 'leftovers' && !isWhole) ending = { notes: notesOf(work, running, early), isComplete };
    // These changes have only waited for the claims.
    if (permits?.hasPermitted === false)
      for (const ref of tally.inProgress) counted({ type: 'applied', ...ref });
    claimed = await permits?.handOver(running.pool.admission);
    await closeRunning(running, features, ending.notes ? 'part' : isComplete && !isAborted);
  }
  const stop = stopOf(running.options.signal);
  if (stop) throw stop;
  const { pool, tags, omissions } = running;
  const hosts = tally.recap((host) => pool.roundTrips(host));
  counted({ type: 'recap', exitCode: tally.exitCode, durationMs: 0, hosts });
  return {
    ...{ failed: [], unfinished: [], ...found, tie: found.tie ?? peerAffinity },
    unreached: names.filter((host) => pool.roundTrips(host) === 0 && !reached.has(host)),
    ...ending,
    ...claimed,
    drifted: options.check ? tally.drifted : [],
    exitCode: work.kind === 'survey' ? 0 : tally.exitCode,
    tags: { known: tags.known, hasSeenTasks: tags.hasSeenTasks },
    mistake: omissions.mistake,
    outcomes: outcomes.encode(names),
    ...(errors.length > 0 && { errors }),
  };
}

function isInOtherSlice(host: string, { play, hosts }: SliceWork, plays: readonly PlannedPlay[]): boolean {
  const planned = plays[play];
  return planned !== undefined && hostsByName(planned).has(host) && !hosts.includes(host);
}

async function runSpan(
  plays: readonly PlannedPlay[],
  work: SpanWork,
  running: Running,
  features: Features,
  isClaimedElsewhere: boolean,
): Promise<Found> {
  const removed = new Set(work.removed);
  const others = {
    removed,
    isOver: work.isOver,
    reached: new Set(work.reached),
    later: plays.slice(work.end),
    isClaimedElsewhere,
  };
  const isOver = await runPlays(plays.slice(work.play, work.end), running, features, others);
  return { failed: [...removed], isOver };
}

/** Check mode needs what it has predicted in earlier plays. That is no data, so it is predicted again, without events. */
async function predictAgain(
  earlier: readonly PlannedPlay[],
  drifted: readonly string[],
  names: readonly string[],
  running: Running,
): Promise<void> {
  const changing = new Set(drifted);
  const wanted = names.filter((host) => changing.has(host));
  for (const planned of earlier) {
    const hosts = among(planned, wanted);
    const hasFirst = ({ includes }: PlannedStep) => hosts.find(includes) === planned.hosts.find(includes);
    if (hosts.length > 0)
      await runSteps(new PlayBatch(planned, hosts, { ...running, emit() {} }, { hasFirst }), featuresWith());
  }
}

function namesIn({ hosts }: PlannedPlay): readonly string[] {
  return hosts.map(({ name }) => name);
}
