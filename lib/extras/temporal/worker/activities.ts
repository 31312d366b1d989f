import { attempts } from '../../../util/attempts.ts';
import type { VaultOptions } from '../../../vault/identities.ts';
import type { ClaimOrder } from '../claims.ts';
import {
  type Activities,
  type Part,
  type Planned,
  START_OFFERS,
  type Ticket,
  ticketName,
  WORKER_TIMEOUT,
} from '../protocol.ts';
import type { RelayActivities, RelayRequest } from '../relay/messages.ts';
import { publicKeyOf, unpack, userKey } from '../sealed.ts';
import { attempted, endingIn, refusal } from './calls.ts';
import { DeclinedRuns } from './declined-runs.ts';
import type { Heartbeats } from './heartbeats.ts';
import { Snapshot } from './kept/snapshot.ts';
import type { Ending } from './process/messages.ts';
import { RunProcesses } from './process/run-processes.ts';
import { copyPages, storeOutline, ticketFor } from './stored-outline.ts';

/** Work in a run, without what its ticket adds. */
type Order =
  | { kind: 'load' }
  | { kind: 'claims'; order: ClaimOrder }
  | { kind: 'part'; part: Part }
  | { kind: 'relay'; request: RelayRequest };

/** A run gets no renewal once its parts have waited for a slot for so many worker timeouts: ten minutes by default. */
const TIMEOUTS = 30;
const LOOK_SECONDS = 1;
/** The state of an activity that no worker has. */
const SCHEDULED = 1;

/** Lets the claims of a run expire while it gets no slot. The runs in the slots may be waiting for its hosts. */
async function awaitSlot(beats: Heartbeats): Promise<void> {
  const limitMs = TIMEOUTS * (beats.context.info.heartbeatTimeoutMs ?? 0);
  const signals = Object.values(beats.stops).map(({ signal }) => signal);
  for await (const _ of attempts({ pause: LOOK_SECONDS, signals })) {
    const pending = (await beats.describeRun().catch(() => undefined))?.raw.pendingActivities ?? [];
    const parts = pending.filter(({ activityType }) => activityType?.name === 'tsPlayPart');
    const isStalled = parts.every(
      ({ state, scheduledTime }) =>
        state === SCHEDULED && Date.now() - Number(scheduledTime?.seconds) * 1000 > limitMs,
    );
    if (parts.length === 0 || !isStalled) return;
  }
}

/** The activities of the workflow, and what ends their processes. @param leaving aborts when the worker shuts down */
export function fleetActivities(
  vault: VaultOptions | undefined,
  leaving: AbortSignal,
): Activities & RelayActivities & { end(): Promise<void> } {
  const runs = new RunProcesses(vault);
  const declined = new DeclinedRuns();

  /** @param name the ticket, or its name */
  async function inRun(name: string, beats: Heartbeats, order: Order): Promise<Ending> {
    const known = runs.ticketOf(name);
    const ticket = known ?? (await ticketFor(name, beats));
    if (ticket === undefined) return { is: 'handedOver' };
    const { key, fingerprint } = unpack<Ticket>(ticket);
    const work = { ...order, ticket, key };
    return (
      (await refusal(known === undefined ? fingerprint : undefined, work, new Snapshot(ticket))) ??
      runs.use({ name, ticket }, beats, async (process, keepAs) => {
        const ending = await endingIn(process, work, beats);
        if (ending.is === 'otherCode' && !ending.isLoaded) keepAs(undefined);
        return ending;
      })
    );
  }

  return {
    tsPlayPlan: (submission, queue) =>
      attempted(leaving, START_OFFERS, async (beats) => {
        const work = {
          kind: 'plan',
          submission,
          queue,
          key: submission.key ?? publicKeyOf(userKey()),
        } as const;
        return (
          (await refusal(submission.fingerprint, work)) ??
          runs.use(undefined, beats, async (process, keepAs) => {
            const ending = await endingIn(process, work, beats);
            if (ending.is !== 'done') return ending;
            const { outline, chunk } = ending.value as Planned;
            const stored = await storeOutline(outline, beats);
            if (stored === undefined) return { is: 'handedOver' };
            keepAs({ name: ticketName(outline), ticket: outline.ticket });
            return { is: 'done', value: { outline: stored, chunk } };
          })
        );
      }),
    tsPlayCheck: (name) => attempted(leaving, START_OFFERS, (beats) => inRun(name, beats, { kind: 'load' })),
    tsPlayPart: (part) =>
      attempted(leaving, Number.POSITIVE_INFINITY, async (beats) => {
        const ending = await inRun(part.ticket, beats, { kind: 'part', part });
        return declined.limit(ending, beats, (beats.context.info.heartbeatTimeoutMs ?? 0) / 1000);
      }),
    tsPlayClaims: (order) =>
      attempted(leaving, Number.POSITIVE_INFINITY, async (beats) => {
        if (order.kind === 'renew') await awaitSlot(beats);
        const ending = await inRun(order.ticket, beats, { kind: 'claims', order });
        return declined.limit(ending, beats, (beats.context.info.heartbeatTimeoutMs ?? 0) / 1000, true);
      }),
    tsPlayPages: (runId, outline) =>
      attempted(leaving, Number.POSITIVE_INFINITY, (beats) => copyPages(runId, outline, beats)),
    tsPlayRelay: (request) =>
      attempted(leaving, Number.POSITIVE_INFINITY, async (beats) => {
        beats.runWorkflow = request.run;
        const ending = await inRun(request.ticket, beats, { kind: 'relay', request });
        return declined.limit(ending, beats, WORKER_TIMEOUT, true);
      }),
    end: () => runs.end(),
  };
}
