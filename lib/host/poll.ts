import { PassThrough } from 'node:stream';
import { FIRST_ATTEMPT, Repetition } from '../connection/shell/repetition.ts';
import type { Probe } from '../model/fact.ts';
import { onAbort } from '../util/abort.ts';
import type { HostPayloads, OnScript } from './payloads.ts';
import { type Answer, cutIn } from './probe-set.ts';

/** When a host repeats a probe. Times are in seconds. */
export interface PollOptions {
  /** The pause between two attempts. */
  readonly every: number;
  /** No attempt begins after this time. */
  readonly within: number;
  /** Ends the polling after the current attempt. */
  readonly signal?: AbortSignal | undefined;
}

/**
 * Repeats a probe on the host in one payload, and yields each answer as it arrives. It yields at least one answer. It ends early when
 * another payload needs the shell, because that payload may bring about the awaited state.
 */
export async function* poll(
  payloads: HostPayloads,
  { script, as, isPrivate }: Probe,
  { every, within, signal }: PollOptions,
  probeSeconds: number,
  onScript: OnScript | undefined,
): AsyncGenerator<Answer> {
  // The payload's time limit must still end a probe that hangs.
  const seconds = Math.min(within, probeSeconds);
  const answers = new PassThrough({ objectMode: true });
  const repetition = new Repetition(every, seconds, (answer) => answers.write({ answer }));
  const stop = () => repetition.stop();
  const sent = payloads
    .exclusively(async () => {
      const releases = [onAbort([signal], stop), payloads.onWaiting(stop)];
      try {
        const part = { id: FIRST_ATTEMPT, script, as, repetition, isPrivate: true };
        const result = await payloads.send([part], Math.ceil(seconds + probeSeconds));
        if (result.ending !== 'done') answers.write({ answer: cutIn(result) });
        else if (!repetition.hasAnswered) answers.write({ answer: result.frames.reply(FIRST_ATTEMPT) });
      } finally {
        for (const release of releases) release();
      }
    })
    .finally(() => answers.end());
  const settled = sent.catch(() => {});
  try {
    const received: AsyncIterable<{ answer: Answer }> = answers.iterator({ destroyOnReturn: false });
    for await (const { answer } of received) {
      if (!isPrivate) onScript?.({ script, as }, typeof answer === 'object' ? answer : undefined);
      yield answer;
    }
    await sent;
  } finally {
    stop();
    await settled;
  }
}
