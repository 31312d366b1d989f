import {
  type Change,
  defineTask,
  type FactTaskType,
  lines,
  type Pending,
  predicted,
  sh,
  type Task,
  type Undo,
  type WithUndefined,
  type WrittenTaskOptions,
} from '../../index.ts';
import { databaseFact, requireExisting, requireKnownContents, requirePrimary } from './catalog.ts';
import { hasRows, type SqlChange, withJointChanges } from './joint-changes.ts';
import { membershipSteps, type Roles, withMembership } from './membership.ts';
import { neverPruned } from './never-pruned.ts';
import { ownershipIn, ownershipResource, takes } from './ownership.ts';
import { printGrants } from './privileges-sql.ts';
import { canActAsAll, DATABASE_CREATOR, type Rights, requireRole, rightsOf } from './rights.ts';
import { SCHEMA_KIND, type SchemaRow, schemaId, schemaIn } from './schema-catalog.ts';
import {
  definePg,
  type PostgresServer,
  PROGRAMS,
  printSql,
  psql,
  SERVER,
  STATE,
  storedUndo,
  TEXT,
  validateServer,
} from './server.ts';
import { identifier, literal, validateNames } from './sql.ts';
import { readIn, templateOf } from './undo-reads.ts';

/** A schema in a PostgreSQL database. */
export interface PostgresSchemaWant {
  /** The name of the schema. */
  readonly name: string;
  /** The database that has the schema. */
  readonly database: string;
  /** `'absent'` drops the schema. It fails unless the schema is empty. Default: `'present'`. */
  readonly state?: 'present' | 'absent' | undefined;
  /** The role that owns the schema, but not necessarily its objects. Without it, a new schema belongs to the administrator. */
  readonly owner?: string | undefined;
  /** The server and its administrator. Default: the local socket, as `postgres`. */
  readonly server?: PostgresServer | undefined;
}

type Want = PostgresSchemaWant;

interface State {
  readonly schema: SchemaRow | undefined;
  readonly hasDatabase: boolean;
  readonly hasOwner: boolean;
  /** The owner of the database, if the administrator can't create schemas without it. */
  readonly creator: string | undefined;
  readonly rights: Rights;
  readonly isStandby: boolean;
  /** The template of the database, if an earlier task creates that. */
  readonly template?: string | undefined;
  /** Whether an earlier task changes an extension of the database, which may create the schema. */
  readonly followsExtension?: boolean;
}

function changesOf(state: State, want: Want, pending: readonly Pending[]): readonly Change[] {
  const { schema, creator, rights } = state;
  const { name, database, owner, server } = want;
  const requireOwner = (verb: string) =>
    schema &&
    requireRole(rights, schema.owner, `${verb} the schema ${name}, which belongs to ${schema.owner}`);
  if (want.state === 'absent') {
    if (schema?.content)
      throw new Error(
        `the schema ${name} is not empty: first drop or move its objects, such as ${schema.content}`,
      );
    requireOwner('drop');
    return schema ? [{ what: 'schema', from: 'present', to: 'absent' }] : [];
  }
  requireKnownContents(database, state.hasDatabase, server, pending);
  const isNewOwner = owner !== undefined && owner !== schema?.owner;
  if (schema && !isNewOwner) return [];
  requireOwner('change');
  if (isNewOwner) {
    requireExisting('role', owner, state.hasOwner, server, pending);
    requireRole(rights, owner, `give a schema to ${owner}`);
  }
  if (creator !== undefined)
    requireRole(
      rights,
      creator,
      `create or transfer schemas in the database ${database}, which belongs to ${creator}`,
    );
  return [
    ...(schema ? [] : [{ what: 'schema', from: 'absent', to: 'present' }]),
    ...(isNewOwner ? [{ what: 'owner', from: schema?.owner, to: owner }] : []),
  ];
}

function rolesFor({ owner }: Want, { schema }: State): Roles {
  const names = [owner ?? [], schema?.owner ?? []].flat().map(literal);
  return {
    oids: `SELECT oid FROM pg_roles WHERE rolname = ANY (ARRAY[${names}]::name[]) UNION ${DATABASE_CREATOR}`,
  };
}

function undoOf(want: Want, state: State): Undo {
  const { name, database, owner, server } = want;
  const former = state.schema?.owner;
  const { grant, revoke } = membershipSteps(rolesFor(want, state));
  const restore =
    former === undefined
      ? `DROP SCHEMA IF EXISTS ${identifier(name)};`
      : `ALTER SCHEMA ${identifier(name)} OWNER TO ${identifier(former)};`;
  const read = [
    `SELECT '--', nspowner FROM pg_namespace WHERE nspname = ${literal(name)};`,
    // The new owner's earlier grants would pass to the former owner.
    ...(owner === undefined ? [] : printGrants({ kind: 'schema', place: name, role: owner })),
  ];
  const value = {
    name: `the PostgreSQL schema ${schemaId(name, want)}`,
    ...readIn(want, state.template, read),
    restore: lines(
      definePg(server),
      sh`{ ${printSql([...grant, restore])}; cat; ${printSql(revoke)}; } | pg ${database}`,
    ),
  };
  return storedUndo(server, { values: [value] });
}

