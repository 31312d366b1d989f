// Compares the privileges of a role with those that a task wants.
import type { Change, Pending } from '../../index.ts';
import type { Acl } from './acl.ts';
import { isShutOut, keptAccess, withPrivileges } from './administrator-access.ts';
import { requireExisting, requireKnownContents } from './catalog.ts';
import { fewOf, listText } from './name-lists.ts';
import { divide, requireNamed, selectionOf } from './privileges-selection.ts';
import { heldBy, isOwnedBy, rolesOf, type State } from './privileges-state.ts';
import {
  isAboutMany,
  privilegesOf,
  singularOf,
  targetOf,
  type PostgresPrivilegesWant as Want,
} from './privileges-want.ts';
import { requireRole } from './rights.ts';
import { requireSchema } from './schema-catalog.ts';
import { identifier } from './sql.ts';

/** Objects with the privileges that the role must have on them. */
export type Managed = Acl & { readonly wanted: readonly string[]; readonly isException: boolean };

export function wantedOf({ all }: State, want: Want): readonly string[] {
  const names = privilegesOf(want);
  const unknown = names.find((name) => name !== 'ALL' && !all.includes(name));
  if (unknown === undefined) return names.includes('ALL') ? all : names;
  throw new Error(
    `this server has no privilege ${unknown} for ${want.objects}: write ALL, or some of ${all.join(', ')}`,
  );
}

export function managedOf(state: State, want: Want, acls = state.objects): readonly Managed[] {
  const wanted = wantedOf(state, want);
  return divide(acls, selectionOf(want, state.elsewhere)).flatMap(({ treatment, ...acl }) => {
    const isException = treatment === 'excepted';
    return treatment === 'ignored' ? [] : { ...acl, wanted: isException ? [] : wanted, isException };
  });
}

const namesIn = (acls: readonly Acl[]) => acls.flatMap(({ names }) => names);

function requirePlace(state: State, want: Want, pending: readonly Pending[]): void {
  const { database, objects, server } = want;
  const { place, role, createdBy = '' } = targetOf(want);
  if (objects === 'database') requireExisting('database', database, state.hasDatabase, server, pending);
  else requireKnownContents(database, state.hasDatabase, server, pending);
  for (const name of rolesOf(want))
    requireExisting('role', name, !state.missingRoles.includes(name), server, pending);
  if (objects !== 'database') requireSchema(place, state.hasSchema, want, pending);
  requireNamed(state.objects, want);
  const excess = state.inAllSchemas.filter((name) => !wantedOf(state, want).includes(name)).join(', ');
  if (excess === '') return;
  const repair =
    targetOf({ ...want, schema: undefined }).place === ''
      ? 'remove schema from the task'
      : `in the database ${database}, run ALTER DEFAULT PRIVILEGES FOR ROLE ${identifier(createdBy)} REVOKE ${excess} ON ${objects.replace('future ', '').toUpperCase()} FROM ${identifier(role)};`;
  throw new Error(
    `${want.role} gets ${excess} on ${objects} in all schemas, which PostgreSQL can't revoke for one: ${repair}`,
  );
}

/** A GRANT or REVOKE without the right to make it may only warn. */
function requireRights(
  { rights }: State,
  want: Want,
  privilege: string,
  missing: readonly Acl[],
  excess: readonly Acl[],
): void {
  const { role, createdBy } = targetOf(want);
  const describe = ({ names, owner }: Acl) =>
    createdBy === undefined
      ? `the ${singularOf(want)} ${fewOf(names)}, which belongs to ${owner}`
      : `the ${want.objects} of ${createdBy}`;
  const alternative = isAboutMany(want) && !want.names ? `list the ${singularOf(want)} in except` : undefined;
  for (const acl of missing)
    if (createdBy !== undefined || !acl.grantable.includes(privilege))
      requireRole(rights, acl.owner, `grant ${privilege} on ${describe(acl)}`, alternative);
  for (const acl of excess)
    for (const [grantee, name, grantor] of acl.grants)
      if (grantee === role && name === privilege)
        requireRole(
          rights,
          grantor,
          `revoke ${privilege} on ${describe(acl)}${grantor === acl.owner ? '' : ` and was granted by ${grantor}`}`,
        );
}

