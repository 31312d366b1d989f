import type { InventoryHost } from '../../inventory/inventory.ts';
import type { Listener } from '../../model/results/events.ts';
import type { AroundTask } from '../../run/converge/outcome.ts';
import { closeRunning, openRunning, type RunHooks } from '../../run/open-running.ts';
import type { Connect } from '../../run/options.ts';
import type { PlannedPlay } from '../../run/prepare/plan.ts';
import { findSecretFiles } from '../../run/prepare/steps/offline-layout.ts';
import { hasReadActiveHosts } from '../../run/prepare/steps/run-vars.ts';
import { withLock } from '../../run/schedule/hosts/lock.ts';
import { PlayBatch } from '../../run/schedule/play-batch.ts';
import { runBatch, runSteps, selectedTasks } from '../../run/schedule/play-run.ts';
import { undoBatch } from '../../run/schedule/roll-work.ts';
import { runPlays } from '../../run/schedule/run-plays.ts';
import type { Running } from '../../run/schedule/running.ts';
import { stopOf } from '../../run/stop.ts';
import { Tally } from '../../run/tally.ts';
import { PlayError } from '../../util/errors.ts';
import {
  type Part,
  type PartResult,
  QUEUE_VARIABLE,
  RESULT_TIE,
  type SliceWork,
  type SpanWork,
} from '../protocol.ts';
import { isController, queueOf } from '../zones.ts';
import { type Contacts, failedBefore } from './batches.ts';
import type { Loaded } from './project.ts';
import { tieOf } from './ties.ts';

type Found = Partial<Pick<PartResult, 'failed' | 'ignored' | 'unfinished' | 'isOver' | 'tie'>>;

/** Where a part runs, and where its events go. */
export interface Site {
  /** The task queue that it came from. Without it, all hosts are contacted. */
  readonly queue?: string;
  readonly signal: AbortSignal;
  readonly listener: Listener;
  readonly hooks: RunHooks;
  readonly contacts: Contacts;
}

/** Runs a part on its hosts. Its last event is a recap of these. @throws PlayError that has stopped it, but no interrupt */
export async function runPart(
  {
    prepared,
    ticket,
    forks,
  }: Pick<Loaded, 'prepared' | 'forks'> & { ticket: Pick<Loaded['ticket'], 'queue' | 'id'> },
  { work, drifted }: Pick<Part, 'work' | 'drifted'>,
  { queue, signal, listener, hooks, contacts: { reached, absent } }: Site,
): Promise<PartResult> {
  const tally = new Tally();
  const counted: Listener = (event) => {
    tally.listen(event);
    if (work.kind !== 'survey') listener(event);
  };
  const connect: Connect = async (host, signal) => {
    if (absent.has(host.name)) throw failedBefore(host.name, true);
    const own = queue === undefined || isController(host) ? queue : queueOf(host, ticket.queue);
    if (own === queue) return prepared.connections.route(host).open(signal);
    // In another network, its address may be that of another machine.
    throw new PlayError({
      kind: 'unreachable',
      what: `its ${QUEUE_VARIABLE} is ${own}, but this work runs on a worker of ${queue}`,
    });
  };
  const sliced = work.kind === 'span' ? {} : { forks, around: withoutTies(hooks.around) };
  const options = { ...prepared.options, connect };
  const running = openRunning({ ...prepared, options }, counted, signal, { ...hooks, ...sliced });
  const { plays } = prepared;
  const names = work.kind === 'span' ? plays.slice(work.play, work.end).flatMap(namesIn) : work.hosts;
  let found: Found = {};
  try {
    if (options.diff) await findSecretFiles(onlyOn(plays, names), running);
    if (options.check && work.kind !== 'survey')
      await predictAgain(plays.slice(0, work.play), drifted, names, running);
    if (work.kind !== 'span') found = await runSlice(plays, work, running);
    else
      await withLock(running, async () => {
        found = await runSpan(plays, { ...work, reached: [...work.reached, ...reached] }, running);
      });
  } catch (thrown) {
    if (!running.options.signal?.aborted) throw thrown;
  } finally {
    await closeRunning(running);
  }
  const stop = stopOf(running.options.signal);
  if (stop) throw stop;
  const { pool, tags, omissions } = running;
  const hosts = tally.recap((host) => pool.roundTrips(host));
  counted({ type: 'recap', exitCode: tally.exitCode, durationMs: 0, hosts });
  return {
    ...{ failed: [], unfinished: [], ...found },
    unreached: [...new Set(names)].filter((host) => pool.roundTrips(host) === 0 && !reached.has(host)),
    drifted: Object.entries(options.check ? hosts : {}).flatMap(([host, { changed, unknown }]) =>
      changed + unknown > 0 ? host : [],
    ),
    exitCode: work.kind === 'survey' ? 0 : tally.exitCode,
    tags: { known: tags.known, hasSeenTasks: tags.hasSeenTasks },
    mistake: omissions.mistake,
  };
}

