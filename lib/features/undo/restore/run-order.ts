// The clocks of controllers may differ, so the hosts tell the order of the runs.
import type { UndoneRun } from './options.ts';
import type { HostRun, Store } from './read.ts';

const byTime = (a: HostRun, b: HostRun) => b.began - a.began || b.since.localeCompare(a.since);

/** Each run once. Runs that share a host have the order in which they changed it, and the others are ordered by their age. */
export function* newestFirst(stores: readonly Pick<Store, 'runs'>[]): Generator<HostRun, undefined> {
  let lists = stores.map(({ runs }) => runs.toSorted(byTime));
  for (;;) {
    const older = new Set(lists.flatMap((runs) => runs.slice(1).map(({ id }) => id)));
    const heads = lists.flatMap(([head]) => head ?? []).sort(byTime);
    // Overlapping runs of earlier releases may have another order on each host.
    const newest = heads.find(({ id }) => !older.has(id)) ?? heads[0];
    if (!newest) return;
    yield newest;
    lists = lists.map((runs) => runs.filter(({ id }) => id !== newest.id));
  }
}

/** The runs that have changed one of its hosts after a run, newest first. */
export function runsAfter(id: string, stores: readonly Pick<Store, 'runs'>[]): readonly HostRun[] {
  const later = stores.map(({ runs }) => {
    const own = runs.find((run) => run.id === id);
    return { runs: own ? runs.filter((run) => byTime(run, own) < 0) : [] };
  });
  return [...newestFirst(later)];
}

export function describeRun({ id, playbook, who, since }: UndoneRun): string {
  return `${playbook}, run by ${who} at ${since} (${id})`;
}
