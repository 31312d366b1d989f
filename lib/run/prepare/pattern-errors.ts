import type { Inventory } from '../../inventory/inventory.ts';
import { partsOf } from '../../inventory/parts.ts';
import type { Play, Playbook } from '../../model/play.ts';
import { causeOf, PlayError } from '../../util/errors.ts';
import type { Mistakes } from '../../util/mistakes.ts';
import { missingValues } from '../../validation/schema/values.ts';

/** Returns a function that matches a pattern of the playbook, or notes its mistake. A group that many plays miss is one mistake. */
export function patternErrors(
  { plays }: Playbook,
  inventory: Inventory,
  isSet: (name: string) => boolean,
  mistakes: Mistakes,
): <T>(pattern: string, match: () => T) => T | undefined {
  const noted = new Set<string>();
  return (pattern, match) => {
    try {
      return match();
    } catch (thrown) {
      if (!(thrown instanceof PlayError)) throw thrown;
      const same = plays.filter(({ hosts }) => hosts === pattern);
      if (!noted.has(thrown.what)) mistakes.add(withAdvice(thrown, same, inventory, isSet));
      noted.add(thrown.what);
      return undefined;
    }
  };
}

/**
 * Adds the variables that these plays require to an error in their host pattern. Without hosts they can't be checked, and the
 * user would learn of them only in the next run. For a missing group, it also shows how to define the group.
 */
function withAdvice(
  error: PlayError,
  plays: readonly Play[],
  inventory: Inventory,
  isSet: (name: string) => boolean,
): PlayError {
  const required = plays.flatMap(({ roles = [], vars }) => [
    ...roles.flatMap(({ schema, given }) => missingValues(schema, given)),
    ...(vars === undefined ? [] : missingValues(vars, {})),
  ]);
  const unset = [...new Set(required)].filter((name) => !isSet(name));
  const cause = causeOf(error);
  const group = cause?.name === 'unknown-name' && /^\w+$/.test(cause.subject) && cause.subject;
  const next = [
    error.next,
    group && group !== 'localhost' && childGroupAdvice(group, inventory, required, plays),
    unset.length > 0 && `the hosts will also need these variables: ${unset.join(', ')}`,
  ];
  if (!next.slice(1).some(Boolean)) return error;
  return new PlayError({ ...error.toTrouble(), next: next.filter(Boolean).join('\n') });
}

/**
 * The lines that give an existing group the missing name. The example is the group that has most of the required variables, then
 * a group that is named after a role of the plays, then the largest group.
 */
function childGroupAdvice(
  group: string,
  inventory: Inventory,
  required: readonly string[],
  plays: readonly Play[],
): string | undefined {
  const words = plays.flatMap(({ roles = [] }) =>
    roles.flatMap(({ name }) => name.match(/^[a-z]{4,}/) ?? []),
  );
  const resemblance = (name: string) => Number(words.some((word) => name.toLowerCase().includes(word)));
  const score = (hosts: readonly string[]) =>
    required.filter((variable) => hosts.every((name) => variable in (inventory.hosts.get(name)?.vars ?? {})))
      .length;
  const [child] = [...inventory.groups]
    .filter(([name, hosts]) => hosts.length > 0 && name !== 'all' && name !== 'ungrouped')
    .sort(
      ([oneName, one], [otherName, other]) =>
        score(other) - score(one) ||
        resemblance(otherName) - resemblance(oneName) ||
        other.length - one.length,
    )
    .map(([name]) => name);
  if (child === undefined) return undefined;
  const isIni = partsOf(inventory)?.parts.every(({ kind }) => kind === 'INI');
  const lines = isIni ? `[${group}:children]\n${child}` : `${group}:\n  children:\n    ${child}:`;
  return `if these hosts are in another group, such as ${child}, add to the inventory:\n${lines}`;
}