async function runSlice(plays: readonly PlannedPlay[], work: SliceWork, running: Running): Promise<Found> {
  const { kind, steps, mayFail, isRest } = work;
  const planned = plays[work.play];
  if (planned === undefined) throw new RangeError(`no play ${work.play}`);
  const hosts = among(planned, new Set(work.hosts));
  const batch = new PlayBatch(
    planned,
    hosts,
    { ...running, removed: new Set(work.removed) },
    { steps, mayFail, isRest },
  );
  if (kind === 'steps') return runBatch(batch);
  const undo = undoBatch(planned, hosts, running);
  if (kind === 'undo') return runBatch(undo);
  const tasks = [
    ...(await selectedTasks(batch)),
    ...(running.options.check ? [] : await selectedTasks(undo)),
  ];
  const ties = [
    ...tasks.map(tieOf),
    hasReadActiveHosts(planned) && !work.removed ? 'reads ansible_play_hosts and facts' : undefined,
  ];
  return { tie: ties.includes(RESULT_TIE) ? RESULT_TIE : ties.find(Boolean) };
}

async function runSpan(plays: readonly PlannedPlay[], work: SpanWork, running: Running): Promise<Found> {
  const removed = new Set(work.removed);
  const others = {
    removed,
    isOver: work.isOver,
    reached: new Set(work.reached),
    later: plays.slice(work.end),
  };
  const isOver = await runPlays(plays.slice(work.play, work.end), running, others);
  return { failed: [...removed], isOver };
}

/** Check mode needs what it has predicted in earlier plays. That is no data, so it is predicted again, without events. */
async function predictAgain(
  earlier: readonly PlannedPlay[],
  drifted: readonly string[],
  names: readonly string[],
  running: Running,
): Promise<void> {
  const own = new Set(names);
  const wanted = new Set(drifted.filter((host) => own.has(host)));
  for (const planned of wanted.size === 0 ? [] : earlier) {
    const hosts = among(planned, wanted);
    if (hosts.length > 0)
      await runSteps(new PlayBatch(planned, hosts, { ...running, emit() {}, around: undefined }));
  }
}

/** A tie that appears only after a change can't hold in a slice. */
function withoutTies(around: Running['around']): NonNullable<Running['around']> {
  return (...given) => {
    const inner = around?.(...given);
    const guarded: AroundTask = (task, work) => {
      const tie = tieOf(task);
      if (tie === undefined) return inner?.task(task, work) ?? work();
      const what = `the play runs in slices, but now ${tie}`;
      const error = new PlayError({
        kind: 'failed',
        what,
        next: 'run the playbook again, or move the task to a play of its own',
      });
      return Promise.resolve({ status: 'failed', changes: [], error });
    };
    return { ...inner, task: guarded };
  };
}

function namesIn({ hosts }: PlannedPlay): readonly string[] {
  return hosts.map(({ name }) => name);
}

function among({ hosts }: PlannedPlay, names: ReadonlySet<string>): readonly InventoryHost[] {
  return hosts.filter(({ name }) => names.has(name));
}

function onlyOn(plays: readonly PlannedPlay[], names: readonly string[]): readonly PlannedPlay[] {
  const wanted = new Set(names);
  return plays.map((planned) => ({ ...planned, hosts: among(planned, wanted) }));
}
