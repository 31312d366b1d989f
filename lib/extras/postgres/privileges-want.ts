// The arguments of postgresPrivileges, and what follows from them alone.
import { locationOf, type PostgresServer, validateServer } from './server.ts';
import { validateNames } from './sql.ts';

/** The privileges of one role on a database, a schema, or the tables, sequences or functions of a schema. */
export interface PostgresPrivilegesWant {
  /** The role that has the privileges, or `'PUBLIC'` for all roles. */
  readonly role: string;
  /** The database, or the database that has the schema. */
  readonly database: string;
  /** What the privileges apply to. Tables include views, materialized views, foreign tables and partitions. Functions include procedures and aggregates. */
  readonly objects:
    | 'database'
    | 'schema'
    | 'tables'
    | 'sequences'
    | 'functions'
    | 'future tables'
    | 'future sequences'
    | 'future functions';
  /** All privileges of the role, such as `['SELECT']`, `['ALL']` or `[]`. Others are revoked, also from columns, except on objects that the role owns. */
  readonly privileges: readonly string[];
  /** The schema, or the schema that has the objects. Default: `public`. */
  readonly schema?: string | undefined;
  /** Only these tables, sequences or functions. `'total'` means all overloads of a function, and `'total(integer, text)'` one. Default: all that belong to no extension. */
  readonly names?: readonly string[] | undefined;
  /** The tables, sequences or functions on which the role has no privileges. A table includes its partitions. */
  readonly except?: readonly string[] | undefined;
  /** Required for future objects: the role that will create them. Objects of other roles do not get the privileges. */
  readonly createdBy?: string | undefined;
  /** The server and its administrator. Default: the local socket, as `postgres`. */
  readonly server?: PostgresServer | undefined;
}

type Want = PostgresPrivilegesWant;

/** The letter of each kind of objects in `acldefault`. */
export const KINDS = {
  database: 'd',
  schema: 'n',
  tables: 'r',
  sequences: 's',
  functions: 'f',
  'future tables': 'r',
  'future sequences': 's',
  'future functions': 'f',
} as const;

/** Selects the grants of a task. */
export interface AclTarget {
  readonly kind: string;
  readonly place: string;
  readonly role: string;
  readonly createdBy?: string | undefined;
}

export function targetOf({ role, database, objects, schema, createdBy }: Want): AclTarget {
  const grantee = role === 'PUBLIC' ? 'public' : role;
  // The built-in EXECUTE of PUBLIC can be revoked only for all schemas.
  const fallback = objects === 'future functions' && grantee === 'public' ? '' : 'public';
  return {
    kind: objects,
    place: objects === 'database' ? database : (schema ?? fallback),
    role: grantee,
    createdBy,
  };
}

/** @param objects the words for a part of the task's objects */
export function idOf(want: Want, objects: string = want.objects): string {
  const { kind, place, role, createdBy } = targetOf(want);
  const creator = createdBy === undefined ? '' : ` of ${createdBy}`;
  const schema = place === '' ? 'all schemas' : `schema ${place}`;
  const within = kind === 'schema' ? `${schema} of ` : `${objects}${creator} in ${schema} of `;
  return `of ${role === 'public' ? 'PUBLIC' : role} on ${kind === 'database' ? '' : within}database ${want.database}${locationOf(want.server)}`;
}

export function isAboutMany({ objects }: Want): boolean {
  return objects === 'tables' || objects === 'sequences' || objects === 'functions';
}

/** `table` for `tables`. */
export function singularOf({ objects }: Want): string {
  return objects.replace(/s$/, '');
}

/** The privileges as the server spells them. */
export function privilegesOf({ privileges }: Want): readonly string[] {
  return privileges.map((name) => name.toUpperCase().replace(/^TEMP$/, 'TEMPORARY')).sort();
}

/** @throws Error for arguments that do not fit the kind of objects */
export function validatePrivileges(want: Want): void {
  const { role, database, objects, schema, names, except, createdBy, server } = want;
  validateServer(server);
  validateNames({ role, database, schema, createdBy });
  const withoutTypes = (name: string) => (objects === 'functions' ? name.replace(/\(.*\)$/, '') : name);
  validateNames({ names: names?.map(withoutTypes), except: except?.map(withoutTypes) });
  if (objects === 'database' && schema !== undefined)
    throw new Error("objects: 'database' takes no schema: remove it");
  if (objects.startsWith('future') && createdBy === undefined)
    throw new Error(
      `${objects} get privileges only for the role that creates them: set createdBy, usually to the database's owner`,
    );
  if (!objects.startsWith('future') && createdBy !== undefined)
    throw new Error(
      "createdBy applies only to future objects: remove it, or add a task with objects: 'future tables'",
    );
  if ((names ?? except) && !isAboutMany(want))
    throw new Error(
      `${names ? 'names' : 'except'} applies only to existing tables, sequences and functions: remove it from the task with objects: '${objects}'`,
    );
  if (names && except) throw new Error('the task has both names and except: remove one');
}
