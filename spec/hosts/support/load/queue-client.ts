import { setTimeout as sleep } from 'node:timers/promises';
import type { ConfirmChannel } from 'amqplib';
import { until, waitAtMost } from '../../../support/polling.ts';
import { publish, withChannel, within } from './connection.ts';
import type { ClientSettings, QueueReport, QueueType } from './model.ts';

export interface Queue {
  readonly name: string;
  readonly type: QueueType | undefined;
  /** Nobody consumes a parked queue before the end. */
  readonly isParked: boolean;
  /** The milliseconds between two messages. */
  readonly pause: number;
}

/** The process id tells this run's messages from the messages that an earlier run has left. */
const textOf = (number: number) => `${process.pid}-${number}`;

/** Publishes numbered messages to one queue, and records which were confirmed and delivered. It reconnects like a real client. */
export class QueueClient {
  readonly #queue: Queue;
  readonly #settings: ClientSettings;
  readonly #confirmed: number[] = [];
  readonly #delivered = new Set<string>();
  #sent = 0;
  #attempts = 0;
  #sessions = 0;
  #lastConfirm: number | undefined;
  #longestWait = 0;
  #lastError = 'none';
  #isStopped = false;
  #publishing: Promise<void> | undefined;
  brokerVersion = '';

  constructor(queue: Queue, settings: ClientSettings) {
    this.#queue = queue;
    this.#settings = settings;
  }

  /** Publishes the first messages, and then continues in the background. */
  async start(count: number): Promise<void> {
    await this.#retry('gets no first confirm', this.#settings.startWithin, async (channel) => {
      this.brokerVersion = channel.connection.serverProperties.version;
      await this.#declare(channel);
      while (this.#confirmed.length < count) await this.#publish(channel);
    });
    this.#publishing = this.#keepPublishing();
  }

  /** Waits for the confirm of a message that is sent after this call. */
  async confirms(): Promise<void> {
    const sent = this.#sent;
    await until(
      () => this.#confirmed.at(-1) ?? 0,
      (last) => last > sent,
      this.#settings.maxWait,
      () => `${this.#queue.name} gets no new confirm (last error: ${this.#lastError})`,
    );
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#publishing;
  }

  /** Consumes what the queue still has. */
  async readBack(): Promise<void> {
    const isComplete = () => this.report().lost.length === 0;
    const hasLast = () => this.#delivered.has(textOf(this.#confirmed.at(-1) ?? 0));
    await this.#retry("can't be read", 90, async (channel) => {
      await this.#consume(channel);
      await waitAtMost(hasLast, Boolean, 30);
      // A parked queue delivers in order. Otherwise, a dead connection may still hold earlier messages.
      if (!this.#queue.isParked) await waitAtMost(isComplete, Boolean, 90);
      // This fails if the connection was lost in the meantime.
      await within(30, channel.close());
    });
  }

  /** Deletes a parked queue, so that it does not affect later tests. */
  async cleanUp(seconds: number): Promise<void> {
    if (!this.#queue.isParked) return;
    await this.#retry("can't be deleted", seconds, async (channel) => {
      await within(30, channel.deleteQueue(this.#queue.name));
    });
  }

  report(): QueueReport {
    return {
      queue: this.#queue.name,
      confirmed: this.#confirmed.length,
      lost: this.#confirmed.filter((number) => !this.#delivered.has(textOf(number))),
      reconnects: this.#sessions - 1,
      longestWait: this.#longestWait,
    };
  }

  async #keepPublishing(): Promise<void> {
    while (!this.#isStopped)
      await this.#attempt(async (channel) => {
        await this.#declare(channel);
        this.#sessions += 1;
        if (!this.#queue.isParked) await this.#consume(channel);
        while (!this.#isStopped) {
          await this.#publish(channel);
          await sleep(this.#queue.pause);
        }
      });
  }

  async #declare(channel: ConfirmChannel): Promise<void> {
    const { name, type } = this.#queue;
    await within(
      30,
      channel.assertQueue(name, { durable: true, arguments: type && { 'x-queue-type': type } }),
    );
  }

  async #publish(channel: ConfirmChannel): Promise<void> {
    this.#sent += 1;
    await within(5, publish(channel, this.#queue.name, textOf(this.#sent)));
    this.#confirmed.push(this.#sent);
    const now = performance.now();
    this.#longestWait = Math.max(this.#longestWait, (now - (this.#lastConfirm ?? now)) / 1000);
    this.#lastConfirm = now;
  }

  async #consume(channel: ConfirmChannel): Promise<void> {
    await within(30, channel.prefetch(500));
    const consuming = channel.consume(
      this.#queue.name,
      (message) => {
        if (message === null) return;
        this.#delivered.add(message.content.toString());
        channel.ack(message);
      },
      { arguments: this.#queue.type === 'stream' ? { 'x-stream-offset': 'first' } : {} },
    );
    await within(30, consuming);
  }

  async #retry(failure: string, seconds: number, use: (channel: ConfirmChannel) => Promise<void>) {
    const deadline = performance.now() + seconds * 1000;
    for (let count = 0; count < this.#settings.urls.length || performance.now() < deadline; count += 1)
      if (await this.#attempt(use)) return;
    throw new Error(`${this.#queue.name} ${failure} (last error: ${this.#lastError})`);
  }

  /** After a failure, the next attempt uses the next URL. @returns whether `use` has succeeded */
  async #attempt(use: (channel: ConfirmChannel) => Promise<void>): Promise<boolean> {
    const { urls, password } = this.#settings;
    try {
      await withChannel(urls[this.#attempts % urls.length] ?? '', password, use);
      return true;
    } catch (error) {
      this.#attempts += 1;
      this.#lastError = String(error);
      await sleep(200 / urls.length);
      return false;
    }
  }
}
