// The rules of batches and failures. This file loads no other, so that an executor can apply them far from the hosts.
import type { GateMoment } from '../../model/flow/gate.ts';
import type { Play } from '../../model/play.ts';
import type { Listener } from '../../model/results/events.ts';

/** What the rules need of a planned play. */
export interface Rolled<Host> {
  readonly name: string;
  readonly hosts: readonly Host[];
  readonly batches: readonly (readonly Host[])[];
  readonly maxFailed?: number | undefined;
  readonly play: Pick<Play, 'always' | 'anyErrorsFatal' | 'maxFailed'>;
}

/** The work on the hosts. */
export interface RollWork<Host> {
  readonly emit: Listener;
  /** Whether all gates hold. */
  gates(moment: GateMoment, next: readonly Host[], waits?: boolean): Promise<boolean>;
  batch(
    hosts: readonly Host[],
    options: { readonly later: boolean; readonly mayFail: number | undefined },
  ): Promise<{
    readonly failed: readonly string[];
    readonly unfinished: readonly string[];
    readonly ignored?: readonly string[] | undefined;
    readonly endsPlay?: boolean;
  }>;
  undo(hosts: readonly Host[]): Promise<void>;
  wasReached(host: string): boolean;
}

/** Warns that the run ends after a play, if one of the others would have started. */
export function warnOfStop(
  after: string,
  waiting: readonly Pick<Rolled<unknown>, 'name' | 'play'>[],
  emit: Listener,
): void {
  const names = waiting.filter(({ play }) => !play.always).map(({ name }) => name);
  const text = `the run stops after play "${after}"; plays not started: ${names.join(', ')}`;
  if (names.length > 0) emit({ type: 'warning', code: 'run-stopped', text });
}

/** Runs a play batch by batch. Stops if a gate does not hold or a host fails. */
export class Roll<Host extends { readonly name: string }> {
  readonly #planned: Rolled<Host>;
  readonly #work: RollWork<Host>;
  /** Hosts that later plays must not use: those that failed or lost their connection, and those that a stopped play skipped. */
  readonly #removed: Set<string>;
  /** The hosts that this play must not use. */
  readonly #excluded: Set<string>;
  readonly #batches: (readonly Host[])[];

  constructor(planned: Rolled<Host>, work: RollWork<Host>, removed: Set<string>) {
    this.#planned = planned;
    this.#work = work;
    this.#batches = [...planned.batches];
    this.#removed = removed;
    this.#excluded = planned.play.always ? new Set() : removed;
  }

  /** @returns false if a gate did not hold or a failure is fatal: no later play may start */
  async run(): Promise<boolean> {
    const { name, hosts, play, maxFailed } = this.#planned;
    const batches = this.#batches;
    const { emit, gates, wasReached } = this.#work;
    let hasFailed = false;
    const allFailed: string[] = [];
    emit({ type: 'play', play: name, hosts: this.#remaining(hosts).map((host) => host.name) });
    let moment: GateMoment = 'before';
    for (const [turn, batch] of batches.entries()) {
      const next = this.#remaining(batch);
      if (next.length === 0) continue;
      if (!(await gates(moment, next))) {
        this.#stop('a gate does not hold', turn);
        return false;
      }
      const result = await this.#work.batch(next, {
        later: moment === 'between',
        mayFail: maxFailed === undefined ? undefined : maxFailed - allFailed.length,
      });
      const { unfinished, ignored = [] } = result;
      const failed = result.failed.filter((host) => !ignored.includes(host));
      this.#exclude(result.failed);
      if (ignored.length === next.length) {
        // Other hosts take the place of this batch, so that an unreachable canary does not start a larger batch.
        const [following = [], size] = [batches[turn + 1], batch.length];
        if (following.length > size)
          batches.splice(turn + 1, 1, following.slice(0, size), following.slice(size));
        continue;
      }
      if (failed.length > 0) {
        allFailed.push(...failed);
        await this.#work.undo(next.filter((host) => !ignored.includes(host.name)));
        // A host that was never reached has not failed.
        hasFailed ||= failed.some(wasReached);
        if (maxFailed !== undefined && allFailed.length > maxFailed) {
          const why = `${allFailed.join(', ')} failed, but maxFailed is ${play.maxFailed}`;
          this.#stop(why, turn + 1, unfinished);
          return false;
        }
        if (maxFailed === undefined && turn < batches.length - 1) {
          this.#stop(`${failed.join(', ')} failed`, turn + 1);
          return !(hasFailed && play.anyErrorsFatal);
        }
      }
      moment = 'between';
      if (result.endsPlay) break;
    }
    const holds = moment === 'before' || (await gates('after', [], !hasFailed));
    emit({ type: 'play-end', play: name });
    return holds && !(hasFailed && play.anyErrorsFatal);
  }

  #remaining(hosts: readonly Host[]): readonly Host[] {
    return hosts.filter(({ name }) => !this.#excluded.has(name));
  }

  #exclude(hosts: readonly string[]): void {
    for (const host of hosts) {
      this.#removed.add(host);
      this.#excluded.add(host);
    }
  }

  /** Excludes the hosts of the remaining batches from later plays, because those depend on this one. */
  #stop(why: string, turn: number, unfinished: readonly string[] = []): void {
    const { name } = this.#planned;
    const left = this.#remaining(this.#batches.slice(turn).flat()).map((host) => host.name);
    this.#exclude(left);
    const parts = [`play "${name}" stops: ${why}`];
    if (unfinished.length > 0) parts.push(`hosts not finished: ${unfinished.join(', ')}`);
    if (left.length > 0) parts.push(`hosts not changed: ${left.join(', ')}`);
    this.#work.emit({ type: 'warning', code: 'play-stopped', text: parts.join('; ') });
    this.#work.emit({
      type: 'play-end',
      play: name,
      ...(unfinished.length > 0 ? { unfinished } : {}),
      ...(left.length > 0 && { unstarted: left }),
    });
  }
}
