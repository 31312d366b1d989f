import { plural } from '../../util/text/plural.ts';

/** Up to this number, each host has lines of its own. */
export const FEW_HOSTS = 10;

let collator: Intl.Collator | undefined;

/** Creating a collator is slow, so it waits for its first use. */
function byNumber(): (a: string, b: string) => number {
  collator ??= new Intl.Collator('en', { numeric: true });
  return collator.compare;
}

/**
 * Names hosts: `a, b`, or `97 hosts (web001 to web095, db1, db2)`.
 * @param room characters for the names; past them, consecutive numbers become ranges, and then the rest is left out
 */
export function hostList(hosts: readonly string[], room: number): string {
  const sorted = hosts.toSorted(byNumber());
  const all = sorted.join(', ');
  if (hosts.length <= FEW_HOSTS && (all.length <= room || hosts.length === 1)) return all;
  const items = all.length <= room ? sorted : ranges(sorted);
  let used = 0;
  const shown = items.filter((item, index) => {
    used += item.length + 2;
    return index === 0 || used <= room + 2;
  });
  return `${plural(hosts.length, 'host')} (${shown.join(', ')}${shown.length < items.length ? ', …' : ''})`;
}

function ranges(sorted: readonly string[]): readonly string[] {
  const runs: string[][] = [];
  for (const host of sorted) {
    const run = runs.at(-1);
    if (run && isNext(run.at(-1) ?? '', host)) run.push(host);
    else runs.push([host]);
  }
  return runs.flatMap((run) => (run.length > 2 ? `${run[0]} to ${run.at(-1)}` : run));
}

/** Whether the names differ only in one number, which is higher by one. */
function isNext(before: string, after: string): boolean {
  const [a = [], b = []] = [before, after].map((name) => name.split(/(\d+)/));
  const [at, ...more] = a.flatMap((part, index) => (part === b[index] ? [] : index));
  return (
    a.length === b.length && at !== undefined && more.length === 0 && Number(b[at]) === Number(a[at]) + 1
  );
}
