// The activity `runPlaybook`, in the process of its run.

import PQueue from 'p-queue';
import { withEarlierRuns } from '../../../features/resume/earlier-runs.ts';
import { prepareRun } from '../../../features/run.ts';
import { perform, type RequestResult } from '../../../job/perform.ts';
import type { Listener, RunEvent } from '../../../model/results/events.ts';
import type { RunRequest } from '../../../model/results/run-request.ts';
import { conclude } from '../../../run/conclude.ts';
import { redacting } from '../../../run/emit.ts';
import { runEvent } from '../../../run/open-running.ts';
import type { PreparedRun } from '../../../run/prepare/check-input.ts';
import { TagBook } from '../../../run/prepare/steps/tag-book.ts';
import { resultOf } from '../../../run/result.ts';
import { interruptible } from '../../../util/interrupt.ts';
import { runRedactor } from '../../../util/secrets/redact.ts';
import { codeOf } from '../fingerprint.ts';
import { own } from '../project-files.ts';
import type { CodeTraits } from '../protocol.ts';
import { type PlaybookSummary, storedSummary } from '../summary.ts';
import { packValues } from '../values.ts';
import type { Attempt } from './attempt.ts';
import { attemptPart } from './attempt-part.ts';
import { traitsOf } from './code/traits.ts';
import { snapshotOfActivity } from './kept/snapshot.ts';
import { OwnClaims } from './own-claims.ts';
import type { OwnRun } from './project.ts';

/** How many characters of each text a summary has. */
const MAX_CHARACTERS = 1000;

/** Runs a request on this one worker, and writes its journal and its reports here. @throws OtherCode, or PlayError */
export async function wholeRun(run: OwnRun, request: RunRequest, attempt: Attempt): Promise<PlaybookSummary> {
  const { checkpoint, signal } = attempt;
  const load = async () => {
    const snapshot = snapshotOfActivity(attempt.info);
    run.inputs.first = checkpoint.inputs;
    const job = await run.open(request, checkpoint.fingerprint, snapshot);
    for (const field of ['journal', 'report', 'junit'] as const)
      if (request[field]) own(field, request[field]);
    // Each worker has other journals, but all attempts need the same batches.
    const options = withEarlierRuns(job.options, { failed: [] });
    const prepared = await run.inputs.observe('prepare', () => prepareRun(job.playbook, options));
    const difference = await run.differenceFrom(checkpoint.values, prepared);
    if (difference !== undefined) throw run.otherValues(difference);
    checkpoint.values ??= packValues(await run.defineValues(prepared));
    checkpoint.inputs ??= run.recordInputs(prepared);
    checkpoint.fingerprint ??= await run.keep(job.request, prepared);
    run.store(snapshot);
    return { job, prepared };
  };
  const { job, prepared } = await interruptible(signal, load);
  const code = traitsOf(codeOf(job.request));
  const work = (emit: Listener) => emitRun(run, prepared, code, attempt, emit).finally(() => attempt.save());
  const execute: NonNullable<typeof job.execute> = (_, { onEvent }) => resultOf([onEvent], undefined, work);
  return summaryOf(await perform({ ...job, execute }, {}));
}

/** Emits all events of a run, from `run` to `recap`. */
async function emitRun(
  run: OwnRun,
  prepared: PreparedRun,
  code: CodeTraits,
  attempt: Attempt,
  emit: Listener,
): Promise<void> {
  const began = performance.now();
  const { options, plays, warnings } = prepared;
  const shown = redacting(emit, runRedactor());
  for (const event of [runEvent(prepared), ...warnings.events]) shown(event);
  if (attempt.number > 1)
    emit({
      type: 'warning',
      code: 'temporal-takeover',
      text: 'a worker was lost or has left; the output and diffs of its tasks are missing',
    });
  let hosts: Extract<RunEvent, { type: 'recap' }>['hosts'] = {};
  const listener: Listener = (event) => {
    if (event.type === 'recap') hosts = event.hosts;
    else emit(event);
  };
  const work = { kind: 'span', play: 0, end: plays.length, removed: [], reached: [], isOver: false } as const;
  const name = attempt.info.activityId.replaceAll(/\W/g, '-');
  const claims = options.check ? undefined : new OwnClaims({ prepared, ticket: { key: '' } }, attempt);
  const result = await run.withInputs(attempt.checkpoint.inputs, () =>
    attemptPart(
      { prepared, forks: new PQueue(), ticket: { queue: '', code } },
      { work, drifted: [] },
      { attempt, files: run.files, name, claims, listener, late: async () => undefined },
    ).finally(() => claims?.close()),
  );
  const tags = new TagBook(options);
  tags.merge(result.tags);
  const hasDrift = options.drift === true && result.drifted.length > 0;
  const exitCode = conclude({ ...result, mistake: result.mistake, hasDrift, tags }, shown);
  emit({ type: 'recap', exitCode, durationMs: Math.round(performance.now() - began), hosts });
}

function summaryOf({ exitCode, hosts, errors }: RequestResult): PlaybookSummary {
  const having = (name: 'changed' | 'unknown' | 'failed' | 'unreachable') =>
    Object.entries(hosts).flatMap(([host, counts]) => (counts[name] > 0 ? host : []));
  const cut = (text: string) => (text.length > MAX_CHARACTERS ? `${text.slice(0, MAX_CHARACTERS)}…` : text);
  const reasons = errors.map(({ kind, code, host, task, what, why }) => ({
    kind,
    code,
    host,
    task,
    what: cut(what),
    why: why && cut(why),
  }));
  const outcomes = Object.entries(hosts).map(([host, { outcome }]) => [host, outcome] as const);
  return {
    ...storedSummary(exitCode, outcomes, reasons),
    changed: having('changed'),
    failed: having('failed'),
    unreachable: having('unreachable'),
    ...(having('unknown').length > 0 && { unknown: having('unknown') }),
  };
}
