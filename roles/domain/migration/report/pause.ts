import { type Pause, type PlannedQueue, sum, type Target } from './model.ts';

/** Seconds, as on the idle lab of docs/measurements.md. */
const COST = { switch: 1, queue: 0.03, filledQueue: 0.04, message: 1 / 5000, byte: 1 / 20e6 };

/** Estimates the pause: one for all clients, or in place one for each virtual host, whose messages move twice. */
export function pausesOf(queues: readonly PlannedQueue[], { way, shortestPause }: Target): readonly Pause[] {
  if (way === 'blue-green') {
    const { seconds, ...backlog } = moveOf(
      queues.filter(({ queue }) => !queue.exclusive && queue.type !== 'stream'),
    );
    return [{ ...backlog, seconds: Math.ceil(COST.switch + (shortestPause ? 0 : seconds)) }];
  }
  const converted = queues.filter(({ converts }) => converts);
  return [...new Set(converted.map(({ queue }) => queue.vhost))].map((vhost) => {
    const own = converted.filter(({ queue }) => queue.vhost === vhost);
    const { seconds, ...backlog } = moveOf(own);
    return { vhost, ...backlog, seconds: Math.ceil(COST.switch + own.length * COST.queue + 2 * seconds) };
  });
}

function moveOf(queues: readonly PlannedQueue[]): Pause {
  const messages = sum(queues, ({ queue }) => queue.messages);
  const bytes = sum(queues, ({ queue }) => queue.bytes);
  const filled = queues.filter(({ queue }) => queue.messages > 0).length;
  return {
    messages,
    bytes,
    seconds: filled * COST.filledQueue + messages * COST.message + bytes * COST.byte,
  };
}
