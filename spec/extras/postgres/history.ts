// Generates the same changes for ts-play and for community.postgresql.
import {
  type PostgresServer,
  postgresDatabase,
  postgresExtension,
  postgresOwner,
  postgresPrivileges,
  postgresRole,
  postgresSchema,
  postgresSetting,
} from '../../../lib/extras/postgres/api.ts';
import type { Task } from '../../../lib/index.ts';
import type { Pick } from '../../undo/generator/random.ts';
import type { Call } from './community.ts';

export interface Step {
  readonly task: Task;
  readonly calls: readonly Call[];
  /** A role, and the password that it has afterwards. */
  readonly password?: readonly [string, string];
}

type Generator = (pick: Pick, server: PostgresServer) => Step;

/** What both servers have at the start: in all databases, and in `shop`. `admin` is the administrator of a managed server, who can connect whoever owns `shop`. */
export const START = [
  `CREATE ROLE admin LOGIN CREATEROLE CREATEDB PASSWORD 'admin-password';
  GRANT pg_monitor, pg_read_all_stats, pg_signal_backend TO admin WITH ADMIN OPTION; SET ROLE admin;
  CREATE ROLE ann; CREATE ROLE "Bob-2"; CREATE ROLE staff; CREATE ROLE maker; CREATE ROLE one; CREATE ROLE two; CREATE DATABASE shop;
  RESET ROLE; CREATE ROLE operators ROLE admin; GRANT CONNECT ON DATABASE shop TO operators`,
  `CREATE SCHEMA app AUTHORIZATION maker; SET ROLE maker; CREATE TABLE app.orders (id serial) PARTITION BY LIST (id);
  CREATE TABLE app.rest PARTITION OF app.orders DEFAULT; CREATE VIEW app.recent AS TABLE app.orders;
  CREATE MATERIALIZED VIEW app.old AS TABLE app.orders; GRANT DELETE ON app.rest TO ann;
  CREATE FUNCTION app.total(int, text) RETURNS int LANGUAGE sql AS 'SELECT 1';
  CREATE FUNCTION app.total(text) RETURNS int LANGUAGE sql AS 'SELECT 2'; RESET ROLE;
  CREATE SCHEMA past AUTHORIZATION one; SET ROLE one; CREATE TYPE past.mood AS ENUM ('ok');
  CREATE TABLE past.notes (id serial, mood past.mood); CREATE VIEW past.latest AS TABLE past.notes;
  CREATE PROCEDURE past.tidy() LANGUAGE sql AS ''; GRANT SELECT ON past.notes TO ann, two`,
] as const;

const FLAGS = {
  login: 'LOGIN',
  createDatabase: 'CREATEDB',
  createRole: 'CREATEROLE',
  replication: 'REPLICATION',
  bypassRls: 'BYPASSRLS',
  inherit: 'INHERIT',
};
const TABLE = ['SELECT', 'INSERT', 'UPDATE', 'DELETE', 'TRUNCATE'];
const SEQUENCE = ['SELECT', 'USAGE', 'UPDATE'];
/** For each kind of objects: its privileges, and the module's arguments. */
const OBJECTS = {
  database: [['CONNECT', 'CREATE', 'TEMPORARY'], { type: 'database' }],
  schema: [['USAGE', 'CREATE'], { type: 'schema', objs: 'app' }],
  tables: [TABLE, { type: 'table', schema: 'app', objs: 'ALL_IN_SCHEMA' }],
  sequences: [SEQUENCE, { type: 'sequence', schema: 'app', objs: 'ALL_IN_SCHEMA' }],
  functions: [['EXECUTE'], { type: 'function', schema: 'app', objs: 'ALL_IN_SCHEMA' }],
  'future functions': [
    ['EXECUTE'],
    { type: 'default_privs', schema: 'app', objs: 'FUNCTIONS', target_roles: 'maker' },
  ],
  'future tables': [TABLE, { type: 'default_privs', schema: 'app', objs: 'TABLES', target_roles: 'maker' }],
  'future sequences': [
    SEQUENCE,
    { type: 'default_privs', schema: 'app', objs: 'SEQUENCES', target_roles: 'maker' },
  ],
} as const;

