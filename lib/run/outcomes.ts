// The workflow of a run on Temporal uses this file, so it must not import a module of Node.js.
import type { HostOutcome, RunEvent } from '../model/results/events.ts';

const FLAGS = { started: 1, incomplete: 2, unknown: 4, changed: 8, failed: 16, unreachable: 32 } as const;
/** The character code that encodes a host without flags. */
const ZERO = 48;

/** Derives the outcome of each host from the events of a run. The results of a run's parts can be merged in any order. */
export class HostOutcomes {
  readonly #flags = new Map<string, number>();
  /** By name, the hosts of each planned play that has not ended. */
  readonly #plays = new Map<string, (readonly string[])[]>();
  #start: RunEvent | undefined;

  listen(event: RunEvent): void {
    if (event.type === 'run') {
      this.#start = event;
      for (const { play, hosts } of event.plays) this.#plays.getOrInsertComputed(play, () => []).push(hosts);
    } else if (event.type === 'warning' && event.code === 'host-changed' && this.#start) {
      this.#flags.clear();
      this.#plays.clear();
      this.listen(this.#start);
    } else if (event.type === 'role' || event.type === 'applying') this.#add([event.host], FLAGS.started);
    // Only a play's `undo` is not planned.
    else if (event.type === 'play' && !this.#plays.has(event.play)) this.#add(event.hosts, FLAGS.incomplete);
    else if (event.type === 'play-end') {
      this.#plays.get(event.play)?.shift();
      this.#add([...(event.unfinished ?? []), ...(event.unstarted ?? [])], FLAGS.incomplete);
    } else if (event.type === 'recap') {
      this.#add([...this.#plays.values()].flat(2), FLAGS.incomplete);
      for (const [host, counts] of Object.entries(event.hosts))
        for (const name of ['unknown', 'changed', 'failed', 'unreachable'] as const)
          if (counts[name] > 0) this.#add([host], FLAGS[name]);
    }
  }

  /** Call it after the recap. */
  of(host: string): HostOutcome {
    const has = (name: keyof typeof FLAGS) => ((this.#flags.get(host) ?? 0) & FLAGS[name]) !== 0;
    const failure = (['unreachable', 'failed'] as const).find(has);
    if (failure) return failure;
    if (has('incomplete')) return has('started') ? 'unfinished' : 'not started';
    return (['changed', 'unknown'] as const).find(has) ?? 'ok';
  }

  /** One character for each host. Temporal stores it, so a flag must keep its value. */
  encode(hosts: readonly string[]): string {
    return hosts.map((host) => String.fromCharCode(ZERO + (this.#flags.get(host) ?? 0))).join('');
  }

  /** @param encoded missing in the data of releases before 0.2.2, whose hosts are then `unknown` */
  merge(hosts: readonly string[], encoded = ''): void {
    for (const [at, host] of hosts.entries())
      this.#add([host], at < encoded.length ? encoded.charCodeAt(at) - ZERO : FLAGS.started | FLAGS.unknown);
  }

  #add(hosts: readonly string[], flags: number): void {
    for (const host of hosts) this.#flags.set(host, (this.#flags.get(host) ?? 0) | flags);
  }
}
