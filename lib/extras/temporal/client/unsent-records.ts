// A worker that takes over reports the undo records of a lost worker. If the run stops before that, only the checkpoints have them.
import type { WorkflowHandle } from '@temporalio/client';
import type { RecordPlace } from '../../../model/resources/undo.ts';
import type { RunEvent } from '../../../model/results/events.ts';
import { RECORDS, recoveryEvents, type UnsentRecord } from '../protocol.ts';
import { inTime } from '../sdk.ts';
import { pack, unpack } from '../sealed.ts';
import { decoded, type HistoryEvent } from './history.ts';
import type { Reached } from './reach.ts';

/** Short, because a cancellation waits for these calls. */
const TIMEOUT_MS = 3000;

/** Finds the undo records that no event of a run has reported. */
export class UnsentRecords {
  readonly #client: Reached['client'];
  readonly #id: string;
  readonly #found = new Map<string, UnsentRecord>();
  readonly #reported = new Set<string>();

  constructor({ client }: Reached, id: string) {
    this.#client = client;
    this.#id = id;
  }

  noteReported(event: RunEvent): void {
    if (event.type === 'applying' && event.record) this.#reported.add(keyOf(event.record));
  }

  async take(event: HistoryEvent): Promise<void> {
    const signalled = event.workflowExecutionSignaledEventAttributes;
    if (signalled?.signalName === RECORDS) this.#add(signalled.input);
    this.#add(event.activityTaskTimedOutEventAttributes?.failure?.timeoutFailureInfo?.lastHeartbeatDetails);
    if (event.workflowExecutionCancelRequestedEventAttributes) await this.preserve();
    if (event.workflowExecutionTerminatedEventAttributes) await this.#readCheckpoints();
  }

  /** Copies the records into the history. A cancellation deletes the checkpoint of an activity that waits for a worker. */
  async preserve(): Promise<void> {
    const known = this.#found.size;
    await this.#readCheckpoints();
    if (this.#found.size === known) return;
    const packed = pack({ unsentRecords: [...this.#found.values()] });
    await this.#call((handle) => handle.signal(RECORDS, packed));
  }

  /** The events that add the missing records to the journal. */
  events(): readonly RunEvent[] {
    return recoveryEvents([...this.#found].flatMap(([key, each]) => (this.#reported.has(key) ? [] : each)));
  }

  async #readCheckpoints(): Promise<void> {
    const state = await this.#call((handle) => handle.describe());
    for (const { heartbeatDetails } of state?.raw.pendingActivities ?? []) this.#add(heartbeatDetails);
  }

  #add(checkpoint: Parameters<typeof decoded>[0]): void {
    const packed = decoded(checkpoint);
    if (typeof packed !== 'string') return;
    const { unsentRecords = [] } = unpack<{ unsentRecords?: readonly UnsentRecord[] }>(packed);
    for (const each of unsentRecords) this.#found.set(keyOf(each.record), each);
  }

  #call<T>(work: (handle: WorkflowHandle) => Promise<T>): Promise<T | undefined> {
    const call = () => work(this.#client.workflow.getHandle(this.#id));
    return inTime(this.#client, call, TIMEOUT_MS).catch(() => undefined);
  }
}

function keyOf({ host, become = '' }: RecordPlace): string {
  return `${become}@${host}`;
}
