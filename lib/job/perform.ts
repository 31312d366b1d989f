import { refuseKeyFile } from '../connection/ssh/vars.ts';
import { execute, prepareRun } from '../features/run.ts';
import { setUnfinishedLookup } from '../features/undo/record/unfinished.ts';
import { hashKey } from '../journal/key.ts';
import type { RunEvent } from '../model/results/events.ts';
import { EXIT } from '../model/results/exit-code.ts';
import type { RunRequest } from '../model/results/run-request.ts';
import { eventError, lastEvents, redacting } from '../run/emit.ts';
import type { RunOptions } from '../run/options.ts';
import { type RunResult, resultOf } from '../run/result.ts';
import { unbegunEvents } from '../run/stop.ts';
import { allEnded } from '../util/all-ended.ts';
import { asPlayError, inputError } from '../util/errors.ts';
import { unlessAborted } from '../util/interrupt.ts';
import { runRedactor } from '../util/secrets/redact.ts';
import { processPath } from '../util/working-directory.ts';
import type { Executor, RequestContext } from './check-request.ts';
import { hider, storedRequest } from './hidden.ts';
import type { Job } from './job.ts';
import { type Recorded, recordsOf } from './records.ts';

/** The result of a run, and what was written about it. */
export interface RequestResult extends RunResult, Recorded {}

/**
 * Opens a job and performs it, within the current run. If the signal aborts before the job is open, nothing is recorded.
 * @param name that of the playbook, or of the file that names it
 * @throws PlayError `input` for mistakes that are found before any host is contacted
 */
export async function performOpened(
  name: string,
  open: () => Promise<Job>,
  context: RequestContext,
): Promise<RequestResult> {
  const job = await unlessAborted(context.signal, open);
  if (job) return perform(job, context);
  const { reporters = [], onEvent, signal } = context;
  const listeners = [...reporters.map((reporter) => reporter.onEvent.bind(reporter)), onEvent];
  const result = await resultOf(listeners, signal, async (emit, stop) => {
    for (const event of unbegunEvents(name, false, stop)) redacting(emit, runRedactor())(event);
  });
  await allEnded(reporters.map((reporter) => reporter.end()));
  return { ...result, unwritten: [] };
}

/**
 * Runs a job within the current run, and records it.
 * @param args the command line, if the run has one
 * @throws PlayError `input` for mistakes that are found before any host is contacted
 */
export async function perform(
  job: Job,
  context: RequestContext,
  args: readonly string[] = [],
): Promise<RequestResult> {
  const { select, ...selecting } = job;
  if (select) {
    const selected = await select((own, onEvent) => perform(own, { ...context, reporters: [], onEvent }));
    return perform({ ...selecting, ...selected }, context, args);
  }
  // The job has the playbook and the inventory, and the run has the vault passwords.
  const {
    reporters = [],
    executor,
    playbook: _playbook,
    inventory: _inventory,
    vault: _vault,
    cwd: _cwd,
    ...passed
  } = context;
  if (executor && job.execute)
    throw inputError("plans are made and applied in this process, so they can't have an executor");
  if (executor === undefined) refuseLogin(job, context);
  const started = Date.now();
  setUnfinishedLookup(async () => (await import('./unfinished.ts')).findUnfinished(job.request, started));
  const records = recordsOf(job, args);
  let isOpen = false;
  const listeners: RunOptions['onEvent'][] = [
    (event) => {
      isOpen = event.type !== 'recap';
      records.onEvent(event);
    },
    ...reporters.map((reporter) => reporter.onEvent.bind(reporter)),
    context.onEvent,
  ];
  let result: RunResult;
  let recorded: Recorded;
  try {
    result = await resultOf(listeners, context.signal, (emit, signal) => {
      const onEvent = (event: RunEvent) => {
        // The command line prints this warning after the recap.
        const text = event.type === 'recap' && args.length === 0 && records.warning();
        if (text) emit({ type: 'warning', code: 'journal', text });
        emit(event);
      };
      // Only plans and journals have hashes.
      const hasHashes = job.execute !== undefined || job.request.journal !== false;
      const options = { ...job.options, ...passed, ...(hasHashes && { hashKey }), onEvent, signal };
      if (executor === undefined) return (job.execute ?? execute)(job.playbook, options);
      return delegate(job, executor, { ...options, onEvent: redacting(onEvent, runRedactor()) });
    });
  } catch (thrown) {
    if (isOpen) for (const event of lastEvents(asPlayError(thrown, 'failed'))) records.onEvent(event);
    throw thrown;
  } finally {
    try {
      await allEnded(reporters.map((reporter) => reporter.end()));
    } finally {
      recorded = await records.end();
    }
  }
  const { unwritten } = recorded;
  const exitCode = result.exitCode || (unwritten.length > 0 ? EXIT.unexpected : EXIT.ok);
  return { ...result, ...recorded, exitCode, errors: [...result.errors, ...unwritten.map(eventError)] };
}

async function delegate(
  job: Job,
  executor: Executor,
  options: RunOptions & Required<Pick<RunOptions, 'signal' | 'onEvent'>>,
): Promise<unknown> {
  const { signal, onEvent, check = false } = options;
  const request = job.checked ?? (await unlessAborted(signal, () => checkedRequest(job, options)));
  if (request) return executor(job.playbook, options, request);
  for (const event of unbegunEvents(job.request.playbook, check, signal)) onEvent(event);
  return undefined;
}

/** The request of a job as an executor gets it, after the checks that need no host. @throws PlayError `input` */
export async function checkedRequest({ playbook, request }: Job, options: RunOptions): Promise<RunRequest> {
  // This also tells which variables are secret.
  const { extra } = await prepareRun(playbook, { ...options, write: false, designOnly: true });
  return storedRequest(request, hider(playbook, extra));
}

function refuseLogin({ request, asked }: Job, { password, becomePassword }: RequestContext): void {
  if (request.privateKey !== undefined) refuseKeyFile(processPath(request.privateKey));
  const missing =
    asked.askPass && !password ? 'password' : asked.askBecomePass && !becomePassword && 'becomePassword';
  if (missing)
    throw inputError('the request needs a password', {
      next: `pass it in the argument after the request: { ${missing}: secret(…) }`,
    });
}
