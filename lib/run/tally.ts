import {
  countTask,
  type HostRecap,
  isUnchecked,
  type Listener,
  type RunEvent,
  type TaskRef,
} from '../model/results/events.ts';
import { EXIT } from '../model/results/exit-code.ts';

type Counts = { -readonly [K in Exclude<keyof HostRecap, 'roundTrips'>]: number };

/** Counts the results in a run's events for each host, and keeps track of the tasks that are being applied. */
export class Tally {
  readonly #hosts = new Map<string, Counts>();
  #gateFailed = false;
  readonly #unchecked = new Set<string>();
  readonly #inProgress = new Map<string, TaskRef>();

  readonly listen: Listener = (event: RunEvent) => {
    switch (event.type) {
      case 'run':
        for (const { hosts } of event.plays) hosts.forEach((host) => void this.#of(host));
        break;
      case 'applying': {
        const { id, play, role, host, task, label } = event;
        this.#inProgress.set(id, { id, play, role, host, task, ...(label && { label }) });
        break;
      }
      case 'applied':
        this.#inProgress.delete(event.id);
        break;
      case 'task':
        countTask(this.#of(event.host), event);
        if (isUnchecked(event)) this.#unchecked.add(event.host);
        this.#inProgress.delete(event.id);
        break;
      case 'unreachable':
        this.#of(event.host).unreachable = 1;
        break;
      case 'gate':
        this.#gateFailed ||= event.reasons.length > 0;
        break;
      case 'host-failed':
        if (event.error.kind !== 'aborted') this.#of(event.host).failed += 1;
        // An input error ends a task without a result, before its script is sent.
        if (event.error.kind === 'input')
          for (const { id, host } of this.inProgress) if (host === event.host) this.#inProgress.delete(id);
        break;
    }
  };

  /** The tasks that are being applied. */
  get inProgress(): readonly TaskRef[] {
    return [...this.#inProgress.values()];
  }

  /** @param reported the counts of another program, which replace the counts of the events */
  recap(
    roundTrips: (host: string) => number,
    reported: Iterable<readonly [string, Counts]> = [],
  ): Record<string, HostRecap> {
    return Object.fromEntries(
      [...this.#hosts, ...reported].map(([host, counts]) => [
        host,
        { ...counts, roundTrips: roundTrips(host) },
      ]),
    );
  }

  /** `unreachable` if a host was, else `failed` if a host failed or a gate did not hold. */
  get exitCode(): number {
    const all = [...this.#hosts.values()];
    if (all.some(({ unreachable }) => unreachable > 0)) return EXIT.unreachable;
    return this.#gateFailed || all.some(({ failed }) => failed > 0) ? EXIT.failed : EXIT.ok;
  }

  /** The hosts on which check mode has found a task whose state is not the wanted one, or is not known. */
  get drifted(): readonly string[] {
    return [...this.#hosts].flatMap(([host, { changed, unknown }]) =>
      changed + unknown > 0 || this.#unchecked.has(host) ? host : [],
    );
  }

  #of(host: string): Counts {
    return this.#hosts.getOrInsertComputed(host, () => ({
      ok: 0,
      changed: 0,
      unknown: 0,
      failed: 0,
      ignored: 0,
      rescued: 0,
      unreachable: 0,
      skipped: 0,
    }));
  }
}
