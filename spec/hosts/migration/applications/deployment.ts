import assert from 'node:assert/strict';
import type { Application } from './application.ts';
import { Jobs } from './jobs.ts';

const BACKLOG = 20;
/** Sending them takes longer than a delay queue of Symfony lasts unless it is renewed. */
const AFTERWARDS = 32;

/** An application in a virtual host of its own, with three queues: one in use, one with a backlog and no worker, and a later one. */
export class Deployment {
  readonly application: Application;
  readonly vhost: string;
  readonly #live: Jobs;
  readonly #waiting: Jobs;
  readonly #later: Jobs;
  #finished: Promise<string> | undefined;

  constructor(application: Application, vhost: string, folder: string) {
    this.application = application;
    this.vhost = vhost;
    this.#live = new Jobs(application, folder, vhost, 'live');
    this.#waiting = new Jobs(application, folder, vhost, 'waiting');
    this.#later = new Jobs(application, folder, vhost, 'later');
  }

  async start(broker: string): Promise<void> {
    await Promise.all([this.#live.begin(broker), this.#waiting.begin(broker)]);
    this.#live.send(broker);
    await this.#waiting.stop();
    await Promise.all([this.#live.progress(3), this.#waiting.sendBacklog(broker, BACKLOG)]);
  }

  /** Ends the running programs when their jobs have finished. The backlog of the other queue stays. */
  async suspend(): Promise<void> {
    await this.#live.finish();
  }

  /** Starts again what {@link suspend} has ended. */
  resume(broker: string): void {
    this.#live.work(broker);
    this.#live.send(broker);
  }

  /** Waits, once, until each job of each queue has finished. @returns the figures */
  finish(broker: string): Promise<string> {
    this.#finished ??= Promise.all([this.#goOn(broker), this.#startCold(broker)]).then((all) =>
      all.join('; '),
    );
    return this.#finished;
  }

  /** The running programs go on, and a worker takes the backlog. */
  async #goOn(broker: string): Promise<string> {
    assert.equal(this.#waiting.open().length, BACKLOG);
    this.#waiting.work(broker);
    const live = this.#live.progress(AFTERWARDS).then(() => this.#live.finish());
    return (await Promise.all([live, this.#waiting.finish()])).join('; ');
  }

  /** New programs declare a new queue. */
  async #startCold(broker: string): Promise<string> {
    await this.#later.begin(broker);
    this.#later.send(broker);
    await this.#later.progress(AFTERWARDS);
    return this.#later.finish();
  }

  async stop(): Promise<void> {
    await Promise.all([this.#live, this.#waiting, this.#later].map((jobs) => jobs.stop()));
  }
}
