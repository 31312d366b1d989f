import { orAborted } from '../../connection/abort.ts';
import type { Task } from '../../model/task.ts';

type Access = 'read' | 'write';

/**
 * Coordinates the hosts of one step, which otherwise do not wait for each other. A host must not read a source before or while
 * another host's task builds it on the controller.
 */
export class StepBuilds {
  /** For each finished task with `once`: whether it succeeded. */
  readonly results = new Map<Task, boolean>();
  readonly #working = new Set<string>();
  readonly #holders = { read: 0, write: 0 };
  readonly #waiting: (() => void)[] = [];
  readonly #signal: AbortSignal | undefined;

  constructor(signal: AbortSignal | undefined) {
    this.#signal = signal;
  }

  /** Runs a host's tasks. Hosts start in order, so the host with the `once` tasks never waits for a free fork. */
  async onHost(host: string, work: () => Promise<void>): Promise<void> {
    this.#working.add(host);
    try {
      await work();
    } finally {
      this.#working.delete(host);
      this.wake();
    }
  }

  finish(task: Task, isOk: boolean): void {
    this.results.set(task, isOk);
    this.wake();
  }

  /** Waits until the host has run the task, or has stopped. */
  async hasSucceeded(task: Task, host: string): Promise<boolean> {
    await this.waitFor(host, () => this.results.has(task));
    return this.results.get(task) === true;
  }

  /** Waits until the condition holds, or the host has stopped. Whoever changes the condition calls {@link StepBuilds.wake}. */
  async waitFor(host: string, isMet: () => boolean): Promise<void> {
    while (!isMet() && this.#working.has(host)) await this.#change();
  }

  /** Runs work while no task has the other kind of access to the controller's files. */
  async withAccess<T>(access: Access, work: () => Promise<T>): Promise<T> {
    while (this.#holders[access === 'read' ? 'write' : 'read'] > 0) await this.#change();
    this.#holders[access] += 1;
    try {
      return await work();
    } finally {
      this.#holders[access] -= 1;
      this.wake();
    }
  }

  #change(): Promise<void> {
    return orAborted(new Promise<void>((wake) => this.#waiting.push(wake)), this.#signal);
  }

  wake(): void {
    for (const wake of this.#waiting.splice(0)) wake();
  }
}
