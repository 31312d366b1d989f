// Which objects a task of postgresPrivileges manages. The controller and the server each need these rules.
import { didYouMean } from '../../index.ts';
import type { Acl } from './acl.ts';
import { type PostgresPrivilegesWant, singularOf, targetOf } from './privileges-want.ts';
import { literal } from './sql.ts';

export interface Selection {
  readonly names?: readonly string[] | undefined;
  readonly except?: readonly string[] | undefined;
  /** The names in other tasks for the role, which decide about these exceptions. */
  readonly elsewhere?: readonly string[] | undefined;
  readonly areFunctions: boolean;
}

/** Whether an object gets the task's privileges, gets none, or stays as it is. */
export type Treatment = 'listed' | 'excepted' | 'ignored';

export function selectionOf(
  { objects, names, except }: PostgresPrivilegesWant,
  elsewhere?: readonly string[],
): Selection {
  const areFunctions = objects === 'functions';
  const spelled = (name: string) =>
    areFunctions
      ? name.replace(/\s*\(\s*(.*?)\s*\)$/, (_, types) => `(${types.replaceAll(/\s*,\s*/g, ', ')})`)
      : name;
  const sorted = (list: readonly string[]) => [...new Set(list.map(spelled))].sort();
  return names
    ? { names: sorted(names), areFunctions }
    : { except: sorted(except ?? []), elsewhere, areFunctions };
}

/** Whether a list has the name, or the name of the function without its argument types. */
export function isAmong(name: string, list: readonly string[] = [], areFunctions = false): boolean {
  return list.some((each) => each === name || (areFunctions && name.startsWith(`${each}(`)));
}

function amongSql(list: readonly string[] = [], areFunctions = false): string {
  const array = `ARRAY[${list.map(literal)}]::text[]`;
  if (list.length === 0) return 'false';
  if (!areFunctions) return `name = ANY (${array})`;
  return `EXISTS (SELECT FROM unnest(${array}) given WHERE starts_with(name || '(', given || '('))`;
}

export function treatmentOf(
  selection: Selection,
  name: string,
  { ancestors, isInExtension }: Acl,
): Treatment {
  const { names, except = [], elsewhere, areFunctions } = selection;
  if (names) return isAmong(name, names, areFunctions) ? 'listed' : 'ignored';
  if (isAmong(name, except, areFunctions) || ancestors.some((each) => except.includes(each)))
    return isAmong(name, elsewhere, areFunctions) ? 'ignored' : 'excepted';
  return isInExtension ? 'ignored' : 'listed';
}

/** A condition that holds if {@link treatmentOf} gives one of these results. */
export function treatedAs(selection: Selection, ...treatments: readonly Treatment[]): string {
  const { names, except = [], elsewhere, areFunctions } = selection;
  const cases = names
    ? `WHEN ${amongSql(names, areFunctions)} THEN 'listed' ELSE 'ignored'`
    : `WHEN ${amongSql(except, areFunctions)} OR ancestors::text[] && ARRAY[${except.map(literal)}]::text[]
      THEN CASE WHEN ${amongSql(elsewhere, areFunctions)} THEN 'ignored' ELSE 'excepted' END
      WHEN in_extension THEN 'ignored' ELSE 'listed'`;
  return `CASE ${cases} END IN (${treatments.map(literal)})`;
}

/** Divides the objects by their treatment, and omits empty parts. */
export function divide(
  acls: readonly Acl[],
  selection: Selection,
): readonly (Acl & { readonly treatment: Treatment })[] {
  return acls.flatMap((acl) =>
    [...Map.groupBy(acl.names, (name) => treatmentOf(selection, name, acl))].map(([treatment, names]) => ({
      ...acl,
      names,
      treatment,
    })),
  );
}

/** @throws Error for a name that no object has. An exception may wait while there is nothing that it could expose. */
export function requireNamed(objects: readonly Acl[], want: PostgresPrivilegesWant): void {
  const { names, except = [], areFunctions } = selectionOf(want);
  if (!names && objects.every(({ isInExtension }) => isInExtension)) return;
  const known = objects.flatMap((each) => each.names);
  const missing = (names ?? except).find(
    (given) => !known.some((name) => isAmong(name, [given], areFunctions)),
  );
  if (missing === undefined) return;
  const bare = (name: string) => (areFunctions ? name.replace(/\(.*/s, '') : name);
  const overloads = known.filter((name) => bare(name) === bare(missing));
  const hint =
    overloads.length > 0
      ? `write ${overloads.map((name) => JSON.stringify(name)).join(' or ')}`
      : (didYouMean(bare(missing), new Set(known.map(bare))) ??
        'write it without schema and quotes, or run this task after the step that creates it');
  throw new Error(
    `${names ? 'names' : 'except'} has ${JSON.stringify(missing)}, but the schema ${targetOf(want).place} of the database ${want.database} has no such ${singularOf(want)}: ${hint}`,
  );
}