const isManaged = ({ user }: PostgresServer) => user === 'admin';
const some = <T>(pick: Pick, items: readonly T[]) => items.filter(() => pick([true, false]));

const role: Generator = (pick, server) => {
  const name = pick(['ann', 'Bob-2', 'new']);
  if (name === 'new' && pick([true, false]))
    return {
      task: postgresRole({ name, state: 'absent', server }),
      calls: [['user', { name, state: 'absent' }]],
    };
  // The tools have different defaults for `login`.
  const flags = Object.entries(FLAGS)
    .filter(([key]) => !isManaged(server) || (key !== 'replication' && key !== 'bypassRls'))
    .filter(([key]) => key === 'login' || pick([true, false]))
    .map(([key, word]) => [key, word, pick([true, false])] as const);
  const [password, connectionLimit] = [pick(["it's", 'a\\b c', 'pä$$']), pick([-1, 5, 20])];
  const expires = pick([undefined, '2090-01-31', '2091-06-01']);
  const attributes = Object.fromEntries(flags.map(([key, , value]) => [key, value]));
  const args = {
    name,
    password,
    conn_limit: connectionLimit,
    expires: expires && `${expires} UTC`,
    role_attr_flags: flags.map(([, word, value]) => (value ? word : `NO${word}`)).join(),
  };
  const task = postgresRole({ name, password, connectionLimit, expires, ...attributes, server });
  return { task, calls: [['user', args]], password: [name, password] };
};

const memberships: Generator = (pick, server) => {
  const [name, memberOf] = [pick(['ann', 'Bob-2']), some(pick, ['staff', 'pg_monitor', 'pg_read_all_stats'])];
  return {
    task: postgresRole({ name, memberOf, server }),
    calls: [['membership', { target_roles: [name], groups: memberOf, state: 'exact' }]],
  };
};

const database: Generator = (pick, server) => {
  const name = pick(['shop', 'crm', 'Old one']);
  if (name !== 'shop' && pick([true, false, false]))
    return {
      task: postgresDatabase({ name, state: 'absent', server }),
      calls: [['db', { name, state: 'absent' }]],
    };
  const [owner, connectionLimit] = [pick(['maker', 'staff']), pick([-1, 30])];
  const text = name === 'crm' ? { encoding: 'LATIN1', template: 'template0' } : {};
  return {
    task: postgresDatabase({ name, owner, connectionLimit, ...text, server }),
    calls: [['db', { name, owner, conn_limit: String(connectionLimit), ...text }]],
  };
};

const extension: Generator = (pick, server) => {
  const [name, state] = [pick(['pg_trgm', 'hstore']), pick(['present', 'present', 'absent'] as const)];
  return {
    task: postgresExtension({ name, state, database: 'shop', server }),
    calls: [['ext', { name, state, db: 'shop' }]],
  };
};

/**
 * The module only adds or removes privileges, so a complete list takes two calls. For future objects, a grant replaces the list,
 * and a removal affects all kinds of objects.
 */
const privileges: Generator = (pick, server) => {
  const objects = pick(Object.keys(OBJECTS) as (keyof typeof OBJECTS)[]);
  const [all, where] = OBJECTS[objects];
  const isFuture = objects.startsWith('future');
  const chosen = pick([['ALL'], some(pick, all), some(pick, all)]);
  const [name, wanted] = [
    pick(['ann', 'Bob-2', 'PUBLIC']),
    isFuture && chosen.length === 0 ? [all[0]] : chosen,
  ];
  const args = { ...where, db: 'shop', roles: name };
  const place = {
    schema: objects === 'database' ? undefined : 'app',
    createdBy: isFuture ? 'maker' : undefined,
  };
  const grant: readonly Call[] = wanted.length > 0 ? [['privs', { ...args, privs: wanted.join() }]] : [];
  return {
    task: postgresPrivileges({ role: name, database: 'shop', objects, privileges: wanted, ...place, server }),
    calls: isFuture ? grant : [['privs', { ...args, privs: 'ALL', state: 'absent' }], ...grant],
  };
};

