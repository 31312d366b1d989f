import { existsSync, readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { type ChannelModel, connect } from 'amqplib';

/**
 * Keeps dead letters on their way: `dead-letter-client.ts HOST PORT FILE QUEUE…`, the password on stdin. While the file exists, it
 * publishes with confirms to each queue, and rejects what it gets from those without `ttl` in their name. Then it prints, for each queue,
 * how many confirmed messages are missing in `QUEUE.dead`.
 */
const [, , hostname = '', port = '', file = '', ...queues] = process.argv;
const password = readFileSync(0, 'utf8').trim();
const missing = new Map(queues.map((queue) => [queue, new Set<string>()]));
const end = Date.now() + 20 * 60_000;
let [next, confirmed] = [0, 0];

const isWorking = () => existsSync(file) && Date.now() < end;
const countMissing = () => [...missing.values()].reduce((sum, { size }) => sum + size, 0);

/** Connects and rejects messages while `work` runs. A lost connection ends it. */
async function session(work: (connection: ChannelModel, isOpen: () => boolean) => Promise<void>) {
  const connection = await connect(
    { hostname, port: Number(port), username: 'admin', password },
    { timeout: 5000 },
  );
  let isOpen = true;
  const close = () => {
    isOpen = false;
  };
  connection.on('error', close).on('close', close);
  try {
    const channel = (await connection.createChannel()).on('error', close).on('close', close);
    for (const queue of queues.filter((name) => !name.includes('ttl')))
      await channel.consume(queue, (message) => (message ? channel.reject(message, false) : close()));
    await work(connection, () => isOpen);
  } finally {
    await Promise.race([connection.close().catch(() => {}), sleep(1000)]);
  }
}

async function publish(connection: ChannelModel, isOpen: () => boolean): Promise<void> {
  const channel = (await connection.createConfirmChannel()).on('error', () => {});
  while (isOpen() && isWorking()) {
    for (const [queue, ids] of missing) {
      const id = String(next++);
      channel.sendToQueue(queue, Buffer.from(id), { persistent: true }, (error: unknown) => {
        if (error) return;
        ids.add(id);
        confirmed += 1;
        if (confirmed === 50) console.log('working');
      });
    }
    await sleep(40);
  }
  await channel.waitForConfirms();
}

/** In milliseconds. With at-least-once, which the queue `alone` has, RabbitMQ sends a dead letter again within six minutes. */
const patience = () => (missing.get('alone')?.size ? 400_000 : 20_000);

/** Reads dead letters until none is missing, or none comes any more. */
async function collect(connection: ChannelModel): Promise<void> {
  const channel = await connection.createChannel();
  let last = Date.now();
  for (const [queue, ids] of missing) {
    const arrived = (id: string) => {
      ids.delete(id);
      last = Date.now();
    };
    await channel.consume(`${queue}.dead`, (message) => arrived(String(message?.content)), { noAck: true });
  }
  while (countMissing() > 0 && Date.now() - last < patience()) await sleep(200);
}

// A channel that is closing throws in the callbacks of its consumers.
process.on('uncaughtException', (error) => console.error(error.message));
while (isWorking()) await session(publish).catch(() => sleep(200));
await session(collect);
const lost = Object.fromEntries([...missing].map(([queue, { size }]) => [queue, size]));
console.log(JSON.stringify({ confirmed, lost }));
process.exit(0);
