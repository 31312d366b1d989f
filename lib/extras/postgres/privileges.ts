import {
  type Change,
  defineTask,
  type FactTaskType,
  lines,
  type Pending,
  predicted,
  sh,
} from '../../index.ts';
import { type Acl, type AclTarget, printGrants, revoke } from './acl.ts';
import {
  type Catalog,
  type DatabaseCatalog,
  databaseFact,
  requireExisting,
  requireKnownContents,
  requirePrimary,
  resourceOf,
  serverFact,
} from './catalog.ts';
import {
  definePg,
  identityOf,
  locationOf,
  type PostgresServer,
  PROGRAMS,
  printSql,
  psql,
  SERVER,
  storedRemoval,
  storedUndo,
  TEXT,
  validateServer,
} from './server.ts';
import { identifier, literal, validateNames } from './sql.ts';

/** The privileges of one role on a database, a schema, or all tables or sequences of a schema. */
export interface PostgresPrivilegesWant {
  /** The role that has the privileges, or `'PUBLIC'` for all roles. */
  readonly role: string;
  /** The database, or the database that has the schema. */
  readonly database: string;
  /** What the privileges apply to. Tables include views, materialized views, foreign tables and partitions. */
  readonly objects: 'database' | 'schema' | 'tables' | 'sequences' | 'future tables' | 'future sequences';
  /** All privileges of the role, such as `['SELECT']`, `['ALL']` or `[]`. Others are revoked, also from columns, except on objects that the role owns. */
  readonly privileges: readonly string[];
  /** The schema, or the schema that has the objects. Default: `public`. */
  readonly schema?: string | undefined;
  /** Required for future objects: the role that will create them. Objects of other roles do not get the privileges. */
  readonly createdBy?: string | undefined;
  /** The server and its administrator. Default: the local socket, as `postgres`. */
  readonly server?: PostgresServer | undefined;
}

type Want = PostgresPrivilegesWant;

/** Objects on which the role has the same privileges. */
interface Group {
  readonly count: number;
  readonly isOwner: boolean;
  readonly held: readonly string[];
}

interface State {
  readonly groups: readonly Group[];
  readonly columns: readonly Group[];
  /** The default privileges that were set without `IN SCHEMA`. */
  readonly inAllSchemas: readonly string[];
  /** The privileges that such objects have in the server's version. */
  readonly all: readonly string[];
  readonly missingRoles: readonly string[];
  readonly hasDatabase: boolean;
  readonly hasSchema: boolean;
  readonly isStandby: boolean;
}

/** For each kind of objects: its letter in `acldefault`, and its words in GRANT before the name of the database or schema. */
const KINDS = {
  database: ['d', 'DATABASE'],
  schema: ['n', 'SCHEMA'],
  tables: ['r', 'ALL TABLES IN SCHEMA'],
  sequences: ['s', 'ALL SEQUENCES IN SCHEMA'],
  'future tables': ['r', 'TABLES'],
  'future sequences': ['s', 'SEQUENCES'],
} as const;

function targetOf({ role, database, objects, schema = 'public', createdBy }: Want): AclTarget {
  return {
    kind: objects,
    place: objects === 'database' ? database : schema,
    role: role === 'PUBLIC' ? 'public' : role,
    createdBy,
  };
}

function idOf(want: Want): string {
  const { kind, place, role, createdBy } = targetOf(want);
  const creator = createdBy === undefined ? '' : ` of ${createdBy}`;
  const schema = kind === 'schema' ? `schema ${place} of ` : `${kind}${creator} in schema ${place} of `;
  return `of ${role === 'public' ? 'PUBLIC' : role} on ${kind === 'database' ? '' : schema}database ${want.database}${locationOf(want.server)}`;
}

/** The privileges of a database are read and changed from the administrator's database. */
const connectionOf = ({ objects, database }: Want) => (objects === 'database' ? undefined : database);
const isAboutMany = ({ objects }: Want) => objects === 'tables' || objects === 'sequences';
const rolesOf = ({ role, createdBy }: AclTarget) => [role === 'public' ? [] : role, createdBy ?? []].flat();
const namesOf = ({ privileges }: Want) =>
  privileges.map((name) => name.toUpperCase().replace(/^TEMP$/, 'TEMPORARY'));

/** The privileges in a database that check mode has not created. Its owner is added later. */
function initialAcls(database: string, version: number): readonly Acl[] {
  const forAll = (kind: string, place: string, privileges: readonly string[]): Acl => ({
    kind,
    place,
    owner: '',
    count: 1,
    grants: privileges.map((privilege) => ['public', privilege]),
  });
  return [
    forAll('database', database, ['CONNECT', 'TEMPORARY']),
    forAll('schema', 'public', version < 15 ? ['CREATE', 'USAGE'] : ['USAGE']),
  ];
}

