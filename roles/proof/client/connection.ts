import { type ChannelModel, type ConfirmChannel, connect } from 'amqplib';
import type { ClientSpec } from './spec.ts';

/** Timeout for each answer of a broker, in milliseconds. */
export const TIMEOUT = 5000;

/** An open connection with one channel. */
export interface Opened {
  readonly channel: ConfirmChannel;
  /** Resolves with the reason when either side has closed the connection. */
  readonly closed: Promise<string>;
  /** Closes the connection at once, without waiting for the broker. */
  end(): void;
}

/** Opens a connection through the virtual IP. @throws Error when a step takes longer than {@link TIMEOUT} */
export async function open(spec: ClientSpec, vhost: string): Promise<Opened> {
  const { hostname, port, username, password, heartbeat } = spec;
  const model = await connect(
    {
      protocol: 'amqp',
      hostname,
      port,
      username,
      password,
      vhost: encodeURIComponent(vhost),
      ...(heartbeat !== undefined && { heartbeat }),
    },
    { timeout: TIMEOUT, noDelay: true },
  );
  // Without an error, amqplib would not notice the end before its heartbeat timeout.
  const end = () => socketOf(model)?.destroy(new Error('closed by the client'));
  const closed = new Promise<string>((resolve) => {
    model.on('error', (error: Error) => resolve(error.message));
    model.on('close', (error?: Error) => resolve(error?.message ?? 'closed'));
  });
  try {
    const channel = await within(model.createConfirmChannel());
    channel.on('error', () => end());
    return { channel, closed, end };
  } catch (error) {
    end();
    throw error;
  }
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
function socketOf(model: ChannelModel): { destroy(error: Error): void } | undefined {
  const { connection } = model as unknown as { connection: { stream?: { destroy(error: Error): void } } };
  return connection.stream;
}
