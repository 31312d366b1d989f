import type { VaultOptions } from '../../../../vault/identities.ts';
import type { Heartbeats } from '../heartbeats.ts';
import { Snapshot } from '../kept/snapshot.ts';
import { RunProcess } from './run-process.ts';

/** The first and the longest pause between two questions whether an idle run is over, in milliseconds. */
const PAUSE_MS = { first: 2000, most: 30_000 };

interface Entry {
  readonly process: RunProcess;
  name: string | undefined;
  /** The packed ticket, once it is known. */
  ticket: string | undefined;
  users: number;
  /** Of its latest activity, which knows the run's workflow. */
  beats: Heartbeats;
  timer?: NodeJS.Timeout | undefined;
}

const isRunOver = async ({ name, beats }: Entry): Promise<boolean> => name !== undefined && beats.isRunOver();

/** The processes of a worker's runs. Each stays until its run is over: it has the version of the project that the run began with. */
export class RunProcesses {
  readonly #vault: VaultOptions | undefined;
  readonly #entries = new Set<Entry>();

  constructor(vault: VaultOptions | undefined) {
    this.#vault = vault;
  }

  /** The ticket of a run that has a process. */
  ticketOf(name: string): string | undefined {
    return this.#find(name)?.ticket;
  }

  /**
   * Calls `work` with the process of a run, or with a new one.
   * @param run undefined for a plan, which names its run through `keepAs`. A process without a name is ended afterwards.
   */
  async use<T>(
    run: Pick<Entry, 'name' | 'ticket'> | undefined,
    beats: Heartbeats,
    work: (
      process: RunProcess,
      keepAs: (run: Pick<Entry, 'name' | 'ticket'> | undefined) => void,
    ) => Promise<T>,
  ): Promise<T> {
    const entry = this.#find(run?.name) ?? {
      ...{ name: run?.name, ticket: run?.ticket },
      process: new RunProcess(this.#vault),
      users: 0,
      beats,
    };
    this.#entries.add(entry);
    clearTimeout(entry.timer);
    entry.timer = undefined;
    entry.users += 1;
    try {
      return await work(entry.process, (as) => Object.assign(entry, { name: as?.name, ticket: as?.ticket }));
    } finally {
      entry.users -= 1;
      entry.beats = beats;
      if (entry.users === 0) this.#watch(entry, entry.name === undefined ? 0 : PAUSE_MS.first);
    }
  }

  /** For a worker whose activities have ended. Only unfinished runs keep their snapshots. */
  async end(): Promise<void> {
    await Promise.all(
      [...this.#entries].map(async (entry) => {
        const [isOver] = await Promise.all([isRunOver(entry), this.#end(entry)]);
        if (isOver && entry.ticket) new Snapshot(entry.ticket).remove();
      }),
    );
  }

  #find(name: string | undefined): Entry | undefined {
    return [...this.#entries].find((each) => each.name && each.name === name && !each.process.isGone);
  }

  #watch(entry: Entry, pause: number): void {
    const look = async () => {
      const isOver = await isRunOver(entry);
      if (entry.timer !== timer) return;
      if (isOver && entry.ticket) new Snapshot(entry.ticket).remove();
      if (isOver || entry.name === undefined || entry.process.isGone) await this.#end(entry);
      else this.#watch(entry, Math.min(2 * pause, PAUSE_MS.most));
    };
    const timer = setTimeout(() => void look(), pause);
    entry.timer = timer;
  }

  async #end(entry: Entry): Promise<void> {
    clearTimeout(entry.timer);
    Object.assign(entry, { name: undefined, timer: undefined });
    await entry.process.end();
    this.#entries.delete(entry);
  }
}
