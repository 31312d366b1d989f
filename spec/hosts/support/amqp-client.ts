import { setTimeout as sleep } from 'node:timers/promises';
import { type ChannelModel, type ConfirmChannel, connect } from 'amqplib';

/**
 * An AMQP client that publishes with confirms and consumes its own messages. It reconnects like real clients, and at
 * the end prints which confirmed messages were never delivered: `amqp-client.js URL SECONDS [QUEUE_TYPE]`, the password on stdin.
 * Its first line is its process id, and a further one follows each 25 confirms; SIGUSR2 ends its time.
 * URL may be a comma-separated list, which it tries in turn. With 0 seconds, it tries each URL once and publishes one message.
 * `CLIENT_PAUSE` sets the milliseconds between two messages.
 */
const [, , list = '', seconds = '5', type] = process.argv;
const urls = list.split(',');
const PAUSE = Number(process.env['CLIENT_PAUSE'] ?? 10);
const QUEUE = `e2e.${type ?? 'client'}`;
const confirmed = new Set<string>();
const consumed = new Set<string>();
let reconnects = -1;
let node = '';
let next = 0;
let attempts = 0;
let lastConfirm: number | undefined;
let longestWait = 0;

let end = Date.now() + Number(seconds) * 1000;
process.on('SIGUSR2', () => {
  end = 0;
});
console.log(process.pid);
const password = await readStdin();

while (Date.now() < end || (confirmed.size === 0 && attempts < urls.length)) {
  try {
    await session();
  } catch {
    await sleep(200 / urls.length);
  }
}
noteWait();
// Confirmed messages may still be in transit: consume until no more arrive.
for (const last = Date.now() + 90_000; Date.now() < last && lost().length > 0; ) {
  await drain().catch(() => sleep(500));
}
console.log(
  JSON.stringify({
    confirmed: confirmed.size,
    consumed: consumed.size,
    lost: lost().length,
    reconnects,
    longestWait,
    node,
  }),
);
process.exit(0);

function lost(): readonly string[] {
  return [...confirmed].filter((id) => !consumed.has(id));
}

function noteWait(): void {
  const now = performance.now();
  longestWait = Math.max(longestWait, (now - (lastConfirm ?? now)) / 1000);
  lastConfirm = now;
}

async function open(): Promise<{ connection: ChannelModel; channel: ConfirmChannel }> {
  const { protocol, hostname, port, username } = new URL(urls[attempts % urls.length] ?? '');
  attempts += 1;
  const connection = await connect(
    { protocol: protocol.slice(0, -1), hostname, port: Number(port), username, password, heartbeat: 2 },
    // The certificates of the specs are self-signed.
    { timeout: 3000, rejectUnauthorized: false },
  );
  connection.on('error', () => {});
  const channel = await connection.createConfirmChannel();
  channel.on('error', () => {});
  await channel.assertQueue(QUEUE, { durable: true, arguments: type ? { 'x-queue-type': type } : {} });
  return { connection, channel };
}

async function session(): Promise<void> {
  const { connection, channel } = await open();
  reconnects += 1;
  node = String(connection.connection.serverProperties['cluster_name'] ?? '');
  let closed = false;
  connection.on('close', () => {
    closed = true;
  });
  await channel.consume(QUEUE, (message) => {
    if (message === null) return;
    consumed.add(message.content.toString());
    channel.ack(message);
  });
  try {
    while (!closed && (Date.now() < end || confirmed.size === 0)) {
      const id = `${process.pid}-${next}`;
      next += 1;
      await published(channel, id);
      confirmed.add(id);
      if (confirmed.size % 25 === 0) console.log(confirmed.size);
      noteWait();
      await sleep(PAUSE);
    }
  } finally {
    await Promise.race([connection.close().catch(() => {}), sleep(1000)]);
  }
}

/** Resolves when the broker has confirmed. Rejects after 5 s without an answer. */
function published(channel: ConfirmChannel, id: string): Promise<void> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => reject(new Error('no confirm')), 5000);
    channel.sendToQueue(QUEUE, Buffer.from(id), { persistent: true }, (error: unknown) => {
      clearTimeout(timer);
      if (error) reject(error);
      else resolve();
    });
  });
}

async function drain(): Promise<void> {
  const { connection, channel } = await open();
  for (;;) {
    const message = await channel.get(QUEUE);
    if (message === false) break;
    consumed.add(message.content.toString());
    channel.ack(message);
  }
  await connection.close();
  await sleep(300);
}

async function readStdin(): Promise<string> {
  let text = '';
  for await (const chunk of process.stdin) text += String(chunk);
  return text.trim();
}
