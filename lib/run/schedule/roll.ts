import type { InventoryHost } from '../../inventory/inventory.ts';
import type { GateMoment } from '../../model/flow/gate.ts';
import { isInProcessPlay } from '../../model/in-process.ts';
import { undoName } from '../../model/play.ts';
import type { PlannedPlay } from '../prepare/plan.ts';
import { Omissions } from '../prepare/steps/omissions.ts';
import { TagBook } from '../prepare/steps/tag-book.ts';
import { checkPlayGates } from './play-gates.ts';
import { PlayRun } from './play-run.ts';
import type { Running } from './running.ts';

/** Runs a play batch by batch. Stops if a gate does not hold or a host fails. */
export class Roll {
  readonly #planned: PlannedPlay;
  readonly #running: Running;
  /** Hosts that later plays must not use: those that failed or lost their connection, and those that a stopped play skipped. */
  readonly #removed: Set<string>;
  /** The hosts that this play must not use. */
  readonly #excluded: Set<string>;

  constructor(planned: PlannedPlay, running: Running, removed: Set<string>) {
    this.#planned = planned;
    this.#running = { ...running, handoffs: running.handoffs.forPlay() };
    this.#removed = removed;
    this.#excluded = planned.play.always ? new Set() : removed;
  }

  /** @returns false if a gate did not hold or a failure is fatal: no later play may start */
  async run(): Promise<boolean> {
    const { name, hosts, batches, play, maxFailed } = this.#planned;
    const { emit, pool } = this.#running;
    let hasFailed = false;
    const allFailed: string[] = [];
    emit({ type: 'play', play: name, hosts: this.#remaining(hosts).map((host) => host.name) });
    let moment: GateMoment = 'before';
    for (const [turn, batch] of batches.entries()) {
      const next = this.#remaining(batch);
      if (next.length === 0) continue;
      if (!(await checkPlayGates(this.#planned, this.#running, moment, next))) {
        this.#stop('a gate does not hold', turn);
        return false;
      }
      const playRun = new PlayRun(this.#planned, next, this.#running, {
        later: moment === 'between',
        mayFail: maxFailed === undefined ? undefined : maxFailed - allFailed.length,
      });
      const failed = await playRun.run();
      this.#exclude(failed);
      if (failed.length > 0) {
        allFailed.push(...failed);
        await this.#undo(next);
        // A host that was never reached has not failed.
        hasFailed ||= isInProcessPlay(play) || failed.some((host) => pool.roundTrips(host) > 0);
        if (maxFailed !== undefined && allFailed.length > maxFailed) {
          const why = `${allFailed.join(', ')} failed, but maxFailed is ${play.maxFailed}`;
          this.#stop(why, turn + 1, playRun.unfinished);
          return false;
        }
        if (maxFailed === undefined && turn < batches.length - 1) {
          this.#stop(`${failed.join(', ')} failed`, turn + 1);
          return !(hasFailed && play.anyErrorsFatal);
        }
      }
      moment = 'between';
    }
    const holds =
      moment === 'before' || (await checkPlayGates(this.#planned, this.#running, 'after', [], !hasFailed));
    emit({ type: 'play-end', play: name });
    return holds && !(hasFailed && play.anyErrorsFatal);
  }

  #remaining(hosts: readonly InventoryHost[]): readonly InventoryHost[] {
    return hosts.filter(({ name }) => !this.#excluded.has(name));
  }

  #exclude(hosts: readonly string[]): void {
    for (const host of hosts) {
      this.#removed.add(host);
      this.#excluded.add(host);
    }
  }

  /** Runs the play's `undo` on all hosts of the batch, also on those that succeeded: they may depend on the failed ones. */
  async #undo(batch: readonly InventoryHost[]): Promise<void> {
    const { play, name } = this.#planned;
    if (play.undo === undefined || this.#running.options.check) return;
    const { undo: tasks, become, vars } = play;
    const undo = {
      name: undoName(name),
      hosts: play.hosts,
      tasks,
      ...(become === undefined ? {} : { become }),
      ...(vars === undefined ? {} : { vars }),
    };
    this.#running.emit({ type: 'play', play: undo.name, hosts: batch.map((host) => host.name) });
    const planned = { ...this.#planned, name: undo.name, play: undo, roles: [], batches: [batch] };
    // `undo` always runs completely, even if the run was limited to some roles or tags.
    const options = { ...this.#running.options, roles: [], tags: [], skipTags: [] };
    const complete = { options, tags: new TagBook(), omissions: new Omissions() };
    await new PlayRun(planned, batch, { ...this.#running, ...complete }).run();
    this.#running.emit({ type: 'play-end', play: undo.name });
  }

  /** Excludes the hosts of the remaining batches from later plays, because those depend on this one. */
  #stop(why: string, turn: number, unfinished: readonly string[] = []): void {
    const { name, batches } = this.#planned;
    const left = this.#remaining(batches.slice(turn).flat()).map((host) => host.name);
    this.#exclude(left);
    const parts = [
      `play "${name}" stops: ${why}`,
      ...(unfinished.length > 0 ? [`hosts not finished: ${unfinished.join(', ')}`] : []),
      ...(left.length > 0 ? [`hosts not changed: ${left.join(', ')}`] : []),
    ];
    this.#running.emit({ type: 'warning', text: parts.join('; ') });
    this.#running.emit({ type: 'play-end', play: name, ...(unfinished.length > 0 ? { unfinished } : {}) });
  }
}
