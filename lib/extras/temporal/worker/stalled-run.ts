import { attempts } from '../../../util/attempts.ts';
import type { Heartbeats } from './heartbeats.ts';

/** A run gets no renewal once its parts have waited for a slot for so many worker timeouts: ten minutes by default. */
const TIMEOUTS = 30;
const LOOK_SECONDS = 1;
/** The state of an activity that no worker has. */
const SCHEDULED = 1;

/** Lets the claims of a run expire while it gets no slot. The runs in the slots may be waiting for its hosts. */
export async function awaitSlot(beats: Heartbeats): Promise<void> {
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
