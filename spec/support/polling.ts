import { setTimeout as sleep } from 'node:timers/promises';
import { inspect } from 'node:util';

/**
 * Repeats a query until `holds` accepts its answer.
 * @param explain describes the last answer after a timeout, and can add diagnostics such as a log
 * @returns the accepted answer
 * @throws Error if no answer is accepted within `seconds`
 */
export async function until<T>(
  ask: () => T | Promise<T>,
  holds: (answer: T) => boolean,
  seconds: number,
  explain: (answer: T) => string | Promise<string> = (answer) => inspect(answer, { depth: 4 }),
): Promise<T> {
  const { answer, isAccepted } = await poll(ask, holds, seconds);
  if (isAccepted) return answer;
  throw new Error(`timed out after ${seconds} s; last answer: ${await explain(answer)}`);
}

/** Like {@link until}, for a condition that may stay false: a timeout is no error. @returns the last answer */
export async function waitAtMost<T>(
  ask: () => T | Promise<T>,
  holds: (answer: T) => boolean,
  seconds: number,
): Promise<T> {
  return (await poll(ask, holds, seconds)).answer;
}

async function poll<T>(
  ask: () => T | Promise<T>,
  holds: (answer: T) => boolean,
  seconds: number,
): Promise<{ readonly answer: T; readonly isAccepted: boolean }> {
  const start = performance.now();
  for (;;) {
    const answer = await ask();
    const isAccepted = holds(answer);
    const elapsed = performance.now() - start;
    if (isAccepted || elapsed >= seconds * 1000) return { answer, isAccepted };
    // The pause grows, so that a short wait ends promptly and a long wait causes little load.
    await sleep(Math.min(500, Math.max(10, elapsed / 4)));
  }
}
