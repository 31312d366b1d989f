import { setTimeout as sleep } from 'node:timers/promises';
import type { Channel } from 'amqplib';
import { open, within } from './connection.ts';
import { type ClientSpec, type QueueSpec, RETRY_AFTER } from './spec.ts';

/** The timeout for creating or deleting queues, in milliseconds. */
const TIMEOUT = 30_000;

const waitQueueOf = (name: string) => `${name}.wait`;
const deadLettersTo = (name: string) => ({ deadLetterExchange: '', deadLetterRoutingKey: name });

/** Declares a queue and the rest of its pattern. Only the cluster's policies protect the dead letters. */
export async function declare(channel: Channel, { name, type, pattern }: QueueSpec): Promise<void> {
  const options = { durable: true, arguments: { 'x-queue-type': type } };
  if (pattern === 'retry') {
    await channel.assertQueue(waitQueueOf(name), {
      ...options,
      ...deadLettersTo(name),
      messageTtl: RETRY_AFTER,
    });
    await channel.assertQueue(name, { ...options, ...deadLettersTo(waitQueueOf(name)) });
    return;
  }
  await channel.assertQueue(name, options);
  if (pattern !== 'fanout') return;
  await channel.assertExchange(name, 'fanout');
  await channel.bindQueue(name, name, '');
}

/** Declares and binds a subscriber's exclusive queue. @returns its name */
export async function subscribe(channel: Channel, { name }: QueueSpec): Promise<string> {
  const { queue } = await channel.assertQueue('', { exclusive: true, durable: false });
  await channel.bindQueue(queue, name, '');
  return queue;
}

export async function remove(channel: Channel, { name, pattern }: QueueSpec): Promise<void> {
  if (pattern === 'fanout') await channel.deleteExchange(name);
  if (pattern === 'retry') await channel.deleteQueue(waitQueueOf(name));
  await channel.deleteQueue(name);
}

/** Changes all queues. One connection for each virtual host puts its unreplicated queues on the same broker. */
export async function forAllQueues(spec: ClientSpec, change: typeof declare, attempts = 10): Promise<void> {
  try {
    for (const vhost of new Set(spec.queues.map((queue) => queue.vhost))) {
      const { channel, end } = await open(spec, vhost);
      try {
        for (const queue of spec.queues)
          if (queue.vhost === vhost) await within(change(channel, queue), TIMEOUT);
      } finally {
        end();
      }
    }
  } catch (error) {
    if (attempts <= 1) throw error;
    await sleep(500);
    await forAllQueues(spec, change, attempts - 1);
  }
}
