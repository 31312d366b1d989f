import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Message as Delivery } from 'amqplib';
import { until } from '../../../support/polling.ts';
import { type Client, PATIENCE, settled } from './client.ts';
import type { Aspect, Estate, Observation, Queue } from './model.ts';

/** More often than the default delivery limit. */
const RETURNS = 24;
const REPLIES = 4;
/** Headers in which the broker counts. The aspects `death`, `deaths` and `returns` cover them. */
const COUNTERS = /^x-(death|first-death-|last-death-|delivery-count)/;

type See = (subject: string, aspect: Aspect, value: string, message?: string) => void;
interface Scene {
  readonly client: Client;
  readonly estate: Estate;
  readonly see: See;
}

const idOf = ({ content }: Delivery) => content.toString();

async function declare({ client, estate, see }: Scene): Promise<void> {
  for (const { name, type, arguments: table } of estate.exchanges)
    see(
      `exchange:${name}`,
      'declaration',
      await client.attempt((on) => on.assertExchange(name, type, { arguments: table })),
    );
  for (const { name, options } of estate.queues)
    see(name, 'declaration', await client.attempt((on) => on.assertQueue(name, options)));
}

/** Declares the estate, and publishes its backlog. One message has been dead-lettered twice. */
export async function build(client: Client, estate: Estate): Promise<void> {
  await declare({ client, estate, see: (subject, _aspect, answer) => assert.equal(answer, 'ok', subject) });
  const channel = await client.channel();
  for (const { source, kind, destination, key, arguments: table } of estate.bindings)
    await channel[kind === 'queue' ? 'bindQueue' : 'bindExchange'](destination, source, key, table);
  for (const message of estate.backlog) await client.publish(message);
  await client.publish({ id: 'ball', exchange: '', key: 'ping', options: { persistent: true } });
  for (const queue of ['ping', 'pong']) await rejectNext(client, queue);
  const counts = async () => ({ ping: await client.count('ping'), timed: await client.count('timed') });
  await until(counts, ({ ping, timed }) => ping === 1 && timed === 0, PATIENCE);
}

async function rejectNext(client: Client, queue: string): Promise<void> {
  const found = await client.next(queue);
  if (found !== undefined) (await client.channel()).reject(found, false);
}

/** Does what applications do, and leaves all queues empty. Bindings are not made again: that would hide a lost one. */
export async function play(client: Client, estate: Estate): Promise<readonly Observation[]> {
  const seen = new Map<string, Observation>();
  const see: See = (subject, aspect, value, message) => {
    const key = JSON.stringify([subject, aspect, message]);
    seen.set(key, { subject, aspect, message, values: [...(seen.get(key)?.values ?? []), value] });
  };
  const scene = { client, estate, see };
  await declare(scene);
  for (const message of estate.later) {
    const answer = await client.publish(message);
    if (answer === 'unroutable') see(`exchange:${message.exchange}`, 'unroutable', message.id);
    if (answer === 'refused' && message.exchange === '') see(message.key, 'refused', message.id);
  }
  const work = estate.queues.filter(({ family }) => family === 'work');
  const toReply: (readonly [string, Delivery])[] = [];
  for (const queue of estate.queues.filter(({ family }) => family === 'work' || family === 'stream'))
    for (const delivery of await read(scene, queue)) toReply.push([queue.name, delivery]);
  for (const { name } of work)
    await client.publish({ id: 'late', exchange: '', key: name, options: { expiration: 20 } });
  for (const { name } of estate.queues.filter(({ family }) => family === 'work' || family === 'timed')) {
    await settled(async () => (await client.count(name)) === 0);
    see(name, 'taken', `${await client.count(name)} left`);
  }
  await readDead(scene);
  await countDeaths(scene);
  const replies = toReply.toSorted(([, a], [, b]) => idOf(a).localeCompare(idOf(b)));
  for (const [queue, delivery] of [...replies.slice(0, REPLIES), ...replies.slice(-REPLIES)].filter(
    (each, at, all) => all.indexOf(each) === at,
  ))
    await reply(scene, work, queue, delivery);
  for (const { name } of work
    .filter((each) => each.options.arguments['x-single-active-consumer'] !== true)
    .slice(0, 2))
    await returnOften(scene, name);
  return [...seen.values()];
}

