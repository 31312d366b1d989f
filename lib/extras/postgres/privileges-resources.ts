// How the tasks for one role and one kind of objects relate to each other.
import type { Resource } from '../../index.ts';
import { isAmong, type Selection, selectionOf } from './privileges-selection.ts';
import {
  idOf,
  isAboutMany,
  privilegesOf,
  singularOf,
  type PostgresPrivilegesWant as Want,
} from './privileges-want.ts';

const KIND = 'PostgreSQL privileges';
/** All tasks for the role and the kind of objects have this resource, whatever they select. */
const SHARED = 'PostgreSQL grants';

/** What one task wants. */
export type Rule = Selection & { readonly privileges: readonly string[] };

function canCoexist(own: Rule, other: Rule): boolean {
  const hasAny = ({ names = [] }: Rule, list?: readonly string[]) =>
    names.some((name) => isAmong(name, list, own.areFunctions));
  if (own.names && other.names)
    return (
      own.privileges.join() === other.privileges.join() ||
      !(hasAny(own, other.names) || hasAny(other, own.names))
    );
  const [{ names }, { except }] = own.names ? [own, other] : [other, own];
  return names?.every((name) => isAmong(name, except, own.areFunctions)) ?? false;
}

/** A task leaves an exception to a task that names it, but it sees only the tasks of its own list. */
function handovers(want: Want, { names, except = [], privileges, areFunctions }: Rule): readonly Resource[] {
  if (names && privileges.length === 0) return [];
  return (names ?? except).map((name) => ({
    kind: 'PostgreSQL access',
    id: idOf(want, `${singularOf(want)} ${areFunctions ? name.replace(/\(.*/s, '') : name}`),
    state: names ? 'privileges' : 'none',
    yieldsTo: () => true,
    repair: 'put the task with names into the same task list as the task with except',
  }));
}

/** The first resources are those that `pruned` removes: one for each name, or one for the task. */
export function resourcesOf(want: Want): readonly Resource[] {
  const rule = { privileges: privilegesOf(want), ...selectionOf(want) };
  const { names, privileges } = rule;
  const ids = names?.map((name) => idOf(want, `${singularOf(want)} ${name}`)) ?? [idOf(want)];
  const shared: Resource = {
    kind: SHARED,
    id: idOf(want),
    state: rule,
    tolerates: (_, other) => canCoexist(rule, other as unknown as Rule),
    repair: isAboutMany(want)
      ? `give each ${singularOf(want)} to one task: a task without names needs the names of the others in except`
      : undefined,
  };
  return [...ids.map((id) => ({ kind: KIND, id, state: { privileges } })), shared, ...handovers(want, rule)];
}

/** Among these resources, the rules for the task's role and kind of objects. */
export function rulesIn(resources: readonly Resource[], want: Want): readonly Rule[] {
  const own = idOf(want);
  return resources.flatMap(({ kind, id, state }) =>
    kind === SHARED && id === own ? (state as unknown as Rule) : [],
  );
}
