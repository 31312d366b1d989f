import {
  type Change,
  defineTask,
  type FactTaskType,
  lines,
  type Pending,
  sh,
  type Task,
  type WithUndefined,
  type WrittenTaskOptions,
} from '../../index.ts';
import { requireExisting, requireKnownContents, requirePrimary, resourceOf } from './catalog.ts';
import { type SqlChange, withJointChanges } from './joint-changes.ts';
import { membershipSteps, type Roles, withMembership } from './membership.ts';
import { fewOf, listText } from './name-lists.ts';
import { neverPruned } from './never-pruned.ts';
import { NOTHING_OWNED, ownedFact } from './owner-fact.ts';
import { type OwnedGroup, ownedGroups, printOwners, transfer } from './owner-sql.ts';
import { type Ownership, ownershipIn, ownershipResource, takes } from './ownership.ts';
import { canActAsAll, DATABASE_CREATOR, type Rights, requireRole, rightsOf, schemaUsers } from './rights.ts';
import { requireSchema, SCHEMA_KIND, schemaId, schemaIn } from './schema-catalog.ts';
import {
  definePg,
  locationOf,
  type PostgresServer,
  PROGRAMS,
  printSql,
  psql,
  SERVER,
  storedUndo,
  TEXT,
  validateServer,
} from './server.ts';
import { literal, roleOid, validateNames } from './sql.ts';
import { readOf } from './undo-reads.ts';

/** The owner of the objects in a PostgreSQL database, such as schemas, tables, functions and types. The database itself, and the objects of extensions and of the system, keep their owners. */
export interface PostgresOwnerWant {
  /** The database that has the objects. */
  readonly database: string;
  /** The role that owns the objects. */
  readonly owner: string;
  /** Only this schema and its objects. Default: all schemas, and the large objects. */
  readonly schema?: string | undefined;
  /** Only the objects of this role, which need not exist. Default: those of all roles. */
  readonly from?: string | undefined;
  /** The server and its administrator. Default: the local socket, as `postgres`. */
  readonly server?: PostgresServer | undefined;
}

type Want = PostgresOwnerWant;

interface State {
  /** The objects that still have another owner. */
  readonly groups: readonly OwnedGroup[];
  readonly hasDatabase: boolean;
  readonly hasSchema: boolean;
  readonly hasOwner: boolean;
  /** Whether `from` is a role, or the task's list says that it is gone. */
  readonly isFromKnown: boolean;
  /** The owner of the database, if the administrator can't transfer schemas without it. */
  readonly creator: string | undefined;
  readonly rights: Rights;
  readonly isStandby: boolean;
  /** Whether another task of its list gives objects to a role from which this one takes them. */
  readonly isReversed?: boolean;
}

const ownershipOf = ({ owner, schema, from }: Want): Ownership => ({ owner, schema, from });

function idOf({ database, schema, from, server }: Want): string {
  return `the objects${from === undefined ? '' : ` of ${from}`} in ${schema === undefined ? '' : `schema ${schema} of `}database ${database}${locationOf(server)}`;
}

function namesOf({ names, largeObjects }: OwnedGroup): readonly string[] {
  return largeObjects === 0
    ? names
    : [...names, `${largeObjects} large object${largeObjects === 1 ? '' : 's'}`];
}

function requireRights({ groups, rights, creator }: State, { owner, database }: Want): void {
  for (const group of groups) {
    const { schema, canReceive, hasSchemaItself } = group;
    requireRole(
      rights,
      group.owner,
      `transfer ${fewOf(namesOf(group))}, which belongs to ${group.owner}`,
      'limit the task with from or schema',
    );
    requireRole(rights, owner, `give objects to ${owner}`);
    if (hasSchemaItself && creator !== undefined)
      requireRole(
        rights,
        creator,
        `transfer schemas in the database ${database}, which belongs to ${creator}`,
      );
    if (!canReceive && !groups.some((each) => each.schema === schema && each.hasSchemaItself))
      throw new Error(
        `only a superuser can give ${fewOf(group.names)} to ${owner}, who can't create objects in the schema ${schema}: first grant CREATE on the schema to ${owner}`,
      );
  }
}

function changesOf(state: State, want: Want, pending: readonly Pending[]): readonly Change[] {
  const { database, owner, schema, server } = want;
  requireKnownContents(database, state.hasDatabase, server, pending);
  requireExisting('role', owner, state.hasOwner, server, pending);
  if (schema !== undefined) requireSchema(schema, state.hasSchema, want, pending);
  requireRights(state, want);
  return [...Map.groupBy(state.groups, (group) => group.owner)].map(([from, groups]) => {
    const names = groups.flatMap(namesOf);
    return {
      what: `owner of ${fewOf(names)}`,
      from,
      to: owner,
      text: listText(`objects that pass from ${from} to ${owner}`, names, 'after'),
    };
  });
}

