// The workflows of a relay. They are separate, because a workflow cannot continue as new while its activity runs.
import {
  ActivityFailure,
  ApplicationFailure,
  condition,
  continueAsNew,
  defineSignal,
  getExternalWorkflowHandle,
  proxyActivities,
  setHandler,
  startChild,
  workflowInfo,
} from '@temporalio/workflow';
import { controlQueue, FAILURE, type Failure, WORKER_TIMEOUT } from '../protocol.ts';
import { CLOSE, type Closing, MESSAGE, type RelayActivities, type RelayRequest } from '../relay/messages.ts';

/** Stores messages in its history until it is closed. @param request missing when it has continued as new */
export async function tsPlayMailbox(request?: RelayRequest): Promise<void> {
  let isClosed = false;
  let hasMessages = false;
  setHandler(defineSignal(MESSAGE), () => {
    hasMessages = true;
  });
  setHandler(defineSignal(CLOSE), () => {
    isClosed = true;
  });
  if (request) {
    const workflowId = `${request.mailbox}.relay`;
    await startChild('tsPlayRelay', { workflowId, args: [request], parentClosePolicy: 'ABANDON' });
  }
  await condition(() => isClosed || (hasMessages && workflowInfo().continueAsNewSuggested));
  if (!isClosed) await continueAsNew();
}

/** Runs one attempt of a relay, and then closes its mailbox. The caller retries with a new mailbox. */
export async function tsPlayRelay(request: RelayRequest): Promise<void> {
  const activities = proxyActivities<RelayActivities>({
    // Slices that wait for a relay may occupy all slots of the main queue.
    taskQueue: controlQueue(workflowInfo().taskQueue),
    startToCloseTimeout: '30 days',
    heartbeatTimeout: WORKER_TIMEOUT * 2000,
    retry: { maximumAttempts: 1 },
  });
  const closing = await activities.tsPlayRelay(request).then(() => ({}), closingAfter);
  // The caller has usually closed the mailbox already.
  await getExternalWorkflowHandle(request.mailbox)
    .signal(CLOSE, closing)
    .catch(() => {});
}

function closingAfter(thrown: unknown): Closing {
  const cause = thrown instanceof ActivityFailure ? thrown.cause : undefined;
  return cause instanceof ApplicationFailure && cause.type === FAILURE
    ? { failure: cause.details?.[0] as Failure }
    : {};
}