/** Empties a queue. @returns the deliveries to reply to */
async function read({ client, estate, see }: Scene, queue: Queue): Promise<readonly Delivery[]> {
  const { name, family, consumer } = queue;
  const fates = new Map([...estate.backlog, ...estate.later].map(({ id, fate }) => [id, fate]));
  const toReply: Delivery[] = [];
  const returned = new Set<string>();
  const handle = async (delivery: Delivery, canReturn: boolean) => {
    const id = idOf(delivery);
    const [channel, fate] = [await client.channel(), family === 'stream' ? 'ack' : fates.get(id)];
    if (fate === 'requeue' && canReturn && !returned.has(id)) {
      returned.add(id);
      return channel.reject(delivery, true);
    }
    see(name, 'taken', id);
    see(name, 'exchange', delivery.fields.exchange, id);
    see(name, 'properties', propertiesOf(delivery), id);
    if (fate === 'reply') toReply.push(delivery);
    return fate === 'reject' ? channel.reject(delivery, false) : channel.ack(delivery);
  };
  if (consumer === undefined) {
    const answer = await client.attempt(async () => {
      for (let one = await client.get(name); one !== undefined; one = await client.get(name))
        await handle(one, true);
    });
    see(name, 'get', answer.slice(0, 3));
    if (answer === 'ok') return toReply;
  }
  const sent = estate.later.filter(({ exchange, key }) => exchange === '' && key === name).length;
  const count = family === 'stream' ? sent : await client.count(name);
  for (const one of await client.consume(name, consumer ?? {}, count)) await handle(one, false);
  return toReply;
}

function propertiesOf({ fields, properties: { headers = {}, ...others } }: Delivery): string {
  const own = Object.entries(headers).filter(([key]) => !COUNTERS.test(key));
  return JSON.stringify([fields.routingKey, others, own.sort(([a], [b]) => a.localeCompare(b))]);
}

/** Dead letters count for the queue that they come from. */
async function readDead({ client, see }: Scene): Promise<void> {
  for (let quiet = 0; quiet < 10;) {
    const one = await client.get('dead');
    quiet = one === undefined ? quiet + 1 : 0;
    if (one === undefined) {
      await sleep(300);
      continue;
    }
    const { queue = 'dead', reason } = one.properties.headers?.['x-death']?.[0] ?? {};
    see(queue, 'dead', `${idOf(one)} ${reason}`);
    see(queue, 'death', propertiesOf(one), `${idOf(one)} ${reason}`);
    (await client.channel()).ack(one);
  }
}

async function countDeaths({ client, see }: Scene): Promise<void> {
  await rejectNext(client, 'ping');
  const ball = await client.next('pong');
  const deaths = ball?.properties.headers?.['x-death'];
  see('ping', 'deaths', String(deaths?.find(({ queue }) => queue === 'ping')?.count ?? 'lost'));
}

/** Publishes to the exchange and key of a delivery, as Celery does for a retry, and looks where that arrives. */
async function reply(
  { client, see }: Scene,
  work: readonly Queue[],
  queue: string,
  delivery: Delivery,
): Promise<void> {
  const { exchange, routingKey: key } = delivery.fields;
  const id = idOf(delivery);
  const answer = await client.publish({
    id,
    exchange,
    key,
    options: { messageId: id, headers: { shard: 's0' } },
  });
  see(queue, 'reply', answer, id);
  for (const { name } of work) {
    if ((await client.count(name)) === 0) continue;
    see(queue, 'reply', name, id);
    await (await client.channel()).purgeQueue(name);
  }
}

async function returnOften({ client, see }: Scene, queue: string): Promise<void> {
  await client.publish({ id: 'sour', exchange: '', key: queue, options: {} });
  let count = 0;
  for (; count < RETURNS; count += 1) {
    const one = await client.get(queue);
    if (one === undefined) break;
    (await client.channel()).reject(one, true);
  }
  see(queue, 'returns', String(count));
}
