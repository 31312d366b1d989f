import { connect } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Opened } from './connection.ts';
import { Consumer } from './consumer.ts';
import { type Figures, figuresOf } from './figures.ts';
import { Placement } from './placement.ts';
import { Publisher } from './publisher.ts';
import {
  type ClientEvent,
  type ClientSpec,
  LOST_AFTER,
  messageText,
  publishersOf,
  type QueueSpec,
} from './spec.ts';
import { declare, forAllQueues, remove } from './topology.ts';

/** The control is expected to lose messages, so its queues are read only until they are silent for these seconds. */
const CONTROL_QUIET = 5;

/** The running clients of an application. */
export interface Load {
  /** Whether each publisher has at least this many confirms. */
  hasConfirms(count: number): boolean;
  /** Stops the publishers, waits at most these seconds for the remaining messages, and deletes the queues. */
  finish(seconds?: number): Promise<Figures>;
}

/** Creates empty queues, and starts their publishers, consumers and subscribers. */
export async function startLoad(spec: ClientSpec, onEvent?: (event: ClientEvent) => void): Promise<Load> {
  const events: ClientEvent[] = [];
  const record = (event: ClientEvent) => {
    events.push(event);
    onEvent?.(event);
  };
  const consumers: Consumer[] = [];
  const consume = (queue: QueueSpec, role: 'worker' | 'subscriber', placed: readonly Opened[] = []) => {
    for (let count = 0; count < spec.publishers; count += 1) {
      const consumer = new Consumer(spec, queue, role, record);
      consumers.push(consumer);
      void consumer.run(placed[count]);
    }
  };
  await forAllQueues(spec, remove);
  await forAllQueues(spec, declare);
  const placement = new Placement(spec);
  const placed = [];
  for (const queue of spec.queues) {
    if (queue.consumed) consume(queue, 'worker', await placement.take(queue.vhost));
    if (queue.pattern === 'fanout') consume(queue, 'subscriber', await placement.take(queue.vhost));
    placed.push({ queue, connections: await placement.take(queue.vhost) });
  }
  placement.end();
  // The publishers start together, because the figures begin with the first confirm.
  const publishers = placed.flatMap(({ queue, connections }) =>
    publishersOf(spec, queue).map((name, index) => {
      const publisher = new Publisher(spec, queue, name, record);
      return { publisher, ended: publisher.run(connections[index]) };
    }),
  );
  const stopWatching = watchFront(spec, record);
  return {
    hasConfirms: (count) =>
      spec.queues
        .flatMap((queue) => publishersOf(spec, queue))
        .every(
          (name) => events.filter(([what, , who]) => what === 'confirm' && who === name).length >= count,
        ),
    async finish(seconds = LOST_AFTER) {
      const to = Date.now();
      stopWatching();
      for (const { publisher } of publishers) publisher.stop();
      await Promise.all(publishers.map(({ ended }) => ended));
      for (const queue of spec.queues) if (!queue.consumed) consume(queue, 'worker');
      await awaitDeliveries(spec, events, seconds);
      for (const consumer of consumers) consumer.stop();
      // The figures matter most when the cluster is broken. The next run deletes any remaining queues.
      await forAllQueues(spec, remove, 1).catch(() => {});
      const { brokers } = placement;
      return { ...figuresOf(spec, events, to), ...(brokers !== undefined && { brokers }) };
    },
  };
}

/** Milliseconds between two connection attempts, and the timeout of each. */
const INTERVAL = 200;
const TIMEOUT = 1000;

/** Connects to a port again and again, and records whether it answered. @returns a function that stops this */
function watchFront(
  { hostname, port }: { readonly hostname: string; readonly port: number },
  record: (event: readonly ['front', number, boolean]) => void,
): () => void {
  const timer = setInterval(() => {
    const socket = connect({ host: hostname, port, timeout: TIMEOUT });
    const end = (answered: boolean) => {
      socket.destroy();
      record(['front', Date.now(), answered]);
    };
    socket.once('connect', () => end(true));
    socket.once('timeout', () => end(false));
    socket.once('error', () => end(false));
  }, INTERVAL);
  return () => clearInterval(timer);
}

/** Waits until all confirmed messages of the replicated queues have been delivered, and no more messages arrive. */
async function awaitDeliveries(
  spec: ClientSpec,
  events: readonly ClientEvent[],
  seconds: number,
): Promise<void> {
  const end = Date.now() + seconds * 1000;
  const controls = spec.queues.flatMap((queue) => (queue.control ? publishersOf(spec, queue) : []));
  // Messages that were sent twice may still be delivered twice.
  const quiet = (controls.length > 0 ? CONTROL_QUIET : 1) * 1000;
  const awaited = new Set<string>();
  for (const [what, , who, which] of events)
    if (what === 'confirm' && !controls.includes(who)) awaited.add(messageText(spec.run, who, which));
  let read = 0;
  let since = Date.now();
  while (Date.now() < end) {
    for (const [what, , , which] of events.slice(read)) {
      if (what !== 'deliver') continue;
      awaited.delete(which);
      since = Date.now();
    }
    read = events.length;
    if (awaited.size === 0 && Date.now() - since > quiet) return;
    await sleep(200);
  }
}
