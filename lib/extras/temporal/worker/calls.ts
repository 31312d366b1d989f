// How a worker has the process of a run do an activity, and what it tells Temporal afterwards.

import { setTimeout as sleep } from 'node:timers/promises';
import { Cause } from '../../../util/cause.ts';
import { inputError } from '../../../util/errors.ts';
import { refuseOther } from '../fingerprint.ts';
import { FAILURE, type Fingerprint, OTHER_CODE, PART_VERSION } from '../protocol.ts';
import { sdk } from '../sdk.ts';
import { unpack } from '../sealed.ts';
import { type Checkpoint, handedOver } from './attempt.ts';
import { endingOf } from './failure.ts';
import { Heartbeats } from './heartbeats.ts';
import type { Snapshot } from './kept/snapshot.ts';
import type { Ending, Work } from './process/messages.ts';
import { processEnded, type RunProcess, workerName } from './process/run-process.ts';

/** So often work is begun whose process is killed. */
const MOST_KILLS = 3;
/** The pause before Temporal offers work again that was handed back, in milliseconds: for each attempt so far, and at most. */
const PAUSE_MS = { each: 50, most: 5000 };

/**
 * Runs the current activity with heartbeats. Errors of ts-play end the run; only a lost or leaving worker is replaced.
 * @param offers after so many attempts, a worker with other code no longer hands the work back, but refuses it
 */
export async function attempted<T>(
  leaving: AbortSignal | undefined,
  offers: number,
  work: (beats: Heartbeats) => Promise<Ending>,
): Promise<T> {
  const { ApplicationFailure, Context } = sdk('activity');
  const beats = new Heartbeats(Context.current(), leaving);
  const ending = await work(beats).finally(() => beats.mailboxes.end().finally(() => beats.end()));
  if (ending.is === 'done') return ending.value as T;
  const cancellation = await beats.cancellation();
  if (cancellation) throw cancellation;
  if (ending.is === 'handedOver') throw ApplicationFailure.retryable(handedOver().what, 'HandedOver');
  const { failure } = ending;
  const { what, where, why, next } = failure.error ?? {};
  const message = [what, where && `at: ${where}`, why && `why: ${why}`].filter(Boolean).join('\n  ');
  const { attempt } = beats.info;
  if (ending.is === 'failed' || attempt >= offers)
    throw ApplicationFailure.nonRetryable(message, FAILURE, failure);
  const nextRetryDelay = Math.min(attempt * PAUSE_MS.each, PAUSE_MS.most);
  throw ApplicationFailure.create({ message: `${what}; ${next}`, type: OTHER_CODE, nextRetryDelay });
}

/** Has a process do the work. If it ends before, its run fails. One that somebody has killed counts as a lost worker. */
export async function endingIn(process: RunProcess, work: Work, beats: Heartbeats): Promise<Ending> {
  const ending = await process.call(work, beats);
  if (ending !== undefined) return ending;
  const how = await process.ended;
  // The worker may be the next to be killed.
  await sleep(1000);
  const { packed, info, stops } = beats;
  const { attempts = MOST_KILLS } = packed && packed !== info.left ? unpack<Checkpoint>(packed) : {};
  const isLeaving = stops.handover.signal.aborted || stops.cancel.signal.aborted;
  if (isLeaving || (how === 'SIGKILL' && attempts < MOST_KILLS)) return { is: 'handedOver' };
  return endingOf(processEnded(how), work, workerName());
}

/** Why this worker can't do the work. That is known without a process. */
export async function refusal(
  fingerprint: Fingerprint | undefined,
  work: Work,
  snapshot?: Snapshot,
): Promise<Ending | undefined> {
  try {
    if (fingerprint)
      await refuseOther(snapshot?.exists ? { ...fingerprint, files: {} } : fingerprint, workerName());
    if (work.kind === 'part' && !(work.part.version <= PART_VERSION))
      throw inputError(`the worker ${workerName()} reads only parts up to version ${PART_VERSION}`, {
        cause: new Cause('worker'),
      });
    return undefined;
  } catch (thrown) {
    return endingOf(thrown, work, workerName());
  }
}
