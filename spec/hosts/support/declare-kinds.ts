import { connect, type Options } from 'amqplib';

/**
 * Declares a queue of each usual kind: `declare-kinds.ts URL PREFIX`, the password on stdin. Prints a JSON object with `ok` or the
 * broker's error for each kind.
 */
const KINDS: Readonly<Record<string, Options.AssertQueue>> = {
  untyped: { durable: true },
  classic: { durable: true, arguments: { 'x-queue-type': 'classic' } },
  quorum: { durable: true, arguments: { 'x-queue-type': 'quorum' } },
  stream: { durable: true, arguments: { 'x-queue-type': 'stream' } },
  bounded: { durable: true, maxLength: 5, overflow: 'drop-head' },
  delay: { durable: true, messageTtl: 1000, expires: 3_600_000, deadLetterExchange: 'amq.direct' },
  priority: { durable: true, maxPriority: 5 },
  lazy: { durable: true, arguments: { 'x-queue-mode': 'lazy' } },
  exclusive: { durable: false, exclusive: true },
  'server-named': { durable: false, exclusive: true },
  'non-durable': { durable: false },
  'auto-delete': { durable: true, autoDelete: true },
};

const [, , text = '', prefix = ''] = process.argv;
const url = new URL(text);
let password = '';
for await (const chunk of process.stdin) password += String(chunk);
url.password = password.trim();

const results: Record<string, string> = {};
// A broker closes the connection after some errors.
for (const [kind, options] of Object.entries(KINDS)) {
  const connection = await connect(url.href, { timeout: 10_000 });
  connection.on('error', () => {});
  const channel = await connection.createChannel();
  channel.on('error', () => {});
  const name = kind === 'server-named' ? '' : `${prefix}.${kind}`;
  results[kind] = await channel.assertQueue(name, options).then(() => 'ok', String);
  await connection.close().catch(() => {});
}
console.log(JSON.stringify(results));
