import { connect } from 'amqplib';

/**
 * Declares durable queues without a type, as many programs do: `declare-queue.ts URL NAME…`, the password on stdin.
 * Prints one line for each: `ok`, or the error of the broker.
 */
const [, , url = '', ...names] = process.argv;
const { hostname, port, username } = new URL(url);
let password = '';
for await (const chunk of process.stdin) password += String(chunk);

const connection = await connect(
  { hostname, port: Number(port), username, password: password.trim() },
  { timeout: 5000 },
);
connection.on('error', () => {});
for (const name of names) console.log(await declare(name));
await connection.close();

/** Uses a new channel, because the broker closes a channel after an error. */
async function declare(name: string): Promise<string> {
  const channel = await connection.createChannel();
  channel.on('error', () => {});
  try {
    await channel.assertQueue(name, { durable: true });
    return 'ok';
  } catch (error) {
    return String(error).replaceAll('\n', ' ');
  }
}