/** The objects with another owner after the earlier tasks of check mode. @throws Error if the fact can't tell them */
function predictGroups(state: State, want: Want, pending: readonly Pending[]): readonly OwnedGroup[] {
  const own = ownershipOf(want);
  let { groups } = state;
  for (const resource of pending.flatMap(({ resources = [] }) => resources)) {
    const earlier = ownershipIn(resource, want);
    const isNewSchema =
      resource.kind === SCHEMA_KIND &&
      resource.state !== 'absent' &&
      resource.id.endsWith(schemaId('', want));
    const owner =
      earlier?.owner ??
      (isNewSchema ? (Object(resource.state).owner ?? state.rights.currentUser) : undefined);
    const schema = earlier ? earlier.schema : resource.id.slice(0, -schemaId('', want).length);
    if (owner !== undefined && takes(own, schema, owner))
      throw new Error(`an earlier task gives objects of the database ${want.database} to ${owner}`);
    if (earlier)
      groups = groups.flatMap((group) => {
        if (!takes(earlier, group.schema ?? '', group.owner)) return group;
        if (!earlier.isSchemaOnly) return [];
        const names = group.names.filter((name) => !name.startsWith('schema '));
        return names.length === 0 ? [] : { ...group, names, hasSchemaItself: false, canReceive: true };
      });
  }
  return groups;
}

function rolesFor({ owner, schema }: Want, { groups }: State): Roles {
  const names = [...new Set([owner, ...groups.map((group) => group.owner)])].map(literal);
  const queries = [
    `SELECT oid FROM pg_roles WHERE rolname IN (${names})`,
    schemaUsers(schema),
    ...(groups.some(({ hasSchemaItself }) => hasSchemaItself) ? [DATABASE_CREATOR] : []),
  ];
  return { oids: queries.join(' UNION ') };
}

function jointChange(want: Want, { groups, rights, isReversed }: State): SqlChange | undefined {
  const { server, database, owner, schema } = want;
  if (!canActAsAll(rights) || (isReversed && groups.length > 0)) return undefined;
  const owned = `(${ownedGroups(ownershipOf(want))})`;
  const found = [
    // The probes after a joint script would see the later changes too.
    !isReversed,
    `${roleOid(owner)} IS NOT NULL`,
    schema === undefined || `EXISTS (SELECT FROM pg_namespace WHERE nspname = ${literal(schema)})`,
    `${owned} = ${literal(JSON.stringify(groups))}::jsonb`,
  ].join(' AND ');
  const sql = transfer(ownershipOf(want));
  return { server, database, found, sql, left: `${owned} = '[]'`, answer: NOTHING_OWNED, isApart: true };
}

const ownerType: FactTaskType<Want, State> = {
  name: 'postgresOwner',
  argumentSchema: {
    type: 'object',
    required: ['database', 'owner'],
    properties: { database: TEXT, owner: TEXT, schema: TEXT, from: TEXT, server: SERVER },
  },
  validate({ database, owner, schema, from, server }) {
    validateServer(server);
    validateNames({ database, owner, schema, from });
    if (from === owner) throw new Error(`from and owner are both ${owner}: correct one, or remove from`);
    if (schema !== undefined && /^pg_|^information_schema$/.test(schema))
      throw new Error(`the schema ${schema} belongs to the system, and keeps its owner: name another`);
  },
  title: (want) => `PostgreSQL owner of ${idOf(want)}`,
  programs: () => PROGRAMS,
  resources: (want) => [ownershipResource(want, ownershipOf(want))],
  fact(want) {
    const { server, database, owner, schema, from } = want;
    return ownedFact(server, database, ownershipOf(want), (catalog) => ({
      groups: (catalog.isConnected && catalog.owned) || [],
      hasDatabase: catalog.isConnected,
      hasSchema: schema === undefined || schemaIn(catalog, schema) !== undefined,
      hasOwner: catalog.roleNames.includes(owner),
      isFromKnown: from === undefined || catalog.roleNames.includes(from),
      creator: catalog.creator ?? undefined,
      rights: rightsOf(catalog),
      isStandby: catalog.isStandby,
    }));
  },
  predict: (state, want, pending) => ({ ...state, groups: predictGroups(state, want, pending) }),
  beside(state, want, step) {
    const [role, all] = [resourceOf('role', want.from ?? '', want.server), step('all')];
    const others = all.flatMap((each) => ownershipIn(each, want) ?? []);
    return {
      ...state,
      isFromKnown: state.isFromKnown || all.some(({ kind, id }) => kind === role.kind && id === role.id),
      isReversed: others.some(({ schema, owner }) => takes(ownershipOf(want), schema, owner)),
    };
  },
  diff: (state, want, pending) => requirePrimary(state.isStandby, changesOf(state, want, pending)),
  warnings: ({ isFromKnown }, { from }) =>
    isFromKnown
      ? []
      : [`PostgreSQL has no role ${from}, so nothing is transferred: correct from, or remove the task`],
  apply: (want, _, state) =>
    psql(want.server, withMembership(rolesFor(want, state), transfer(ownershipOf(want))), want.database),
  undo(want, state) {
    const { server, database } = want;
    const { grant, revoke } = membershipSteps(rolesFor(want, state));
    const value = {
      name: `the PostgreSQL owners of ${idOf(want)}`,
      ...readOf({ server, database }, printOwners(ownershipOf(want))),
      restore: lines(
        definePg(server),
        sh`{ ${printSql(grant)}; cat; ${printSql(revoke)}; } | pg ${database}`,
      ),
    };
    return storedUndo(server, { values: [value] });
  },
};

const ownerTask = defineTask(withJointChanges(ownerType, jointChange));

/**
 * Gives the objects of a PostgreSQL database to one role, in one transaction. It fails if it must wait for locks for more than three seconds.
 * @example postgresOwner({ database: 'shop', owner: 'shop' })
 */
export function postgresOwner(want: PostgresOwnerWant, options?: WithUndefined<WrittenTaskOptions>): Task {
  return neverPruned(ownerTask(want, options));
}
