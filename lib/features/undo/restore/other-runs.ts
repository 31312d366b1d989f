// Undo selects and plans before its first change, so no other run may change the hosts in between.
import { failedError, type PlayError } from '../../../util/errors.ts';
import type { SeenRuns } from './options.ts';
import type { Store } from './read.ts';

type Stores = Iterable<{ readonly host: string; readonly store: Pick<Store, 'runs'> }>;

export function runsIn(stores: Stores): SeenRuns {
  const seen = new Map<string, Set<string>>();
  for (const { host, store } of stores) {
    const ids = seen.getOrInsert(host, new Set());
    for (const { id } of store.runs) ids.add(id);
  }
  return seen;
}

/** @throws PlayError `failed` if a host has records of another run now */
export function requireSameRuns(seen: SeenRuns | undefined, now: Stores): void {
  for (const [host, ids] of runsIn(now))
    if (!ids.isSubsetOf(seen?.get(host) ?? ids)) throw changedMeanwhile(host);
}

export function changedMeanwhile(host = 'the hosts'): PlayError {
  return failedError(`another run has changed ${host} since undo read the records, so undo has stopped`, {
    next: 'run undo again, and check which run it selects',
  });
}
