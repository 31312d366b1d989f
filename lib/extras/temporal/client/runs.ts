// What the command line and the library do with runs on Temporal, within the current run.

import type { Executor } from '../../../job/check-request.ts';
import type { Job } from '../../../job/job.ts';
import { checkedRequest } from '../../../job/perform.ts';
import { remember, serverFor } from '../../../journal/temporal-runs.ts';
import { projectSettings } from '../../../load/configuration.ts';
import type { RunRequest } from '../../../model/results/run-request.ts';
import { resultOf } from '../../../run/result.ts';
import { inputError } from '../../../util/errors.ts';
import type { FleetOptions, TemporalOptions } from '../options.ts';
import type { Submission } from '../protocol.ts';
import { type Following, follow } from './follow.ts';
import { decoded, executionOf, historyOf } from './history.ts';
import { locationOf, UNREAD } from './open.ts';
import { withServer } from './reach.ts';
import { type Checked, submit } from './submit.ts';

/** Where and how an attached run is recorded. */
export type Records = Pick<RunRequest, 'journal' | 'report' | 'junit'>;

interface Starting extends Following {
  readonly onStart?: (id: string) => void;
  readonly args?: readonly string[] | undefined;
}

function start(checked: Checked, options: FleetOptions, how: Starting): Promise<string> {
  return withServer(options, async (reached) => {
    const execution = await submit(reached, checked, options);
    const id = execution.workflowId;
    remember(id, reached.server, checked[2], how.args);
    how.onStart?.(id);
    await follow(reached, execution, { ...how, isOwn: true });
    return id;
  });
}

/** Has the workers do the work of a request. */
export function executorOn(options: FleetOptions, how: Pick<Starting, 'leave' | 'onStart'> = {}): Executor {
  return (playbook, given, request) =>
    start([playbook, given, request], options, { ...how, onEvent: given.onEvent, signal: given.signal });
}

/** Starts a job. @returns its id, when the workers have accepted it */
export async function detach(
  job: Job,
  options: FleetOptions,
  signal?: AbortSignal,
  args?: readonly string[],
): Promise<string> {
  const { report, junit } = job.request;
  if (report !== undefined || junit !== undefined)
    throw inputError('a detached run writes no report', {
      next: `ask for it when you attach: ts-play attach ID --${report === undefined ? 'junit' : 'report'} FILE`,
    });
  const request = job.checked ?? (await checkedRequest(job, job.options));
  return start([job.playbook, job.options, request], options, { isDetached: true, signal, args });
}

/** A job whose work is to follow a run. It needs no project. @throws PlayError `input` if there is no such run */
export async function attachedJob(
  id: string,
  given: TemporalOptions,
  records: Records,
  leave?: AbortSignal,
): Promise<Job> {
  const journal = records.journal ?? (await projectSettings('.')).journal;
  const known = serverFor(id);
  const address = given.address ?? known.address;
  const options = {
    address,
    namespace: given.namespace ?? (address === known.address ? known.namespace : undefined),
  };
  const execution = await withServer(options, (reached) => executionOf(reached, id));
  const first = await withServer(options, async (reached) => {
    for await (const event of historyOf(reached, execution, new AbortController().signal, () => {}))
      return event.workflowExecutionStartedEventAttributes;
    return undefined;
  });
  const submitted = decoded<Submission>(first?.input);
  const queue = submitted?.defaultQueue ?? first?.taskQueue?.name ?? undefined;
  // The keys and passwords that it names are those of the workers.
  const {
    privateKey: _key,
    journal: _journal,
    report: _report,
    junit: _junit,
    ...asked
  } = submitted?.request ?? { playbook: id };
  return {
    asked,
    request: { ...asked, ...records, ...(journal !== undefined && { journal }) },
    temporal: locationOf({ ...options, queue }),
    playbook: { plays: [] },
    options: { inventory: UNREAD, check: Boolean(asked.check || asked.drift) },
    execute: (_, { onEvent, signal }) =>
      resultOf([onEvent], signal, (emit, stop) =>
        withServer(options, (reached) => follow(reached, execution, { onEvent: emit, signal: stop, leave })),
      ),
  };
}
