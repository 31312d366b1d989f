import { hasNewHash, type Stamps } from '../claims.ts';
import type { Outline, PartResult } from '../protocol.ts';

/** The most hosts of one activity. */
const GROUP = 500;
/** The most characters of the stamps in the input of a new history. */
const MOST_STORED = 600_000;
const UNKNOWN = '?';
const ABSENT = '!';

/** What a new history needs. */
export interface StoredHosts {
  /** The queues of the hosts that belong to no play. */
  readonly delegates: Readonly<Record<string, string>>;
  /** A word for each host. Missing if that is too long. */
  readonly stamps?: string | undefined;
}

/** The hosts that a run claims, with their stamps: before the claims those of their first probe, and then those of their claim. */
export class ClaimedHosts {
  readonly #outline: Outline;
  readonly #queues: Map<string, string>;
  readonly #stamps = new Map<string, string>();
  /** The hosts that have never answered. They would delay each round. */
  readonly #absent = new Set<string>();

  constructor(outline: Outline, stored?: StoredHosts) {
    const { hosts, queues, zones } = outline;
    this.#outline = outline;
    this.#queues = new Map([
      ...hosts.map((host, at) => [host, queues[zones[at] ?? 0] ?? ''] as const),
      ...Object.entries(stored?.delegates ?? outline.delegates ?? {}),
    ]);
    const words = stored?.stamps?.split(' ') ?? [];
    for (const [at, host] of [...hosts, ...Object.keys(stored?.delegates ?? {})].entries()) {
      const word = words[at] ?? UNKNOWN;
      if (word === ABSENT) this.#absent.add(host);
      else if (word !== UNKNOWN) this.#stamps.set(host, word);
    }
  }

  get stored(): StoredHosts {
    const { hosts } = this.#outline;
    const delegates = Object.fromEntries([...this.#queues].slice(hosts.length));
    const stamps = [...hosts, ...Object.keys(delegates)]
      .map((host) => (this.#absent.has(host) ? ABSENT : (this.#stamps.get(host) ?? UNKNOWN)))
      .join(' ');
    return { delegates, stamps: stamps.length > MOST_STORED ? undefined : stamps };
  }

  queueOf(host: string): string {
    return this.#queues.get(host) ?? '';
  }

  groups(): { readonly queue: string; readonly hosts: readonly string[] }[] {
    const present = [...this.#queues.keys()].filter((host) => !this.#absent.has(host));
    return [...Map.groupBy(present, (host) => this.queueOf(host))].flatMap(([queue, all]) =>
      Array.from({ length: Math.ceil(all.length / GROUP) }, (_, at) => ({
        queue,
        hosts: all.slice(at * GROUP, (at + 1) * GROUP),
      })),
    );
  }

  stampsOf(hosts: readonly string[]): Stamps {
    const known = hosts.filter((host) => this.#stamps.has(host));
    return Object.fromEntries(known.map((host) => [host, this.#stamps.get(host) ?? '']));
  }

  /** Whether another run has held a host between these first probes and its claim. */
  changedSince(seen: Stamps = {}): boolean {
    return Object.entries(seen).some(([host, stamps]) => hasNewHash(stamps, this.#stamps.get(host)));
  }

  noteSeen(seen: Stamps = {}): void {
    for (const [host, stamps] of Object.entries(seen))
      if (!this.#stamps.has(host)) this.#stamps.set(host, stamps);
  }

  /** @returns a host that another run has held since its first probe */
  noteClaimed(claimed: Stamps, isRenewal: boolean): string | undefined {
    const found = new Map(Object.entries(claimed));
    const [changed] = [...found].find(([host, now]) => hasNewHash(this.#stamps.get(host), now)) ?? [];
    for (const [host, now] of found) if (!isRenewal || !this.#stamps.has(host)) this.#stamps.set(host, now);
    if (!isRenewal)
      for (const host of this.#queues.keys()) if (!this.#stamps.has(host)) this.#absent.add(host);
    return changed;
  }

  /** A part may have reached hosts that were absent or unknown. */
  notePart(hosts: readonly string[], { unreached, failed, delegates = {} }: PartResult): void {
    const [silent, lost] = [new Set(unreached), new Set(failed)];
    for (const host of hosts)
      if (!silent.has(host)) this.#absent.delete(host);
      else if (lost.has(host) && !this.#stamps.has(host)) this.#absent.add(host);
    for (const [host, queue] of Object.entries(delegates)) {
      this.#queues.set(host, queue);
      this.#absent.delete(host);
    }
  }

  /** For a run that starts again without claims. */
  forget(): void {
    this.#stamps.clear();
    this.#absent.clear();
  }
}
