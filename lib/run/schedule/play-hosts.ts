import { setImmediate as turn } from 'node:timers/promises';
import PQueue from 'p-queue';
import type { InventoryHost } from '../../inventory/inventory.ts';
import { allEnded } from '../../util/all-ended.ts';
import { asPlayError, PlayError } from '../../util/errors.ts';
import { eventError } from '../emit.ts';
import { connectingAhead } from './hosts/connect-ahead.ts';
import type { Running } from './running.ts';

/** The default for the maximum number of hosts in parallel. */
export const FORKS = 20;

/** Lets hosts fail where they have failed in an earlier attempt. A phase is some work on all hosts, or the time between two of these. */
export interface Failures {
  /** The error with which a host must leave the batch in this phase. */
  failure(host: string, phase: number): PlayError | undefined;
  /** Called for a host that is unreachable, or whose facts or step have failed. */
  dropped(host: string, phase: number, error: PlayError): void;
}

/** The hosts of a play. Runs functions on them in parallel and removes those that fail. */
export class PlayHosts {
  /** The names of the hosts that failed or lost their connection. */
  readonly failed: string[] = [];
  /** The failed hosts that were reported as unreachable. */
  readonly unreachable: string[] = [];
  /** A feature may set it before the batch begins. */
  failures: Failures | undefined;
  readonly #play: string;
  readonly #running: Running;
  readonly #left: Map<string, InventoryHost>;
  readonly #queue: PQueue;
  #phase = 0;

  /** @param forks the maximum number of the play's hosts in parallel */
  constructor(play: string, hosts: readonly InventoryHost[], running: Running, forks: number) {
    this.#play = play;
    this.#running = running;
    this.#left = new Map(hosts.map((host) => [host.name, host]));
    this.#queue = new PQueue({ concurrency: forks });
  }

  /** The hosts that have not failed, in the play's order. */
  get left(): readonly InventoryHost[] {
    return [...this.#left.values()];
  }

  /** The maximum number of its hosts in parallel. */
  get forks(): number {
    return this.#queue.concurrency;
  }

  /** Whether the host belongs to the play and has not failed. */
  has(name: string): boolean {
    return this.#left.has(name);
  }

  /** Calls `work` for every host that has not failed, beginning with `leading`. If it throws, the host is removed from the play. */
  async onAll(work: (host: InventoryHost) => Promise<void>, leading: readonly string[] = []): Promise<void> {
    const { signal } = this.#running.options;
    const phase = ++this.#phase;
    await allEnded(
      [...new Set([...leading.flatMap((name) => this.#left.get(name) ?? []), ...this.left])].map((host) =>
        this.inTurn(async () => {
          signal?.throwIfAborted();
          try {
            const failure = this.failures?.failure(host.name, phase);
            // The hosts that had begun beside it must begin again.
            if (failure) throw await turn(failure);
            await work(host);
          } catch (thrown) {
            const error = asPlayError(thrown, 'failed', { host: host.name });
            if (error.kind === 'aborted' || signal?.aborted) throw error;
            this.drop(host.name, error);
          }
        }),
      ),
    );
    this.#phase += 1;
    for (const { name } of this.failures ? this.left : []) {
      const failure = this.failures?.failure(name, this.#phase);
      if (failure) this.drop(name, failure);
    }
  }

  /** Like {@link PlayHosts.onAll}, for work that connects to the hosts. */
  connectAll(work: (host: InventoryHost) => Promise<void>): Promise<void> {
    return connectingAhead(this.left, this.#running.pool, this.#queue.concurrency, this.onAll(work));
  }

  /** Calls `work` as soon as the maximum number of hosts in parallel allows it. */
  inTurn<T>(work: () => Promise<T>): Promise<T> {
    return this.#queue.add(() => this.#running.forks.add(work));
  }

  /** Removes a host from the play and reports the error, once: further queries of a failed step may end after the run. */
  drop(name: string, error: PlayError): void {
    if (!this.has(name)) return;
    const { emit } = this.#running;
    const report = eventError(error);
    this.failures?.dropped(name, this.#phase, error);
    if (error.kind === 'unreachable') emit({ type: 'unreachable', host: name, error: report });
    else emit({ type: 'host-failed', play: this.#play, host: name, error: report });
    if (error.kind === 'unreachable') this.unreachable.push(name);
    this.leave(name);
  }

  /** Removes all hosts, because the step failed. If one host caused it, only that one is reported as unreachable. */
  dropAll(error: PlayError): void {
    const { host: failedHost } = error.where;
    const ofOthers = new PlayError({ ...error.toTrouble(), kind: 'failed' });
    for (const { name } of this.left)
      this.drop(name, (failedHost ?? name) === name ? error.at({ host: name }) : ofOthers);
  }

  /** Ends the play for a host that has not failed. */
  finish(name: string): void {
    this.#left.delete(name);
  }

  /** Removes a host from the play. The reason was already reported. */
  leave(name: string): void {
    if (this.#left.delete(name)) this.failed.push(name);
  }
}
