// Generates the same changes for ts-play and for community.postgresql.
import {
  type PostgresServer,
  postgresDatabase,
  postgresExtension,
  postgresHba,
  postgresOwner,
  postgresPrivileges,
  postgresRole,
  postgresSchema,
  postgresSetting,
  postgresSql,
} from '../../../lib/extras/postgres/api.ts';
import type { Task } from '../../../lib/index.ts';
import type { Pick } from '../../features/undo/generator/random.ts';
import type { Call } from './community.ts';

export interface Step {
  readonly task: Task;
  readonly calls: readonly Call[];
  /** A role, and the password that it has afterwards. */
  readonly password?: readonly [string, string];
}

type Generator = (pick: Pick, server: PostgresServer) => Step;

/** What both servers have at the start: in all databases, and in `shop`. `admin` is the administrator of a managed server. */
export const START = [
  `CREATE ROLE admin LOGIN CREATEROLE CREATEDB PASSWORD 'admin-password';
  GRANT pg_monitor, pg_read_all_stats, pg_signal_backend TO admin WITH ADMIN OPTION; SET ROLE admin;
  CREATE ROLE ann; CREATE ROLE "Bob-2"; CREATE ROLE staff; CREATE ROLE maker; CREATE ROLE one; CREATE ROLE two; CREATE DATABASE shop`,
  `CREATE SCHEMA app AUTHORIZATION maker; SET ROLE maker; CREATE TABLE app.orders (id serial) PARTITION BY LIST (id);
  CREATE TABLE app.rest PARTITION OF app.orders DEFAULT; CREATE VIEW app.recent AS TABLE app.orders;
  CREATE MATERIALIZED VIEW app.old AS TABLE app.orders; GRANT DELETE ON app.rest TO ann;
  CREATE FUNCTION app.total(int, text) RETURNS int LANGUAGE sql AS 'SELECT 1';
  CREATE FUNCTION app.total(text) RETURNS int LANGUAGE sql AS 'SELECT 2'; RESET ROLE;
  CREATE SCHEMA past AUTHORIZATION one; SET ROLE one; CREATE TYPE past.mood AS ENUM ('ok');
  CREATE TABLE past.notes (id serial, mood past.mood); CREATE VIEW past.latest AS TABLE past.notes;
  CREATE PROCEDURE past.tidy() LANGUAGE sql AS ''; GRANT SELECT ON past.notes TO ann, two; RESET ROLE;
  CREATE TABLE public.log (entry text UNIQUE); GRANT SELECT, INSERT ON public.log TO admin`,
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

/** The modules keep what a call omits, so they get all privileges and memberships. */
function roleCalls(
  name: string,
  declared: Readonly<Record<string, boolean>>,
  groups: readonly string[],
  args: object = {},
): readonly Call[] {
  const flags = Object.entries(FLAGS)
    .filter(([key]) => key !== 'inherit' || key in declared)
    .map(([key, word]) => (declared[key] ? word : `NO${word}`));
  return [
    ['user', { name, role_attr_flags: flags.join(), ...args }],
    ['membership', { target_roles: [name], groups, state: 'exact' }],
  ];
}

const role: Generator = (pick, server) => {
  const name = pick(['ann', 'Bob-2', 'new']);
  if (name === 'new' && pick([true, false]))
    return {
      task: postgresRole({ name, state: 'absent', server }),
      calls: [['user', { name, state: 'absent' }]],
    };
  const flags = Object.keys(FLAGS)
    .filter((key) => !isManaged(server) || (key !== 'replication' && key !== 'bypassRls'))
    .filter(() => pick([true, false]));
  const declared = Object.fromEntries(flags.map((key) => [key, pick([true, false])]));
  const [password, connectionLimit] = [pick(["it's", 'a\\b c', 'pä$$']), pick([-1, 5, 20])];
  const expires = pick([undefined, '2090-01-31', '2091-06-01']);
  const args = { password, conn_limit: connectionLimit, expires: expires && `${expires} UTC` };
  return {
    task: postgresRole({ name, password, connectionLimit, expires, ...declared, server }),
    calls: roleCalls(name, { login: true, ...declared }, [], args),
    password: [name, password],
  };
};

const memberships: Generator = (pick, server) => {
  const [name, memberOf] = [pick(['ann', 'Bob-2']), some(pick, ['staff', 'pg_monitor', 'pg_read_all_stats'])];
  const login = pick([true, false]);
  return {
    task: postgresRole({ name, login, memberOf, server }),
    calls: roleCalls(name, { login }, memberOf),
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

/** Debian 12's collection has no module for these. */
const scopedSetting: Generator = (pick, server) => {
  const [name, value] = pick([
    ['statement_timeout', pick(['90s', '5min'])],
    [
      'search_path',
      pick([
        ['public', '$user'],
        ['public', 'New one'],
      ]),
    ],
    ['app.tenant', pick(["it's", 'a, b'])],
    ['enable_seqscan', pick(['on', 'off'])],
  ] as const satisfies readonly (readonly [string, unknown])[]);
  const [scope, target] = pick([
    [{ role: 'ann' }, 'ROLE ann'],
    [{ role: 'Bob-2', database: 'shop' }, 'ROLE "Bob-2" IN DATABASE shop'],
    [{ database: 'shop' }, 'DATABASE shop'],
  ] as const);
  // Only a superuser can store a setting that no library has defined.
  if (isManaged(server) && name.includes('.')) return scopedSetting(pick, server);
  const isReset = pick([true, false, false, false]);
  const items = [value].flat();
  const query = `ALTER ${target} ${isReset ? `RESET ${name}` : `SET ${name} = ${items.map(() => '%s')}`}`;
  return {
    task: postgresSetting({ name, ...(isReset ? { state: 'absent' } : { value }), ...scope, server }),
    calls: [['query', { query, ...(!isReset && { positional_args: items }) }]],
  };
};

const sql: Generator = (pick, server) => {
  const text = pick(["it's", 'a\\b; $1', 'pä']);
  return {
    task: postgresSql({
      database: 'shop',
      sql: 'INSERT INTO public.log VALUES ($1)',
      unless: 'SELECT FROM public.log WHERE entry = $1',
      values: [text],
      server,
    }),
    calls: [
      [
        'query',
        {
          db: 'shop',
          query: 'INSERT INTO public.log VALUES (%s) ON CONFLICT DO NOTHING',
          positional_args: [text],
        },
      ],
    ],
  };
};

const hba: Generator = (pick, server) => {
  const all = (
    [
      { type: 'host', database: 'shop', user: 'ann', address: '192.0.2.0/24' },
      { type: 'hostnossl', database: 'crm', user: '+staff', address: '2001:db8::/32' },
      { type: 'host', database: 'replication', user: 'maker', address: 'samenet' },
      { type: 'local', database: 'shop', user: 'one', address: undefined },
    ] as const
  ).map((rule) => ({ ...rule, method: pick(['scram-sha-256', 'reject'] as const) }));
  const rules = some(pick, all);
  const theirs = all.map((rule) => ({
    contype: rule.type,
    databases: rule.database,
    users: rule.user,
    address: rule.address,
    method: rule.method,
    state: rules.includes(rule) ? 'present' : 'absent',
  }));
  return { task: postgresHba({ rules, server }), calls: [['pg_hba', { rules: theirs }]] };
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
  scopedSetting,
  sql,
  hba,
];

/** A history of this length has all kinds of steps. */
export const KINDS = GENERATORS.length;

export function history(pick: Pick, server: PostgresServer, length: number): readonly Step[] {
  const all = GENERATORS.filter((each) => (each !== setting && each !== hba) || !isManaged(server));
  return Array.from({ length }, (_, n) => (all[n % all.length] as Generator)(pick, server));
}
