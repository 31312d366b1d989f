import type { Expectation } from '../../../model/task.ts';
import { sh } from '../../../util/sh.ts';

/** One package of a transaction. */
type Row = readonly [name: string, version: string];

/** The packages that the table of a transaction adds or replaces. */
export function parseDnfPlan(table: string): ReadonlyMap<string, string> {
  return new Map(rowsOf(table, /^(Install|Upgrad|Updat|Downgrad|Reinstall)\w*ing\b/));
}

/** The packages that it removes, also because others make them obsolete. dnf 5 says `replacing` for every upgrade, too. */
export function dnfRemovals(table: string): ReadonlyMap<string, string> {
  const added = parseDnfPlan(table);
  const replaced = [...table.matchAll(/^ +replacing +(\S+?)(?:\.|\s+)[a-z]\w+\s+(?:0:)?(\d\S*)/gm)]
    .map(([, name = '', version = '']): Row => [name, version])
    .filter(([name]) => !added.has(name));
  return new Map([...rowsOf(table, /^Removing\b/), ...replaced]);
}

/** The condition that a table removes only what the command names. That is under the heading `Removing:`. */
export function dnfRemovesOnly(names: readonly string[]): Expectation {
  const others = names.length > 0 ? sh`*'Removing '*` : sh`*Removing*`;
  return { test: sh`case $answer in ${others} | *' replacing '*) false ;; esac` };
}

/** Long names push the rest of their row to the next line. */
function rowsOf(table: string, heading: RegExp): readonly Row[] {
  return table
    .split(/^(?=[A-Z][\w /]*:$)/m)
    .filter((section) => heading.test(section) && !/^.*(groups|profiles):\n/i.test(section))
    .flatMap((section) => [...section.matchAll(/^ (\S+)\s+[a-z]\w+\s+(?:0:)?(\S+)\s/gm)])
    .map(([, name = '', version = '']): Row => [name, version]);
}
