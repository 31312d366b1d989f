import { setTimeout as sleep } from 'node:timers/promises';
import { type ConfirmChannel, connect } from 'amqplib';

/** Rejects if a request to the broker gets no answer in time. */
export function within<T>(seconds: number, request: Promise<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => reject(new Error(`no answer within ${seconds} s`)), seconds * 1000);
    request.then(resolve, reject).finally(() => clearTimeout(timer));
  });
}

/** Keeps a connection open for as long as `use` takes. */
export async function withChannel(
  url: string,
  password: string,
  use: (channel: ConfirmChannel) => Promise<void>,
): Promise<void> {
  const { protocol, hostname, port, username } = new URL(url);
  const connection = await connect(
    { protocol: protocol.slice(0, -1), hostname, port: Number(port), username, password, heartbeat: 2 },
    // The certificates of the specs are self-signed.
    { timeout: 3000, rejectUnauthorized: false },
  );
  // After such an error, the next request fails.
  connection.on('error', () => {});
  try {
    const channel = await within(30, connection.createConfirmChannel());
    channel.on('error', () => {});
    await use(channel);
  } finally {
    await Promise.race([connection.close().catch(() => {}), sleep(1000)]);
  }
}

/** Resolves when a queue has the message. The broker also confirms a message without a queue, but returns it first. */
export function publish(channel: ConfirmChannel, queue: string, text: string): Promise<void> {
  return new Promise((resolve, reject) => {
    const onReturn = () => reject(new Error('the queue does not exist'));
    channel.once('return', onReturn);
    channel.sendToQueue(queue, Buffer.from(text), { persistent: true, mandatory: true }, (error: unknown) => {
      channel.off('return', onReturn);
      if (error) reject(error);
      else resolve();
    });
  });
}
