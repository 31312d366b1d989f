// What the workflow and the workers send each other about the claims of a run. It must not import a module of Node.js.

/** The signal with a {@link ChangeRequest}, and the query for its {@link Permit}. */
export const PERMIT = 'permit';
/** The characters of the hash of a stamp. */
export const STAMP_SIZE = 4;
/** The most hosts whose stamps fit into a signal, a result or a checkpoint. */
export const MOST_STAMPS = 10_000;
/** The version of a {@link ClaimOrder}. */
export const CLAIMS_VERSION = 1;
/** For this share of its duration, a claim is certain to last. The rest allows for clocks. */
export const SAFE = 0.8;
/** The duration of a claim: a base, which is at most some worker timeouts, and a share for each host. */
const SECONDS = { base: 60, timeouts: 6, perHost: 0.5 };

/** How long the claims of a run last without a renewal. */
export function claimSeconds(hosts: number, workerTimeout = Number.POSITIVE_INFINITY): number {
  return Math.ceil(Math.min(SECONDS.base, SECONDS.timeouts * workerTimeout) + hosts * SECONDS.perHost);
}

/** By host: the joined hashes of the stamps of other runs. A claim adds a dot, and those of further copies. */
export type Stamps = Readonly<Record<string, string>>;

/** A part wants to change a host. */
export interface ChangeRequest {
  readonly id: string;
  readonly part: number;
  /** Before the part's first probes, if it may have begun before the claims. */
  readonly seen: Stamps;
}

export interface Permit {
  /** For how long the part may begin changes, counted from its request. */
  readonly ms: number;
  /** The duration of a claim. */
  readonly seconds: number;
}

/** The input of the activity `tsPlayClaims`. `wait` lasts until other runs have left the hosts. */
export interface ClaimOrder {
  readonly version: number;
  readonly ticket: string;
  readonly kind: 'claim' | 'renew' | 'release' | 'wait';
  readonly hosts: readonly string[];
  /** For `renew`: the stamps at the claim. */
  readonly seen?: Stamps;
  readonly seconds: number;
  /** Identifies its events, like the number of a part. */
  readonly number: number;
}

export interface ClaimResult {
  /** For each host that has a claim now. */
  readonly stamps?: Stamps;
  /** A host that another run has, and whether this run waits for it. */
  readonly refused?: { readonly host: string; readonly waits: boolean };
  readonly durationMs?: number;
}

/** Whether another run has held a host between two readings of its stamps. */
export function hasNewHash(seen: string | undefined, now: string | undefined): boolean {
  if (seen === undefined || now === undefined || !isSameMachine(seen, now)) return false;
  const hashes = (text: string): readonly string[] =>
    text
      .replace(/^.*:/, '')
      .replace('.', '')
      .match(new RegExp(`.{${STAMP_SIZE}}`, 'g')) ?? [];
  const comparable = seen.includes('.') ? now : now.replace(/\..*/, '');
  return hashes(comparable).some((hash) => !hashes(seen).includes(hash));
}

/** A host with the `local` connection is the machine of its worker, so its stamps begin with `MACHINE:`. */
export function isSameMachine(one: string, other: string): boolean {
  return /^.*:/.exec(one)?.[0] === /^.*:/.exec(other)?.[0];
}