function statementOf(want: Want, { schema }: State): string {
  const object = `SCHEMA ${identifier(want.name)}`;
  const owner = want.owner === undefined ? 'CURRENT_USER' : identifier(want.owner);
  if (want.state === 'absent') return `DROP ${object} RESTRICT;`;
  return schema ? `ALTER ${object} OWNER TO ${owner};` : `CREATE ${object} AUTHORIZATION ${owner};`;
}

function jointChange(want: Want, state: State): SqlChange | undefined {
  const { name, database, owner, server } = want;
  const { schema } = state;
  if (!canActAsAll(state.rights) || (!schema && state.followsExtension)) return undefined;
  const row = `SELECT pg_get_userbyid(nspowner) AS owner FROM pg_namespace WHERE nspname = ${literal(name)}`;
  return {
    server,
    database,
    found: hasRows(row, schema ? [{ owner: schema.owner }] : []),
    sql: [statementOf(want, state)],
    left: hasRows(row, want.state === 'absent' ? [] : [{ owner }]),
  };
}

const schemaType: FactTaskType<Want, State> = {
  name: 'postgresSchema',
  argumentSchema: {
    type: 'object',
    required: ['name', 'database'],
    properties: { name: TEXT, database: TEXT, state: STATE, owner: TEXT, server: SERVER },
  },
  validate({ name, database, owner, server }) {
    validateServer(server);
    validateNames({ name, database, owner });
    if (name.startsWith('pg_'))
      throw new Error(
        `PostgreSQL reserves the schemas that begin with pg_: choose another name than ${name}`,
      );
  },
  title: (want) =>
    `PostgreSQL schema ${schemaId(want.name, want)}${want.state === 'absent' ? ' absent' : ''}`,
  programs: () => PROGRAMS,
  resources(want) {
    const { name, owner } = want;
    const own = { kind: SCHEMA_KIND, id: schemaId(name, want) };
    if (want.state === 'absent') return [{ ...own, state: 'absent' }];
    return [
      { ...own, state: { exists: true, owner } },
      ...(owner === undefined ? [] : [ownershipResource(want, { owner, schema: name, isSchemaOnly: true })]),
    ];
  },
  fact: ({ name, database, owner = '', state, server }) =>
    databaseFact(server, database, (catalog) => {
      const schema = schemaIn(catalog, name);
      const isAbsent = state === 'absent';
      return {
        schema:
          isAbsent && !catalog.isConnected
            ? undefined
            : schema && { ...schema, content: isAbsent ? schema.content : null },
        hasDatabase: catalog.isConnected,
        hasOwner: catalog.roleNames.includes(owner),
        creator: (catalog.isConnected && catalog.creator) || undefined,
        rights: rightsOf(catalog),
        isStandby: catalog.isStandby,
      };
    }),
  predict(state, want, pending) {
    const { name } = want;
    const exists = predicted(pending, SCHEMA_KIND, schemaId(name, want))?.['exists'];
    if (exists === false) return { ...state, schema: undefined };
    let schema =
      state.schema ?? (exists ? { name, owner: state.rights.currentUser, content: null } : undefined);
    for (const resource of pending.flatMap(({ resources = [] }) => resources)) {
      const earlier = ownershipIn(resource, want);
      if (
        schema &&
        earlier &&
        (earlier.isSchemaOnly || name !== 'public') &&
        takes(earlier, name, schema.owner)
      )
        schema = { ...schema, owner: earlier.owner };
    }
    return {
      ...state,
      schema,
      template: state.hasDatabase ? undefined : templateOf(want, pending),
      followsExtension: pending.some(
        ({ type, resources }) =>
          type === 'postgresExtension' && Object(resources?.[0]?.state).database === want.database,
      ),
    };
  },
  diff: (state, want, pending) => requirePrimary(state.isStandby, changesOf(state, want, pending)),
  apply: (want, _, state) =>
    psql(want.server, withMembership(rolesFor(want, state), [statementOf(want, state)]), want.database),
  undo: (want, state) => (want.state === 'absent' ? { isPartial: true } : undoOf(want, state)),
};

const schemaTask = defineTask(withJointChanges(schemaType, jointChange));

/**
 * Manages a schema in a PostgreSQL database. It never drops the schema's objects, and `pruned` never drops the schema.
 * @example postgresSchema({ name: 'billing', database: 'shop', owner: 'shop' })
 */
export function postgresSchema(want: PostgresSchemaWant, options?: WithUndefined<WrittenTaskOptions>): Task {
  return neverPruned(schemaTask(want, options));
}
