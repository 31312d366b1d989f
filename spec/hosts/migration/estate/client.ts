import type { ChannelModel, ConfirmChannel, Message as Delivery } from 'amqplib';
import { waitAtMost } from '../../../support/polling.ts';
import type { Message, Table } from './model.ts';

/** How long a broker may take for what it has to do by itself, in seconds. */
export const PATIENCE = 30;

/** Waits for a condition that may stay false: the caller records what is missing, which then shows as a difference. */
export async function settled(holds: () => boolean | Promise<boolean>): Promise<void> {
  await waitAtMost(holds, Boolean, PATIENCE);
}

/** One channel, which is opened again when the broker has closed it. */
export class Client {
  readonly #connection: ChannelModel;
  #channel: ConfirmChannel | undefined;

  constructor(connection: ChannelModel) {
    this.#connection = connection;
  }

  async channel(): Promise<ConfirmChannel> {
    this.#channel ??= (await this.#connection.createConfirmChannel()).on('error', () => {
      this.#channel = undefined;
    });
    return this.#channel;
  }

  /** @returns `ok`, or the broker's refusal */
  async attempt(action: (channel: ConfirmChannel) => Promise<unknown>): Promise<string> {
    try {
      await action(await this.channel());
      return 'ok';
    } catch (error) {
      if (!(error instanceof Error && 'code' in error)) throw error;
      return `${error.code} ${error.message}`;
    }
  }

  async publish({
    id,
    exchange,
    key,
    options,
  }: Omit<Message, 'fate'>): Promise<'ok' | 'refused' | 'unroutable'> {
    const channel = await this.channel();
    let isReturned = false;
    const onReturn = () => {
      isReturned = true;
    };
    channel.on('return', onReturn);
    const error = await new Promise((resolve) =>
      channel.publish(exchange, key, Buffer.from(id), { ...options, mandatory: true }, resolve),
    );
    channel.off('return', onReturn);
    if (error) return 'refused';
    return isReturned ? 'unroutable' : 'ok';
  }

  async count(queue: string): Promise<number> {
    return (await (await this.channel()).checkQueue(queue)).messageCount;
  }

  async get(queue: string): Promise<Delivery | undefined> {
    return (await (await this.channel()).get(queue)) || undefined;
  }

  /** Gets a message that is on its way, such as a dead letter. */
  async next(queue: string): Promise<Delivery | undefined> {
    let found: Delivery | undefined;
    await settled(async () => {
      found = await this.get(queue);
      return found !== undefined;
    });
    return found;
  }

  /** Consumes so many messages, and leaves them unacknowledged. */
  async consume(queue: string, table: Table, count: number): Promise<readonly Delivery[]> {
    const channel = await this.channel();
    const found: Delivery[] = [];
    await channel.prefetch(1000);
    const { consumerTag } = await channel.consume(queue, (one) => one && found.push(one), {
      arguments: table,
    });
    await settled(() => found.length >= count);
    await channel.cancel(consumerTag);
    return found;
  }
}
