// `queue-client.ts URL declare|use|recover TRIALS` does with each trial what an application would, and prints what it has seen.
import { setTimeout as sleep } from 'node:timers/promises';
import { type ConfirmChannel, connect, type Options } from 'amqplib';

export type Kind = keyof typeof KINDS;

export interface Trial {
  readonly vhost: string;
  readonly name: string;
  readonly kind: Kind;
  /** Absent for the default type of the virtual host. */
  readonly type?: string;
}

type Act = (channel: ConfirmChannel, name: string, declare: () => Promise<unknown>) => Promise<unknown>;

const toDead = (name: string) => ({
  'x-dead-letter-exchange': '',
  'x-dead-letter-routing-key': `dead.${name}`,
});

/** The arguments of each kind of queue, and how it is used. */
const KINDS = {
  /** A consumer whose database is down. */
  requeued: [
    () => ({}),
    async (channel, name) => {
      await send(channel, 'key', 'x', name);
      await requeue(channel, name, 25);
    },
  ],
  poison: [
    toDead,
    async (channel, name) => {
      await send(channel, name, 'bad');
      return { deliveries: await requeue(channel, name, 40), dead: await count(channel, `dead.${name}`, 1) };
    },
  ],
  ownLimit: [
    (name) => ({ ...toDead(name), 'x-delivery-limit': 30 }),
    async (channel, name) => {
      await send(channel, name, 'bad');
      return { deliveries: await requeue(channel, name, 40), dead: await count(channel, `dead.${name}`, 1) };
    },
  ],
  ring: [
    () => ({ 'x-max-length': 5, 'x-overflow': 'drop-head' }),
    async (channel, name) => {
      for (let n = 1; n <= 20; n++) await send(channel, name, String(n));
      return (await take(channel, name)).map(({ text }) => Number(text));
    },
  ],
  unroutable: [
    (name) => ({ 'x-dead-letter-exchange': `out.${name}`, 'x-message-ttl': 100 }),
    async (channel, name) => {
      for (let n = 0; n < 45; n++) await send(channel, n < 40 ? 'other' : 'wanted', 'x', name);
      let isReturned = false;
      channel.on('return', () => {
        isReturned = true;
      });
      await send(channel, 'other', 'x', `out.${name}`, { mandatory: true });
      return { wanted: await count(channel, `dead.${name}`, 5), isReturned };
    },
  ],
  /** What an application gives up on purpose. */
  expired: [
    () => ({ 'x-message-ttl': 100 }),
    async (channel, name) => {
      for (let n = 0; n < 40; n++) await send(channel, name, 'x');
      await sleep(3000);
      return (await take(channel, name)).length;
    },
  ],
  /** As Symfony and Laravel use it. */
  delay: [(name) => ({ ...toDead(name), 'x-message-ttl': 4000, 'x-expires': 8000 }), delayed({})],
  delayPerMessage: [(name) => ({ ...toDead(name), 'x-expires': 8000 }), delayed({ expiration: 4000 })],
  /** A reply queue that its client keeps declaring. */
  delayRedeclared: [() => ({ 'x-expires': 8000 }), delayed({}, '')],
  /** Its policy has the arguments of `delay`. */
  delayByPolicy: [() => ({}), delayed({})],
} satisfies Record<string, readonly [(name: string) => object, Act]>;

function delayed(options: Options.Publish, prefix = 'dead.'): Act {
  return async (channel, name, declare) => {
    for (let n = 0; n < 20; n++) {
      await declare();
      await send(channel, name, 'x', '', options);
      await sleep(1000);
    }
    return count(channel, prefix + name, 20);
  };
}

function send(
  channel: ConfirmChannel,
  key: string,
  text: string,
  exchange = '',
  options: Options.Publish = {},
) {
  return new Promise((done) => {
    channel.publish(exchange, key, Buffer.from(text), { persistent: true, ...options }, done);
  });
}

/** How often the message came back, up to the given number. */
async function requeue(channel: ConfirmChannel, name: string, most: number): Promise<number> {
  for (let deliveries = 0; deliveries < most; deliveries++) {
    let message = await channel.get(name);
    for (let tries = 0; !message && tries < 15; tries++)
      message = await sleep(200).then(() => channel.get(name));
    if (!message) return deliveries;
    channel.reject(message, true);
  }
  return most;
}

/** The length of a queue, as soon as it is the expected one, or after some time. */
async function count(channel: ConfirmChannel, name: string, expected: number): Promise<number> {
  for (let tries = 0; ; tries++) {
    const { messageCount } = await channel.checkQueue(name);
    if (messageCount >= expected || tries === 40) return messageCount;
    await sleep(500);
  }
}

async function take(channel: ConfirmChannel, name: string) {
  const taken: { text: string; key: string }[] = [];
  for (let n = 0; n < 100; n++) {
    const message = await channel.get(name, { noAck: true });
    if (!message) break;
    taken.push({ text: String(message.content), key: message.fields.routingKey });
  }
  return taken;
}

async function run(channel: ConfirmChannel, phase: string, { name, kind, type }: Trial): Promise<unknown> {
  const typed = type === undefined ? {} : { 'x-queue-type': type };
  const [argumentsOf, act]: readonly [(name: string) => object, Act] = KINDS[kind];
  const declare = () => channel.assertQueue(name, { arguments: { ...typed, ...argumentsOf(name) } });
  if (phase === 'use') return act(channel, name, declare);
  if (phase === 'recover')
    return (await take(channel, kind === 'requeued' ? name : `dead.${name}`)).map(({ key }) => key);
  if (!['requeued', 'ring', 'expired'].includes(kind))
    await channel.assertQueue(`dead.${name}`, { arguments: typed });
  if (kind.startsWith('delay')) return null;
  await declare();
  await channel.assertExchange(name, 'fanout');
  await channel.bindQueue(name, name, '');
  if (kind !== 'unroutable') return null;
  await channel.assertExchange(`out.${name}`, 'direct');
  await channel.bindQueue(`dead.${name}`, `out.${name}`, 'wanted');
  return null;
}

const [, , url = '', phase = '', json = '[]'] = process.argv;
setTimeout(() => process.exit(1), 300_000);
const trials: readonly Trial[] = JSON.parse(json);
const results: unknown[] = [];
await Promise.all(
  [...Map.groupBy(trials, ({ vhost }) => vhost)].map(async ([vhost, own]) => {
    const connection = await connect(`${url}/${encodeURIComponent(vhost)}`);
    const one = async (trial: Trial) => {
      results[trials.indexOf(trial)] =
        (await run(await connection.createConfirmChannel(), phase, trial)) ?? null;
    };
    if (phase === 'use') await Promise.all(own.map(one));
    else for (const trial of own) await one(trial);
    await connection.close();
  }),
);
console.log(JSON.stringify(results));
process.exit(0);