/** Whether the administrator must be able to connect afterwards. Its own task may end that, except for the database of `server`. */
export function isAccessKept({ role, database, objects, server }: Want): boolean {
  return objects === 'database' && (role !== server?.user || database === (server.database ?? 'postgres'));
}

/** @throws Error if the administrator's own task would end all its access to the server */
export function keptAccessOf({ access }: State, want: Want): readonly Change[] {
  if (!access || !isAccessKept(want)) return [];
  const after = withPrivileges(access, targetOf(want).role, privilegesOf(want));
  if (want.role === access.login && isShutOut(access, after))
    throw new Error(
      `the task logs in to ${want.database} as ${want.role}, and would lock itself out: add CONNECT to privileges, or set server.database to another database`,
    );
  return keptAccess(access, after);
}

export function changesOf(state: State, want: Want, pending: readonly Pending[]): readonly Change[] {
  const { role } = targetOf(want);
  const [objects, columns] = [managedOf(state, want), managedOf(state, want, state.columns)];
  requirePlace(state, want, pending);
  const total = namesIn(objects).length;
  const change = (
    what: string,
    to: 'granted' | 'revoked',
    differing: readonly Acl[],
    parts: readonly Acl[] = [],
  ) => {
    const from = to === 'granted' ? 'missing' : 'granted';
    const [count, columnCount] = [namesIn(differing).length, namesIn(parts).length];
    if (count + columnCount === 0) return [];
    if (!isAboutMany(want)) return [{ what, from, to }];
    const names = [...new Set(namesIn([...differing, ...parts]))].sort();
    const onColumns = columnCount > 0 ? ` and on ${columnCount} of their columns` : '';
    return [
      {
        what,
        from: `${from} on ${count} of ${total} ${want.objects}${onColumns} (${fewOf(names)})`,
        to,
        text: listText(
          `${want.objects} on which ${want.role} has ${what}`,
          names,
          to === 'granted' ? 'after' : 'before',
        ),
      },
    ];
  };
  const changes = state.all.flatMap((what) => {
    const isExcess = (each: Managed) =>
      !each.wanted.includes(what) && heldBy(role, each).includes(what) && !isOwnedBy(role, each);
    const missing = objects.filter(
      (each) => each.wanted.includes(what) && !heldBy(role, each).includes(what),
    );
    const [excess, excessColumns] = [objects.filter(isExcess), columns.filter(isExcess)];
    requireRights(state, want, what, missing, [...excess, ...excessColumns]);
    return [...change(what, 'granted', missing), ...change(what, 'revoked', excess, excessColumns)];
  });
  // The own changes come first, because an extension may pass them on to its partitions.
  if (state.exposed && changes.length === 0) {
    const { ancestor, schema, name } = state.exposed;
    throw new Error(
      `${want.role} has privileges on ${schema}.${name}, a partition of the exception ${ancestor}: revoke them in an earlier task, with schema: ${JSON.stringify(schema)}, names: [${JSON.stringify(name)}] and privileges: []`,
    );
  }
  return [...changes, ...keptAccessOf(state, want)];
}

/** Access that the task seems to end, but can't. */
export function warningsOf(state: State, want: Want): readonly string[] {
  const { role } = targetOf(want);
  const objects = managedOf(state, want);
  const isOwner = objects.some(
    (each) => isOwnedBy(role, each) && heldBy(role, each).some((name) => !each.wanted.includes(name)),
  );
  const isDenied = ({ isException, wanted }: Managed) => isException || (want.names && wanted.length === 0);
  const shared = objects.filter((each) => isDenied(each) && heldBy('public', each).length > 0);
  return [
    ...(isOwner
      ? [
          `${want.role} keeps further privileges as the owner of the ${want.objects}: write privileges: ['ALL'], or change the owner`,
        ]
      : []),
    ...(shared.length > 0 && role !== 'public' && !state.hasTaskForPublic
      ? [
          `${want.role} keeps the privileges of PUBLIC on ${fewOf(namesIn(shared))}: revoke them in a task with role: 'PUBLIC'`,
        ]
      : []),
  ];
}
