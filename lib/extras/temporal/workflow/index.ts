// The workflow of a run. It runs in Temporal's sandbox, so what it imports must not load a module of Node.js.

import {
  ActivityFailure,
  ApplicationFailure,
  ContinueAsNew,
  defineQuery,
  defineSignal,
  setHandler,
  workflowInfo,
} from '@temporalio/workflow';
import { EXIT } from '../../../model/results/exit-code.ts';
import { conclude } from '../../../run/conclude.ts';
import { errorsFor, type ResultSummary } from '../../../run/summary.ts';
import { someOf } from '../../../util/text/some-of.ts';
import { Pages, pageOf } from '../pages.ts';
import {
  DEFAULT_QUEUE,
  EVENTS,
  FAILURE,
  type Failure,
  LATE,
  type Outcomes,
  type Outline,
  PAGE,
  type Page,
  RECORDS,
  type Submission,
  TICKET,
  ticketName,
  VERSION,
} from '../protocol.ts';
import { expandHosts } from '../ranges.ts';
import { storedSummary } from '../summary.ts';
import { control, copyPages, stopped } from './calls.ts';
import { RunClaims } from './claims.ts';
import { runPlays } from './plays.ts';
import { judgeLeftovers } from './slices.ts';
import { type Progress, type StoredProgress, Waves } from './waves.ts';

export { tsPlayMailbox, tsPlayRelay } from './relay.ts';

/** How many names of hosts the message of a failure has. */
const MOST_NAMES = 10;

/**
 * Runs a request. It fails if the exit code is not 0, with the summary as the first detail of the failure.
 * @param progress only from the workflow itself, when it continues with a new history
 */
export async function tsPlay(submission: Submission, progress?: StoredProgress): Promise<ResultSummary> {
  // Clients read these signals from the history.
  for (const name of [EVENTS, RECORDS]) setHandler(defineSignal(name), () => {});
  const late = new Map<string, Outcomes>();
  setHandler(defineSignal<[string, Outcomes]>(LATE), (attempt, outcomes) => void late.set(attempt, outcomes));
  setHandler(defineQuery<Outcomes | undefined, [string]>(LATE), (attempt) => late.get(attempt));
  if (typeof submission?.request !== 'object' || (submission.version ?? VERSION) !== VERSION)
    throw stopped({
      kind: 'input',
      what: `the input of the workflow is not a request of version ${VERSION}`,
      next: 'write {"request": {"playbook": "site.ts", "inventory": "inventory.yml"}}',
    });

  const pages = new Pages();
  setHandler(defineSignal<[Page]>(PAGE), pages.add);
  if (progress && 'pages' in progress.outline) await copyPages(submission, progress.outline);
  const waves = await runAll(
    submission,
    progress ? restored(progress, pages) : await planned(submission, pages),
  );
  const { drifted, failed, mistake } = waves;
  const hasDrift = submission.request.drift === true && drifted.size > 0;
  const exitCode = conclude({ exitCode: waves.exitCode, hasDrift, tags: waves.tags, mistake }, waves.emit);
  const ending = { ...summaryOf(waves, exitCode), events: waves.takeEvents() };
  if (exitCode === EXIT.ok) return ending;
  const parts = [
    `exit code ${exitCode}`,
    ...named('not finished', failed),
    ...named('drift', hasDrift ? drifted : []),
  ];
  throw ApplicationFailure.nonRetryable(parts.join('; '), FAILURE, ending);
}

/** Runs the plays, with the claims of their hosts from before the first change until the end. */
async function runAll(submission: Submission, from: Progress): Promise<Waves> {
  const claims = from.outline.isCheck ? undefined : new RunClaims(submission, from.outline, from.claims);
  let waves = new Waves(submission, from, claims);
  const work = () => runPlays(waves).then(() => judgeLeftovers(waves));
  try {
    if (claims === undefined) await work();
    else
      for (let host = await claims.during(work); host; host = await claims.during(work))
        waves = waves.again(host);
  } catch (thrown) {
    if (!(thrown instanceof ContinueAsNew)) await claims?.release();
    throw withUnfinishedHosts(thrown, waves);
  }
  await claims?.release();
  return waves;
}

/** Adds the hosts to the failure of a run that no worker continues. */
function withUnfinishedHosts(thrown: unknown, waves: Waves): unknown {
  const cause = thrown instanceof ActivityFailure ? thrown.cause : undefined;
  const { error } = ((cause instanceof ApplicationFailure && cause.details?.[0]) || {}) as Partial<Failure>;
  if (error?.code !== 'no-worker') return thrown;
  const hosts = waves.jobs.flatMap((job) => job.hosts);
  // The result of a part would have said that its hosts have started.
  for (const host of hosts) waves.outcomes.listen({ type: 'role', play: '', role: '', host, tasks: [] });
  const summary = summaryOf(waves, EXIT.failed);
  const what = [error.what, ...named('not finished', hosts)].join('; ');
  const errors = [
    { kind: error.kind, code: error.code, what },
    ...(waves.errors.length > 0 ? summary.errors : []),
  ];
  const ending = { ...summary, errors, error: { ...error, what }, events: waves.takeEvents() };
  return ApplicationFailure.nonRetryable(what, FAILURE, ending);
}

function summaryOf({ outcomes, outline, errors, mistake }: Waves, exitCode: number): ResultSummary {
  outcomes.listen({ type: 'recap', exitCode, durationMs: 0, hosts: {} });
  const reported = errors.map((error) => ({
    ...error,
    what: 'the message is encrypted: ts-play attach shows it',
  }));
  return storedSummary(
    exitCode,
    outline.hosts.map((host) => [host, outcomes.of(host)]),
    errorsFor(exitCode, reported, mistake ?? 'no task has the requested tags'),
  );
}

function restored({ outline: stored, ...rest }: StoredProgress, pages: Pages): Progress {
  const outline = pages.outline(stored);
  serveTicket(outline);
  return { ...expandHosts(rest, outline.hosts), outline };
}

function serveTicket({ ticket }: Outline): void {
  setHandler(defineQuery<string, [number?]>(TICKET), (page) =>
    page === undefined ? ticket : pageOf(ticket, page),
  );
}

/** Has a worker plan the run, and makes sure that each zone has one before the first change. */
async function planned(submission: Submission, pages: Pages): Promise<Pick<Progress, 'outline' | 'tie'>> {
  const { taskQueue } = workflowInfo();
  const result = await control(submission, taskQueue, (on) => on.tsPlayPlan(submission, taskQueue));
  const outline = pages.outline(result.outline);
  serveTicket(outline);
  // The SDK replays a history on a queue of its own, and outlines of earlier releases don't name theirs.
  const own = outline.queue ?? (taskQueue.startsWith('fake_replay_queue') ? DEFAULT_QUEUE : taskQueue);
  const others = outline.queues.filter((queue) => queue !== own);
  const checks = await Promise.all(
    others.map((queue) => control(submission, queue, (on) => on.tsPlayCheck(ticketName(outline)))),
  );
  const queue = others.find((_, at) => checks[at]?.hasOtherValues);
  return {
    outline,
    tie: queue && `the playbook computes other values on a worker of the task queue "${queue}"`,
  };
}

function named(label: string, hosts: Iterable<string>): readonly string[] {
  const all = [...hosts].sort();
  return all.length === 0 ? [] : [`${label}: ${someOf(all, MOST_NAMES)}`];
}
