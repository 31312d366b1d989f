import { setTimeout as sleep } from 'node:timers/promises';
import type { Client } from '@temporalio/client';
import { inputError } from '../../../util/errors.ts';
import { WORKFLOW } from '../protocol.ts';
import { inTime, STATUS, statusOf, unusable } from '../sdk.ts';
import type { Reached } from './reach.ts';

type Page = Awaited<ReturnType<Client['workflowService']['getWorkflowExecutionHistory']>>;
export type HistoryEvent = NonNullable<NonNullable<Page['history']>['events']>[number];

const RETRY_MS = 500;
/** The server answers a long poll after 20 seconds at the latest. */
const POLL_MS = 30_000;

/** The first argument, result or detail. */
export function decoded<T>(
  data: { payloads?: { data?: Uint8Array | null }[] | null } | null | undefined,
): T | undefined {
  const text = Buffer.from(data?.payloads?.[0]?.data ?? []).toString();
  return text === '' ? undefined : JSON.parse(text);
}

/** A workflow, with the run of its first history. */
export interface Execution {
  readonly workflowId: string;
  readonly runId: string | undefined;
}

/** @throws PlayError `input` if there is no such run */
export async function executionOf({ client, server }: Reached, id: string): Promise<Execution> {
  const found = await inTime(client, () => client.workflow.getHandle(id).describe()).catch(
    (thrown: unknown) => {
      if (!(thrown instanceof Error && thrown.name === 'WorkflowNotFoundError'))
        throw unusable(server, thrown);
    },
  );
  if (found?.type === WORKFLOW)
    return { workflowId: id, runId: found.raw.workflowExecutionInfo?.firstRunId ?? undefined };
  throw inputError(`Temporal at ${server.address} has no run "${id}" in the namespace ${server.namespace}`, {
    next: `list the runs: temporal workflow list --address ${server.address} --namespace ${server.namespace}`,
  });
}

/**
 * The events of a workflow, through all its histories, as they happen. It waits for a server that is away.
 * @param onAway called once for each time that the server is away
 */
export async function* historyOf(
  { client, server }: Pick<Reached, 'client' | 'server'>,
  execution: Execution,
  signal: AbortSignal,
  onAway: () => void,
): AsyncGenerator<HistoryEvent> {
  let { runId = null } = execution;
  let nextPageToken: Uint8Array | null = null;
  let isAway = false;
  while (!signal.aborted) {
    const request = {
      namespace: server.namespace,
      execution: { ...execution, runId },
      nextPageToken,
      waitNewEvent: true,
    };
    const poll = (): Promise<Page> => client.workflowService.getWorkflowExecutionHistory(request);
    let page: Page;
    try {
      // The SDK never removes its listener from a signal.
      page = await client.withAbortSignal(AbortSignal.any([signal]), () => inTime(client, poll, POLL_MS));
    } catch (thrown) {
      if (signal.aborted) return;
      const status = statusOf(thrown);
      if (status === STATUS.notFound)
        throw inputError(`Temporal at ${server.address} has lost the run "${execution.workflowId}"`, {
          why: 'a development server keeps its runs only with --db-filename',
          next: 'run the playbook again',
        });
      if (status === STATUS.denied || status === STATUS.unauthenticated) throw unusable(server, thrown);
      if (!isAway && status !== STATUS.timedOut) onAway();
      isAway ||= status !== STATUS.timedOut;
      await sleep(RETRY_MS);
      continue;
    }
    isAway = false;
    const events = page.history?.events ?? [];
    yield* events;
    const next = events.at(-1)?.workflowExecutionContinuedAsNewEventAttributes?.newExecutionRunId;
    if (next) runId = next;
    else if (page.nextPageToken.length === 0) return;
    nextPageToken = next ? null : page.nextPageToken;
  }
}

/** The signals of a workflow, for an activity. */
export async function* signalsOf(
  client: Client,
  execution: Execution,
  signal: AbortSignal,
): AsyncGenerator<NonNullable<HistoryEvent['workflowExecutionSignaledEventAttributes']>> {
  const server = { namespace: client.options.namespace, address: "the worker's address", connection: {} };
  for await (const event of historyOf({ client, server }, execution, signal, () => {}))
    if (event.workflowExecutionSignaledEventAttributes) yield event.workflowExecutionSignaledEventAttributes;
}
