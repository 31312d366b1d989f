import {
  ActivityFailure,
  ApplicationFailure,
  proxyActivities,
  TimeoutFailure,
  workflowInfo,
} from '@temporalio/workflow';
import { exitCodeOf } from '../../../model/results/exit-code.ts';
import type { ClaimOrder, ClaimResult } from '../claims.ts';
import {
  type Activities,
  controlQueue,
  FAILURE,
  type Failure,
  noWorker,
  type PagedOutline,
  type Part,
  type PartResult,
  START_OFFERS,
  type Submission,
  WORKER_TIMEOUT,
  WORKER_WAIT,
} from '../protocol.ts';

/** Work that is handed back counts as an attempt, so the workers limit those of a part. */
const retry = { initialInterval: 500, backoffCoefficient: 1 };

/** The failure that ends a run with this error. */
export function stopped(
  error: NonNullable<Failure['error']>,
  events: Failure['events'] = [],
): ApplicationFailure {
  const failure: Failure = {
    exitCode: exitCodeOf({ ...error, cause: undefined }),
    error: { code: error.kind, ...error },
    events,
  };
  return ApplicationFailure.nonRetryable(error.what, FAILURE, failure);
}

/** Calls a short activity, for which a worker must be there now. */
export async function control<T>(
  { workerTimeout = WORKER_TIMEOUT }: Submission,
  queue: string,
  call: (on: Activities) => Promise<T>,
): Promise<T> {
  const on = proxyActivities<Activities>({
    taskQueue: controlQueue(queue),
    scheduleToStartTimeout: WORKER_WAIT * 1000,
    startToCloseTimeout: '1 hour',
    // Reading a large inventory blocks the worker.
    heartbeatTimeout: workerTimeout * 2000,
    retry: { ...retry, maximumAttempts: START_OFFERS },
  });
  for (let tries = 1; ; tries += 1) {
    const since = Date.now();
    try {
      return await call(on);
    } catch (thrown) {
      const cause = thrown instanceof ActivityFailure ? thrown.cause : undefined;
      if (!(cause instanceof TimeoutFailure && cause.timeoutType === 'SCHEDULE_TO_START')) throw thrown;
      // A late timeout means that the server was away, or that a worker was lost.
      if (Date.now() - since < (WORKER_WAIT + 2) * 1000 || tries === 3) throw stopped(noWorker(queue));
    }
  }
}

/** Fetches the pages of the outline after the workflow has continued as new. It waits for a worker without a time limit. */
export function copyPages(
  { workerTimeout = WORKER_TIMEOUT }: Submission,
  outline: PagedOutline,
): Promise<void> {
  const { taskQueue, continuedFromExecutionRunId = '' } = workflowInfo();
  return proxyActivities<Activities>({
    taskQueue: controlQueue(taskQueue),
    startToCloseTimeout: '1 hour',
    heartbeatTimeout: workerTimeout * 2000,
    retry,
  }).tsPlayPages(continuedFromExecutionRunId, outline);
}

/** Has a worker of a zone work on the claims of some hosts. It waits for one without a time limit. */
export function orderClaims(
  { workerTimeout = WORKER_TIMEOUT }: Submission,
  queue: string,
  order: ClaimOrder,
): Promise<ClaimResult> {
  return proxyActivities<Activities>({
    taskQueue: controlQueue(queue),
    startToCloseTimeout: '30 days',
    heartbeatTimeout: workerTimeout * 1000,
    cancellationType: 'WAIT_CANCELLATION_COMPLETED',
    summary: order.kind,
    retry,
  }).tsPlayClaims(order);
}

/** Runs a part, as soon as a worker has room for it. */
export function runPart(
  { workerTimeout = WORKER_TIMEOUT }: Submission,
  queue: string,
  part: Part,
  summary: string,
): Promise<PartResult> {
  return proxyActivities<Activities>({
    taskQueue: queue,
    startToCloseTimeout: '30 days',
    heartbeatTimeout: workerTimeout * 1000,
    cancellationType: 'WAIT_CANCELLATION_COMPLETED',
    // It would go to the worker of the workflow, while others are idle.
    allowEagerDispatch: false,
    summary,
    retry,
  }).tsPlayPart(part);
}
