import { type ChannelModel, type ConfirmChannel, connect } from 'amqplib';
import type { ClientSpec, QueueSpec } from './spec.ts';

/** Timeout for each answer of a broker, in milliseconds. */
export const TIMEOUT = 5000;

/** An open connection with one channel, on which the queue was declared. */
export interface Opened {
  readonly channel: ConfirmChannel;
  /** Resolves with the reason when either side has closed the connection. */
  readonly closed: Promise<string>;
  /** Closes the connection at once, without waiting for the broker. */
  end(): void;
}

/** Opens a connection through the virtual address. @throws Error when a step takes longer than {@link TIMEOUT} */
export async function open(spec: ClientSpec, queue: QueueSpec): Promise<Opened> {
  const { hostname, port, username, password } = spec;
  const model = await connect(
    {
      protocol: 'amqp',
      hostname,
      port,
      username,
      password,
      vhost: encodeURIComponent(queue.vhost),
      heartbeat: 2,
    },
    { timeout: TIMEOUT, noDelay: true },
  );
  const end = () => socketOf(model)?.destroy();
  const closed = new Promise<string>((resolve) => {
    model.on('error', (error: Error) => resolve(error.message));
    model.on('close', (error?: Error) => resolve(error?.message ?? 'closed'));
  });
  try {
    const channel = await within(model.createConfirmChannel());
    channel.on('error', () => end());
    await declare(channel, queue);
    return { channel, closed, end };
  } catch (error) {
    end();
    throw error;
  }
}

/** Declares a queue. It may exist already. */
export async function declare(channel: ConfirmChannel, { name, type }: QueueSpec): Promise<void> {
  await within(channel.assertQueue(name, { durable: true, arguments: { 'x-queue-type': type } }));
}

/** @throws Error after a timeout */
export async function within<T>(work: PromiseLike<T>, ms = TIMEOUT): Promise<T> {
  let timer: NodeJS.Timeout | undefined;
  const timeout = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(new Error(`no answer within ${ms} ms`)), ms);
  });
  try {
    return await Promise.race([work, timeout]);
  } finally {
    clearTimeout(timer);
  }
}

/** amqplib has no other way to drop a connection whose other side doesn't answer. */
function socketOf(model: ChannelModel): { destroy(): void } | undefined {
  const { connection } = model as unknown as { connection: { stream?: { destroy(): void } } };
  return connection.stream;
}