function stateOf(catalog: Catalog | DatabaseCatalog, want: Want): State {
  const target = targetOf(want);
  const { kind, place, role, createdBy } = target;
  const hasDatabase =
    'isConnected' in catalog
      ? catalog.isConnected
      : catalog.databases.some(({ name }) => name === want.database);
  const acls = hasDatabase ? catalog.acls : initialAcls(want.database, catalog.version);
  const groupsOf = (kind: string, place: string) =>
    acls
      .filter(
        (each) => each.kind === kind && each.place === place && (createdBy ?? each.owner) === each.owner,
      )
      .map(({ count, owner, grants }) => ({
        count,
        isOwner: owner === role && createdBy === undefined,
        held: grants.flatMap(([grantee, privilege]) => (grantee === role ? privilege : [])),
      }));
  const groups = groupsOf(kind, place);
  return {
    // Default privileges have no row before the first grant.
    groups:
      createdBy !== undefined && groups.length === 0 ? [{ count: 1, isOwner: false, held: [] }] : groups,
    columns: groupsOf(`columns of ${kind}`, place),
    inAllSchemas: role === createdBy ? [] : groupsOf(kind, '').flatMap(({ held }) => held),
    all: catalog.allPrivileges[KINDS[want.objects][0]] ?? [],
    missingRoles: rolesOf(target).filter((name) => !catalog.roleNames.includes(name)),
    hasDatabase,
    hasSchema: kind === 'database' || acls.some((each) => each.kind === 'schema' && each.place === place),
    isStandby: catalog.isStandby,
  };
}

function wantedOf({ all }: State, want: Want): readonly string[] {
  const names = namesOf(want);
  const unknown = names.find((name) => name !== 'ALL' && !all.includes(name));
  if (unknown === undefined) return names.includes('ALL') ? all : names;
  throw new Error(
    `this server has no privilege ${unknown} for ${want.objects}: write ALL, or some of ${all.join(', ')}`,
  );
}

function changesOf(state: State, want: Want, pending: readonly Pending[]): readonly Change[] {
  const { database, objects, server } = want;
  const [target, wanted] = [targetOf(want), wantedOf(state, want)];
  const isMany = isAboutMany(want);
  if (objects === 'database') requireExisting('database', database, state.hasDatabase, server, pending);
  else requireKnownContents(database, state.hasDatabase, server, pending);
  for (const name of rolesOf(target))
    requireExisting('role', name, !state.missingRoles.includes(name), server, pending);
  if (!state.hasSchema)
    throw new Error(`the database ${database} has no schema ${target.place}: create it before this task`);
  if (isMany && pending.some((each) => isExtensionIn(database, each)))
    throw new Error(`an extension may add ${objects} to the database ${database}`);
  const excess = state.inAllSchemas.filter((name) => !wanted.includes(name));
  if (excess.length > 0)
    throw new Error(
      `${want.role} gets ${excess.join(', ')} on ${objects} in all schemas, which PostgreSQL can't revoke for one: in the database ${database}, run ALTER DEFAULT PRIVILEGES FOR ROLE ${identifier(want.createdBy ?? '')} REVOKE ${excess.join(', ')} ON ${KINDS[objects][1]} FROM ${identifier(target.role)};`,
    );
  const countOf = (groups: readonly Group[]) => groups.reduce((sum, { count }) => sum + count, 0);
  return state.all.flatMap((what) => {
    const isWanted = wanted.includes(what);
    const differs = ({ held, isOwner }: Group) =>
      isWanted ? !held.includes(what) : held.includes(what) && !isOwner;
    const count = countOf(state.groups.filter(differs));
    const columns = isWanted ? 0 : countOf(state.columns.filter(differs));
    const from = `${isWanted ? 'missing' : 'granted'}${isMany ? ` on ${count} of ${countOf(state.groups)} ${objects}` : ''}${columns > 0 ? ` and on ${columns} of their columns` : ''}`;
    return count + columns === 0 ? [] : { what, from, to: isWanted ? 'granted' : 'revoked' };
  });
}

function isExtensionIn(database: string, { resources = [] }: Pending): boolean {
  return resources.some(
    ({ kind, state }) => kind === 'PostgreSQL extension' && Object(state).database === database,
  );
}

function grant(want: Want, privileges: readonly string[]): string {
  const { place, role, createdBy } = targetOf(want);
  const start = `GRANT ${privileges} ON ${KINDS[want.objects][1]}`;
  if (createdBy === undefined) return `${start} ${identifier(place)} TO ${identifier(role)};`;
  return `ALTER DEFAULT PRIVILEGES FOR ROLE ${identifier(createdBy)} IN SCHEMA ${identifier(place)} ${start} TO ${identifier(role)};`;
}

