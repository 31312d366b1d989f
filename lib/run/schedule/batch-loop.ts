// The rules of batches and failures. This file loads only a table, so that an executor can apply them far from the hosts.
import type { GateMoment } from '../../model/flow/gate.ts';
import type { Play } from '../../model/play.ts';
import type { Listener } from '../../model/results/events.ts';
import { isFatal, withDeclaration } from '../../validation/rules/warning-codes.ts';

/** What the rules need of a planned play. */
export interface BatchedPlay<Host> {
  readonly name: string;
  readonly hosts: readonly Host[];
  readonly batches: readonly (readonly Host[])[];
  readonly maxFailed?: number | undefined;
  /** For `drift` and plans: no failure stops the other hosts. */
  readonly readsAll?: boolean | undefined;
  readonly play: Pick<Play, 'always' | 'anyErrorsFatal' | 'maxFailed' | 'ignoreUnreachable' | 'allow'>;
}

/** How a batch of a play has ended. */
export interface BatchResult {
  readonly failed: readonly string[];
  /** The failed hosts that don't count, because of `ignoreUnreachable`. */
  readonly ignored?: readonly string[] | undefined;
  /** The hosts that have not failed, but did not run all steps because too many others failed. */
  readonly unfinished: readonly string[];
  /** Whether a role has ended the play, so that no later batch starts. */
  readonly endsPlay?: boolean;
}

/** The work on the hosts. */
export interface BatchWork<Host> {
  readonly emit: Listener;
  /** Whether all gates hold. */
  gates(moment: GateMoment, next: readonly Host[], waits?: boolean): Promise<boolean>;
  batch(
    hosts: readonly Host[],
    options: { readonly later: boolean; readonly mayFail: number | undefined },
  ): Promise<BatchResult>;
  undo(hosts: readonly Host[]): Promise<void>;
  wasReached(host: string): boolean;
}

/** Warns that the run ends after a play, if one of the others would have started. */
export function warnOfStop(
  after: string,
  waiting: readonly Pick<BatchedPlay<unknown>, 'name' | 'play'>[],
  emit: Listener,
): void {
  const names = waiting.filter(({ play }) => !play.always).map(({ name }) => name);
  const text = `the run stops after play "${after}"; plays not started: ${names.join(', ')}`;
  if (names.length > 0) emit({ type: 'warning', code: 'run-stopped', text });
}

/** Runs a play batch by batch. Stops if a gate does not hold or a host fails. */
export class BatchLoop<Host extends { readonly name: string }> {
  readonly #planned: BatchedPlay<Host>;
  readonly #work: BatchWork<Host>;
  /** Hosts that later plays must not use: those that failed or lost their connection, and those that a stopped play skipped. */
  readonly #removed: Set<string>;
  /** The hosts that this play must not use. */
  readonly #excluded: Set<string>;
  readonly #batches: (readonly Host[])[];
  /** Whether a host has failed, or a whole batch without `maxFailed`. */
  #loss: 'host' | 'batch' | undefined;

  constructor(planned: BatchedPlay<Host>, work: BatchWork<Host>, removed: Set<string>) {
    this.#planned = planned;
    this.#work = work;
    this.#batches = [...planned.batches];
    this.#removed = removed;
    this.#excluded = planned.play.always ? new Set() : removed;
  }

  /** @returns false if a gate did not hold or a failure is fatal: no later play may start */
  async run(later: () => readonly Pick<BatchedPlay<Host>, 'hosts' | 'play'>[]): Promise<boolean> {
    const { name, hosts, play } = this.#planned;
    if (!(await this.#runBatches())) return false;
    const hasNoHost = hosts.length > 0 && this.#remaining(hosts).length === 0;
    const isLost = this.#loss === 'batch' || (hasNoHost && (this.#loss || !play.ignoreUnreachable));
    if (!isLost || this.#planned.readsAll || play.allow?.includes('failed-play')) return true;
    // The hosts of an Ansible play may be unknown until it starts.
    const mayRun = (all: readonly Host[]) =>
      all.length === 0 || all.some((host) => !this.#removed.has(host.name));
    if (!later().some((next) => !next.play.always && mayRun(next.hosts))) return true;
    const which = this.#batches.length > 1 ? 'in a batch of' : 'of';
    const text = `all hosts ${which} play "${name}" have failed or are unreachable`;
    this.#work.emit({ type: 'warning', code: 'failed-play', text: withDeclaration(text, 'failed-play') });
    return false;
  }

  async #runBatches(): Promise<boolean> {
    const { name, hosts, play, maxFailed, readsAll } = this.#planned;
    const batches = this.#batches;
    const { emit, gates, wasReached } = this.#work;
    let hasFailed = false;
    const allFailed: string[] = [];
    const started = this.#remaining(hosts).map((host) => host.name);
    emit({ type: 'play', play: name, hosts: started, ...(this.#planned.play.always && { always: true }) });
    let moment: GateMoment = 'before';
    for (const [turn, batch] of batches.entries()) {
      const next = this.#remaining(batch);
      if (next.length === 0) continue;
      if (!(await gates(moment, next)) && !readsAll) {
        this.#stop('a gate does not hold', turn);
        return false;
      }
      const result = await this.#work.batch(next, {
        later: moment === 'between',
        mayFail: maxFailed === undefined || readsAll ? undefined : maxFailed - allFailed.length,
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
      if (failed.length > 0 && !readsAll) {
        allFailed.push(...failed);
        this.#loss = maxFailed === undefined && result.failed.length === next.length ? 'batch' : 'host';
        await this.#work.undo(next.filter((host) => !ignored.includes(host.name)));
        // A host that was never reached has not failed.
        hasFailed ||= failed.some(wasReached);
        if (maxFailed !== undefined && allFailed.length > maxFailed) {
          const why = `${allFailed.join(', ')} failed, but maxFailed is ${play.maxFailed}`;
          this.#stop(why, turn + 1, unfinished);
          return false;
        }
        const halts = hasFailed && play.anyErrorsFatal && isFatal('change-after-failure', play);
        const halted = halts ? unfinished : [];
        if (((maxFailed === undefined || halts) && turn < batches.length - 1) || halted.length > 0) {
          this.#stop(`${failed.join(', ')} failed`, turn + 1, halted);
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