/** For the module, an exception is a further removal, which must name the partitions. */
const singlePrivileges: Generator = (pick, server) => {
  const [objects, name, objs, withPartitions] = pick([
    ['tables', 'orders', 'orders', 'orders,rest'],
    ['tables', 'recent', 'recent', 'recent'],
    ['sequences', 'orders_id_seq', 'orders_id_seq', 'orders_id_seq'],
    ['functions', 'total(integer, text)', 'total(integer:text)', 'total(integer:text)'],
    ['functions', 'total', 'total(integer:text),total(text)', 'total(integer:text),total(text)'],
  ] as const);
  const [all, where] = OBJECTS[objects];
  const [role, wanted, isException] = [pick(['ann', 'PUBLIC']), some(pick, all), pick([true, false])];
  const args = { ...where, db: 'shop', roles: role, ...(!isException && { objs }) };
  const removal = { ...args, privs: 'ALL', state: 'absent' };
  const grant: readonly Call[] = wanted.length > 0 ? [['privs', { ...args, privs: wanted.join() }]] : [];
  const exception: readonly Call[] = isException ? [['privs', { ...removal, objs: withPartitions }]] : [];
  const selection = isException ? { except: [name] } : { names: [name] };
  return {
    task: postgresPrivileges({
      role,
      database: 'shop',
      schema: 'app',
      objects,
      privileges: wanted,
      ...selection,
      server,
    }),
    calls: [['privs', removal], ...grant, ...exception],
  };
};

const schema: Generator = (pick, server) => {
  const [name, owner] = [pick(['extra', 'New one']), pick(['one', 'two', undefined])];
  const want = owner === undefined ? ({ name, state: 'absent' } as const) : { name, owner };
  return {
    task: postgresSchema({ ...want, database: 'shop', server }),
    calls: [['schema', { ...want, db: 'shop' }]],
  };
};

/** These roles own no database, which REASSIGN OWNED would include. */
const owners: Generator = (pick, server) => {
  const [from, owner] = pick([
    ['one', 'two'],
    ['two', 'one'],
  ] as const);
  return {
    task: postgresOwner({ database: 'shop', owner, from, server }),
    calls: [['owner', { db: 'shop', new_owner: owner, reassign_owned_by: [from] }]],
  };
};

const setting: Generator = (pick, server) => {
  const [name, value] = pick([
    ['work_mem', pick(['4MB', '8192kB', '1GB'])],
    ['log_min_duration_statement', pick(['2s', '2000', '-1'])],
    ['log_checkpoints', pick(['on', 'off'])],
    ['random_page_cost', pick(['1.1', '4'])],
  ] as const);
  const isReset = pick([true, false, false, false]);
  return {
    task: postgresSetting(isReset ? { name, state: 'absent', server } : { name, value, server }),
    // With `reset: true`, Debian 12's module writes a memory setting's default in bytes, which the server reads as kB.
    calls: [['set', { name, value: isReset ? 'default' : value }]],
  };
};

const GENERATORS = [
  role,
  privileges,
  database,
  privileges,
  memberships,
  extension,
  setting,
  singlePrivileges,
  schema,
  owners,
];

/** Every ten steps have all kinds. */
export function history(pick: Pick, server: PostgresServer, length: number): readonly Step[] {
  const all = GENERATORS.filter((each) => each !== setting || !isManaged(server));
  return Array.from({ length }, (_, n) => (all[n % all.length] as Generator)(pick, server));
}