const privilegesType: FactTaskType<Want, State> = {
  name: 'postgresPrivileges',
  argumentSchema: {
    type: 'object',
    required: ['role', 'database', 'objects', 'privileges'],
    properties: {
      role: TEXT,
      database: TEXT,
      objects: { type: 'string', enum: Object.keys(KINDS) },
      privileges: { type: 'array', items: TEXT },
      schema: TEXT,
      createdBy: TEXT,
      server: SERVER,
    },
  },
  validate({ role, database, objects, schema, createdBy, server }) {
    validateServer(server);
    validateNames({ role, database, schema, createdBy });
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
  },
  title: (want) => `PostgreSQL privileges ${idOf(want)}`,
  programs: () => PROGRAMS,
  resources: (want) => [
    { kind: 'PostgreSQL privileges', id: idOf(want), state: { privileges: namesOf(want).sort() } },
  ],
  fact(want) {
    const select = (catalog: Catalog) => stateOf(catalog, want);
    return want.objects === 'database'
      ? serverFact(want.server, select)
      : databaseFact(want.server, want.database, select);
  },
  predict(state, want, pending) {
    const { kind, id } = resourceOf('database', want.database, want.server);
    const owner = predicted(pending, kind, id)?.['owner'];
    const own = predicted(pending, 'PostgreSQL privileges', idOf(want))?.['privileges'];
    const groups = state.groups.map((group) => {
      // The privileges of a database's owner pass to the next one.
      if (want.objects === 'database' && owner !== undefined && group.isOwner !== (owner === want.role))
        return { count: 1, isOwner: !group.isOwner, held: group.isOwner ? [] : state.all };
      return Array.isArray(own) && !group.isOwner
        ? { ...group, held: own.includes('ALL') ? state.all : own }
        : group;
    });
    const isKept = (name: string) => !Array.isArray(own) || own.includes('ALL') || own.includes(name);
    return {
      ...state,
      groups,
      columns: state.columns.map((each) => ({ ...each, held: each.held.filter(isKept) })),
    };
  },
  diff: (state, want, pending) => requirePrimary(state.isStandby, changesOf(state, want, pending)),
  warnings: (state, want) =>
    state.groups.some(
      ({ isOwner, held }) => isOwner && held.some((name) => !wantedOf(state, want).includes(name)),
    )
      ? [
          `${want.role} keeps further privileges as the owner of the ${want.objects}: write privileges: ['ALL'], or change the owner`,
        ]
      : [],
  apply(want, changes) {
    const namesFor = (result: string) => changes.filter(({ to }) => to === result).map(({ what }) => what);
    const [granted, revoked] = [namesFor('granted'), namesFor('revoked')];
    const sql = [
      ...(revoked.length > 0 ? revoke(targetOf(want), revoked) : []),
      granted.length > 0 && grant(want, granted),
    ];
    return psql(want.server, sql, connectionOf(want));
  },
  undo(want, state) {
    const [target, database] = [targetOf(want), connectionOf(want)];
    const value = {
      name: `the PostgreSQL privileges ${idOf(want)}`,
      read: psql(want.server, printGrants(target), database),
      restore: lines(definePg(want.server), sh`{ ${printSql(revoke(target))}; cat; } | pg ${database ?? []}`),
    };
    const wanted = wantedOf(state, want);
    const isPartial = state.groups.some(
      ({ isOwner, held }) => isOwner && wanted.some((name) => !held.includes(name)),
    );
    return storedUndo(want.server, { values: [value], isPartial });
  },
  removal(want) {
    const { server, database } = want;
    const script = lines(
      sh`found=$(${psql(server, [`SELECT 1 FROM pg_database WHERE datname = ${literal(database)};`])})`,
      sh`[ -n "$found" ] || exit 0`,
      psql(server, revoke(targetOf(want)), connectionOf(want)),
      // A REVOKE without the right to make it only warns.
      sh`left=$(${printSql(printGrants(targetOf(want)))} | pg ${connectionOf(want) ?? []})
[ -z "$left" ] || { echo "the administrator can't revoke: $left" >&2; exit 1; }`,
    );
    return {
      kind: `PostgreSQL privileges on ${want.objects}`,
      result: 'revoked',
      server: identityOf(server, idOf({ ...want, server: undefined })),
      script: storedRemoval(server, script),
      // Later objects get their privileges without a change of this task.
      adopt: isAboutMany(want),
      exists: ({ groups }) => groups.some(({ held }) => held.length > 0),
    };
  },
};

/**
 * Sets the privileges of a role in a PostgreSQL database.
 * @example postgresPrivileges({ role: 'reports', database: 'shop', objects: 'tables', privileges: ['SELECT'] })
 */
export const postgresPrivileges = defineTask(privilegesType);
