import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { until } from '../../../support/polling.ts';
import { FRONT_PORT, VIP } from '../../support/cluster.ts';
import type { Application } from './application.ts';
import { Service } from './service.ts';

/** The user of all applications. Its password is in their environments, where other specs search for the administrator's. */
export const USER = { name: 'jobs', password: 'password-of-the-jobs' };
/** Seconds between two jobs of a steady sender. */
const INTERVAL = 0.5;
/** Seconds for which a delayed job waits. */
const DELAY = 3;
/** Seconds to wait for a condition. */
const PATIENCE = 400;

/** One queue of an application, with its worker, its sender, and their own count of jobs. */
export class Jobs {
  readonly #application: Application;
  readonly #folder: string;
  readonly #names: { readonly VHOST: string; readonly QUEUE: string };
  #worker: Service | undefined;
  #sender: Service | undefined;

  constructor(application: Application, folder: string, vhost: string, queue: string) {
    this.#application = application;
    this.#folder = join(folder, vhost, queue);
    this.#names = { VHOST: vhost, QUEUE: queue };
    mkdirSync(this.#folder, { recursive: true });
    for (const file of ['sent', 'done', 'log']) writeFileSync(join(this.#folder, file), '');
  }

  #start(broker: string, args: readonly string[], delay = DELAY): Service {
    const { program, options = [], protocol } = this.#application;
    return new Service([...program, ...args, ...options], this.#folder, {
      ...this.#names,
      HOST: protocol ? broker : VIP,
      PORT: String(protocol?.port ?? FRONT_PORT),
      LOGIN: USER.name,
      PASSWORD: USER.password,
      DELAY: String(delay),
    });
  }

  #lines(file: 'sent' | 'done' | 'log'): readonly string[] {
    return readFileSync(join(this.#folder, file), 'utf8').split('\n').filter(Boolean);
  }

  async #waitFor(what: () => string, holds: () => boolean): Promise<void> {
    const { VHOST, QUEUE } = this.#names;
    const explain = () => [`${VHOST}/${QUEUE}: ${what()}`, ...this.#lines('log').slice(-30)].join('\n');
    await until(holds, Boolean, PATIENCE, explain);
  }

  /** The jobs that were sent and have not finished. */
  open(): readonly string[] {
    const done = new Set(this.#lines('done'));
    return this.#lines('sent').filter((job) => !done.has(job));
  }

  /** @param broker the address for clients that can't use the proxy */
  work(broker: string): void {
    this.#worker = this.#start(broker, ['work']);
  }

  send(broker: string): void {
    this.#sender = this.#start(broker, ['send', '10000', String(INTERVAL)]);
  }

  /** Starts the worker, and waits until it listens: what is published before the first subscription reaches nobody. */
  async begin(broker: string): Promise<void> {
    this.work(broker);
    await this.#waitFor(
      () => 'the worker does not start',
      () => this.#lines('log').includes('ready'),
    );
  }

  async sendBacklog(broker: string, count: number): Promise<void> {
    const end = this.#lines('sent').length + count;
    this.#sender = this.#start(broker, ['send', String(count), '0'], this.#application.longDelay);
    await this.#waitFor(
      () => 'the backlog is not sent',
      () => this.#lines('sent').length >= end,
    );
    await this.#sender.stop();
  }

  /** Waits until so many jobs that are sent from now on have finished. */
  progress(count: number): Promise<void> {
    const first = this.#lines('sent').length;
    const finished = () => new Set(this.#lines('done').filter((job) => Number(job) >= first)).size;
    return this.#waitFor(
      () => `${finished()} of ${count} new jobs have finished`,
      () => finished() >= count,
    );
  }

  /** Stops the sender, and the worker when each job has finished. @returns the figures */
  async finish(): Promise<string> {
    await this.#sender?.stop();
    const sent = this.#lines('sent').length;
    await this.#waitFor(
      () => `${this.open().length} of ${sent} jobs have not finished: ${this.open().join(' ')}`,
      () => this.open().length === 0,
    );
    await this.stop();
    const done = this.#lines('done');
    const restarts = (this.#worker?.failures ?? 0) + (this.#sender?.failures ?? 0);
    return `${this.#names.QUEUE}: ${sent} jobs, ${done.length - new Set(done).size} duplicates, ${restarts} restarts`;
  }

  async stop(): Promise<void> {
    await this.#sender?.stop();
    await this.#worker?.stop();
  }
}
