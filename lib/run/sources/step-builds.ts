import { orAborted } from '../../util/abort.ts';

type Access = 'read' | 'write';

/**
 * Coordinates the hosts of one step, which otherwise do not wait for each other. A host must not read a source before or while
 * another host's task builds it on the controller.
 */
export class StepBuilds {
  /** The hosts that have come to the end of their tasks. */
  readonly ended = new Set<string>();
  readonly #barriers = new Map<string, (host: string) => boolean>();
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
      this.ended.add(host);
    } finally {
      this.#working.delete(host);
      this.wake();
    }
  }

  /** Whether `waiter` is waiting for the host, so that the host must not wait for it in turn. */
  isWaiting(waiter: string, host: string): boolean {
    return this.#barriers.get(waiter)?.(host) ?? false;
  }

  /** Waits until the condition holds, or the host has stopped. Whoever changes the condition calls {@link StepBuilds.wake}. */
  async waitFor(host: string, isMet: () => boolean, waiter?: string): Promise<void> {
    if (waiter) this.#barriers.set(waiter, (other) => other === host && !isMet());
    this.wake();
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
