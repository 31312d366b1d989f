// An attempt goes through the plays of its part again. Its hosts must fail where they have failed before, and nowhere earlier:
// a host that is back would be changed after the others, and one that is gone would start the `undo` of a play that had succeeded.

import type { BatchResult } from '../../../run/schedule/batch-loop.ts';
import type { Failures } from '../../../run/schedule/play-hosts.ts';
import { counted } from '../../../util/counted.ts';
import { PlayError } from '../../../util/errors.ts';
import { digest } from '../fingerprint.ts';
import type { Checkpoint, Drop, StoredBatch } from './attempt.ts';
import type { Replies } from './replies.ts';

/** The phase of a batch in which it connects its hosts. */
const CONNECTING = 1;

export type Contacts = Readonly<Record<'reached' | 'absent', ReadonlySet<string>>>;

/** Keeps the failures of hosts that are not those of a task, and the results of batches. */
export class Batches {
  readonly #stored: Record<string, StoredBatch>;
  readonly #replies: Replies;
  readonly #reached: ReadonlySet<string>;
  readonly #onNote: () => void;
  readonly #counts = new Map<string, number>();
  /** By play: the batch that runs, and how earlier attempts have dropped its hosts. */
  readonly #current = new Map<string, { key: string; drops: ReadonlyMap<string, Drop> }>();
  /** The hosts that have failed anew in a batch that had ended, and whether they are unreachable. They fail in the next one. */
  readonly #due = new Map<string, boolean>();

  /** @param onNote called when the checkpoint has changed */
  constructor(checkpoint: Checkpoint, replies: Replies, onNote: () => void) {
    checkpoint.batches ??= {};
    this.#stored = checkpoint.batches;
    this.#replies = replies;
    this.#reached = contactsOf(checkpoint).reached;
    this.#onNote = onNote;
  }

  /** How the names of the replies of a host begin, in the batch of a play that runs. */
  prefix(play: string, host: string): string {
    return `${this.#current.get(play)?.key} ${digest(host)}`;
  }

  /** @throws PlayError if an earlier attempt has dropped the host from the batch of a play that runs */
  refuseDropped(play: string, host: string): void {
    const drop = this.#current.get(play)?.drops.get(host);
    if (drop) throw failedBefore(host, drop[2]);
  }

  /** The failures of a batch that begins. `ended` returns the result that counts. */
  open(play: string, branch: string): Failures & { ended(result: BatchResult): BatchResult } {
    const name = `${branch}\n${play}`;
    const key = digest(`${name}\n${counted(this.#counts, name)}`).slice(0, 10);
    const { drops: stored = [], result: earlier } = this.#stored[key] ?? {};
    const drops = new Map(stored.map((drop) => [drop[0], drop]));
    const all = [...stored];
    this.#current.set(play, { key, drops });
    const note = (more: StoredBatch) => {
      this.#stored[key] = { ...this.#stored[key], ...more };
      this.#onNote();
    };
    return {
      failure: (host, phase) => {
        const [, at = Number.POSITIVE_INFINITY, isUnreachable = false] = drops.get(host) ?? [];
        if (phase >= at) return failedBefore(host, isUnreachable);
        const due = earlier ? undefined : this.#due.get(host);
        if (due !== undefined) this.#due.delete(host);
        return due === undefined ? undefined : failedBefore(host, due);
      },
      dropped: (host, phase, { kind }) => {
        this.#replies.passed(this.prefix(play, host));
        if (drops.has(host)) return;
        all.push([host, phase, kind === 'unreachable']);
        if (earlier === undefined) note({ drops: all });
      },
      ended: ({ failed, unfinished, ignored: unreachableAtStart }) => {
        this.#replies.passed(key);
        if (earlier === undefined) {
          // An earlier attempt may have caused the outage of a host that it has reached.
          const ignored = unreachableAtStart?.filter((host) => !this.#reached.has(host));
          const result = { failed, unfinished, ...(ignored && { ignored }) };
          note({ result: failed.length > 0 ? result : {} });
          return result;
        }
        const known = new Set(earlier.failed);
        const unreachable = new Set(all.flatMap(([host, , isUnreachable]) => (isUnreachable ? host : [])));
        for (const host of failed) if (!known.has(host)) this.#due.set(host, unreachable.has(host));
        return { failed: [], unfinished: [], ...earlier };
      },
    };
  }
}

/** The hosts that earlier attempts have reached, and those that they never could connect. A run tries that only once. */
export function contactsOf({ finished = {}, batches = {} }: Checkpoint): Contacts {
  const reached = new Set(Object.keys(finished));
  const absent = Object.values(batches)
    .flatMap(({ drops = [] }) => drops)
    .filter(([host, phase, isUnreachable]) => isUnreachable && phase === CONNECTING && !reached.has(host));
  return { reached, absent: new Set(absent.map(([host]) => host)) };
}

/** The reason itself is not stored: it may quote the host. */
export function failedBefore(host: string, isUnreachable = false): PlayError {
  return new PlayError({
    kind: isUnreachable ? 'unreachable' : 'failed',
    what: `it ${isUnreachable ? 'was unreachable' : 'has failed'} earlier in this run, which another worker now continues`,
    next: 'run the playbook again',
    where: { host },
  });
}
