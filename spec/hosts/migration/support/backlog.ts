import { type Channel, type ConfirmChannel, type ConsumeMessage, connect } from 'amqplib';
import type { WorkloadSpec } from './model.ts';

/** Messages of each virtual host that wait for their rejection, and as many that wait for their TTL. */
const DOOMED = 30;
/** They expire one after the other, so that some do while they are moved. */
const TTL_STEP = 1000;

/** The messages of one virtual host, by their text. */
export class Book {
  readonly confirmed = new Set<string>();
  readonly deliveries = new Map<string, number>();
  readonly reordered = new Set<string>();
  readonly exchanges = new Set<string>();
  altered = 0;

  deliver(text: string): void {
    this.deliveries.set(text, (this.deliveries.get(text) ?? 0) + 1);
  }
}

async function withChannel(
  spec: WorkloadSpec,
  vhost: string,
  use: (channel: ConfirmChannel) => Promise<void>,
) {
  const { hostname, port, username, password } = spec;
  const model = await connect({ hostname, port, username, password, vhost: encodeURIComponent(vhost) });
  await use(await model.createConfirmChannel());
  await model.close();
}

function queuesOf({ vhosts, queues }: WorkloadSpec, vhost: string): readonly string[] {
  const count = Math.ceil((queues - vhosts.indexOf(vhost)) / vhosts.length);
  return Array.from({ length: Math.max(1, count) }, (_, index) => `work.${index}`);
}

/** Every other message goes through the default exchange. */
const routeOf = (queue: string, number: number): [string, string] =>
  number % 2 === 0 ? ['', queue] : ['events', `${queue}.new`];

/** Declares the exchanges and queues of a virtual host, and fills them. */
export function fill(spec: WorkloadSpec, vhost: string, book: Book): Promise<void> {
  return withChannel(spec, vhost, async (channel) => {
    const declare = async (name: string, exchange: string, key: string, args = {}) => {
      await channel.assertQueue(name, { arguments: args });
      await channel.bindQueue(name, exchange, key);
    };
    const publish = (route: [string, string], text: string, options = {}) => {
      channel.publish(...route, Buffer.from(text.padEnd(200)), { persistent: true, ...options });
      book.confirmed.add(text);
    };
    await channel.assertExchange('events', 'topic');
    await channel.assertExchange('dead', 'direct', { autoDelete: true });
    // Dead letters arrive only with their original routing key.
    await declare('dead-letters', 'dead', 'job');
    await channel.bindQueue('dead-letters', 'dead', 'late');
    await channel.bindQueue('dead-letters', 'dead', 'bad');
    await declare('jobs', 'events', 'job', { 'x-dead-letter-exchange': 'dead' });
    await declare('delayed', 'events', 'late', { 'x-dead-letter-exchange': 'dead' });
    // Its dead-letter exchange comes from a policy.
    await declare('work.bad', 'events', 'bad');
    for (const queue of queuesOf(spec, vhost)) {
      await declare(queue, 'events', `${queue}.#`);
      for (let number = 0; number < Math.ceil(spec.backlog / spec.queues); number += 1) {
        const properties = { messageId: String(number), userId: spec.username, headers: { number } };
        publish(routeOf(queue, number), `${queue} ${number}`, properties);
      }
      await channel.waitForConfirms();
    }
    for (let number = 1; spec.backlog > 0 && number <= DOOMED; number += 1) {
      publish(['events', 'bad'], `bad ${number}`);
      if (!spec.withoutTtl) publish(['events', 'late'], `late ${number}`, { expiration: number * TTL_STEP });
    }
    await channel.waitForConfirms();
  });
}

/** Consumes the queues of a virtual host until all confirmed messages have come, or none comes any more. */
export function drain(spec: WorkloadSpec, vhost: string, book: Book): Promise<void> {
  return withChannel(spec, vhost, async (channel) => {
    let last = Date.now();
    const consume = (queue: string, handle: (message: ConsumeMessage, text: string) => void) =>
      channel.consume(queue, (message) => {
        last = Date.now();
        if (message !== null) handle(message, message.content.toString().trim());
      });
    const take = (message: ConsumeMessage, text: string) => {
      book.deliver(text);
      channel.ack(message);
    };
    await channel.prefetch(200);
    await consume('work.bad', (message) => channel.reject(message, false));
    for (const queue of ['jobs', 'proof', 'dead-letters']) await consume(queue, take);
    const queues = queuesOf(spec, vhost);
    for (const queue of queues) {
      let highest = -1;
      await consume(queue, (message, text) => {
        const number = Number(text.split(' ')[1]);
        if (number < highest && !book.deliveries.has(text)) book.reordered.add(queue);
        highest = Math.max(highest, number);
        if (!text.startsWith(`${queue} `) || !isIntact(message, queue, number, spec.username))
          book.altered += 1;
        book.exchanges.add(message.fields.exchange);
        take(message, text);
      });
    }
    const isComplete = async () =>
      [...book.confirmed].every((text) => book.deliveries.has(text)) && (await areEmpty(channel, queues));
    // A move restarts the TTLs.
    while (Date.now() - last < DOOMED * TTL_STEP + (spec.maxDelay ?? 10_000) && !(await isComplete()))
      await new Promise((resolve) => setTimeout(resolve, 500));
  });
}

function isIntact(
  { fields, properties }: ConsumeMessage,
  queue: string,
  number: number,
  user: string,
): boolean {
  const { messageId, userId, headers, deliveryMode } = properties;
  return (
    fields.routingKey === routeOf(queue, number)[1] &&
    [messageId, userId, headers?.number, deliveryMode].join() === [number, user, number, 2].join()
  );
}

async function areEmpty(channel: Channel, queues: readonly string[]): Promise<boolean> {
  for (const queue of queues) if ((await channel.checkQueue(queue)).messageCount > 0) return false;
  return true;
}
