import type { RunEvent } from '../../../model/results/events.ts';
import { PlayError } from '../../../util/errors.ts';
import { someOf } from '../../../util/text/some-of.ts';
import type { WarningCode } from '../../../validation/rules/warning-codes.ts';
import type { Part, PartResult } from '../protocol.ts';
import { Relays } from '../relay/relays.ts';
import { type Attempt, handedOver } from './attempt.ts';
import { attemptPart } from './attempt-part.ts';
import { Outbox } from './outbox.ts';
import { Permits } from './permits.ts';
import type { Loaded, OwnRun } from './project.ts';

/** How many hosts a warning names. */
const MOST_NAMES = 5;

/** Runs a part, and sends its events. */
export async function reported(
  run: OwnRun,
  loaded: Loaded,
  part: Part,
  attempt: Attempt,
): Promise<PartResult> {
  const { files, worker } = run;
  const { checkpoint, number } = attempt;
  attempt.share = part.share;
  const outbox = new Outbox(attempt, part, loaded.ticket.key);
  const listener = (event: RunEvent) => outbox.add(withQueue(event, attempt.info.queue));
  const warn = (code: WarningCode, text: string) => listener({ type: 'warning', code, text });
  if (number > 1) warn('temporal-takeover', `a worker was lost or has left; ${worker} continues its hosts`);
  if (number > 1 && !checkpoint.isSent) {
    const hosts = 'hosts' in part.work ? someOf(part.work.hosts, MOST_NAMES) : 'its hosts';
    warn('missing-output', `output and diffs of ${hosts} that the lost worker had not sent are missing`);
  }
  if (loaded.missing.length > 0)
    warn(
      'temporal-inventory',
      `the run started with hosts that the inventory of worker ${worker} does not list: ${someOf(loaded.missing, MOST_NAMES)}. That worker can't read their variables`,
    );
  outbox.recoverRecords();
  checkpoint.isSent = false;
  // With the next heartbeat, the server knows that this attempt has begun.
  void attempt.save();
  const late = (earlier: number) => attempt.worker.readLate(`${part.number}.${earlier}`);
  const relays = new Relays({
    mail: attempt.worker,
    ticket: part.ticket,
    checked: loaded.ticket.queues ?? [],
    stop: (reason) => attempt.stop(reason),
    warn: (text) => warn('temporal-waiting', text),
  });
  try {
    const zone = { queue: attempt.info.queue, defaultQueue: loaded.ticket.queue, relays };
    const permits = part.claims && new Permits(loaded, part, attempt);
    const place = { attempt, files, name: part.number, zone, permits, listener, late };
    const result = await run
      .withInputs(loaded.ticket.inputs, () => attemptPart(loaded, part, place))
      .finally(() => relays.close());
    const chunk = await outbox.close();
    // The result may not arrive.
    await attempt.save();
    if (outbox.hasLost) throw handedOver();
    return { ...result, ...(chunk && { chunk }) };
  } catch (thrown) {
    const chunk = await outbox.close();
    if (chunk) await outbox.send(chunk);
    checkpoint.isSent = !outbox.hasLost;
    await attempt.save();
    throw thrown instanceof PlayError || !attempt.isReplaced ? thrown : handedOver();
  } finally {
    if (attempt.isReplaced) await attempt.worker.leaveLate(`${part.number}.${number}`, checkpoint.outcomes);
  }
}

/** No inventory says which zone has the undo records of `localhost`. */
function withQueue(event: RunEvent, queue: string): RunEvent {
  if (event.type !== 'applying' || event.record?.host !== 'localhost') return event;
  return { ...event, record: { ...event.record, queue } };
}
