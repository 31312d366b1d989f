// @ts-check
import { each, loop } from './case.mjs';

const database = 'postgres';
const EXTENSIONS =
  `btree_gin btree_gist citext cube dict_int fuzzystrmatch hstore intarray isn lo ltree pg_trgm pgcrypto pgstattuple
seg sslinfo tablefunc tcn tsm_system_rows unaccent`.split(/\s/);

/** Shell code that runs SQL in one `psql`. @param {string} text */
const sql = (text) => `runuser -u postgres -- psql -XAtq -v ON_ERROR_STOP=1 -v n="$N" <<'END'\n${text}\nEND`;
/** Runs a statement for each name, which is `%1$s`, unless a query finds a row. @param {string} statement */
const forNames = (statement, unless = 'SELECT WHERE false') =>
  sql(
    `SELECT format($$${statement}$$, name) FROM (SELECT 'bench' || generate_series(1, :n)) AS names(name) WHERE NOT EXISTS (${unless}) \\gexec`,
  );
/** Runs the statements that a query builds. @param {string} query */
const generated = (query) => sql(`${query} \\gexec`);
const ROLES = forNames('CREATE ROLE %1$s');
const HBA = '/etc/postgresql/*/main/pg_hba.conf';
const SERVER = {
  setup: 'apt-get -qy install postgresql; systemctl start postgresql',
  reset: generated(`SELECT 'DROP DATABASE ' || datname FROM pg_database WHERE datname ~ '^bench'
UNION ALL SELECT 'DROP SCHEMA ' || nspname || ' CASCADE' FROM pg_namespace WHERE nspname ~ '^bench'
UNION ALL SELECT 'DROP EXTENSION ' || extname FROM pg_extension WHERE extname <> 'plpgsql'
UNION ALL SELECT 'DROP ROLE ' || rolname FROM pg_roles WHERE rolname ~ '^bench'`),
};

/** @type {Record<string, import('./case.mjs').Case>} */
export const postgresCases = {
  postgresRole: {
    ...SERVER,
    tasks: each((t, i) => t.postgresRole({ name: `bench${i}`, login: true })),
    script: forNames('CREATE ROLE %1$s LOGIN', 'SELECT FROM pg_roles WHERE rolname = name'),
    state: sql('\\du'),
  },
  postgresDatabase: {
    ...SERVER,
    sizes: [2, 20],
    tasks: each((t, i) => t.postgresDatabase({ name: `bench${i}` })),
    script: forNames('CREATE DATABASE %1$s', 'SELECT FROM pg_database WHERE datname = name'),
    state: sql('\\l'),
  },
  postgresSchema: {
    ...SERVER,
    tasks: each((t, i) => t.postgresSchema({ name: `bench${i}`, database })),
    script: forNames('CREATE SCHEMA IF NOT EXISTS %1$s'),
    state: sql('\\dn'),
  },
  postgresExtension: {
    ...SERVER,
    sizes: [2, 20],
    tasks: each((t, i) => t.postgresExtension({ name: EXTENSIONS[i - 1] ?? '', database })),
    script: generated(
      `SELECT 'CREATE EXTENSION IF NOT EXISTS ' || unnest(('{${EXTENSIONS}}'::text[])[1: :n])`,
    ),
    state: sql('\\dx'),
  },
  postgresPrivileges: {
    ...SERVER,
    tasks: each((t, i) =>
      t.postgresPrivileges({
        role: `bench${i}`,
        database,
        schema: 'bench',
        objects: 'schema',
        privileges: ['USAGE'],
      }),
    ),
    given: `${ROLES}\n${sql('CREATE SCHEMA bench')}`,
    script: forNames(
      'GRANT USAGE ON SCHEMA bench TO %1$s',
      "SELECT WHERE has_schema_privilege(name, 'bench', 'USAGE')",
    ),
    state: sql('\\dn+'),
  },
  postgresOwner: {
    ...SERVER,
    tasks: each((t, i) => t.postgresOwner({ database, schema: `bench${i}`, owner: `bench${i}` })),
    given: `${ROLES}\n${forNames('CREATE SCHEMA %1$s CREATE TABLE items ()')}`,
    script: forNames(
      'ALTER SCHEMA %1$s OWNER TO %1$s; ALTER TABLE %1$s.items OWNER TO %1$s',
      'SELECT FROM pg_tables WHERE schemaname = name AND tableowner = name',
    ),
    state: sql('\\dn\n\\dt bench*.*'),
  },
  postgresSetting: {
    ...SERVER,
    tasks: each((t, i) => t.postgresSetting({ name: 'work_mem', value: '16MB', role: `bench${i}` })),
    given: ROLES,
    script: forNames(
      "ALTER ROLE %1$s SET work_mem = '16MB'",
      "SELECT FROM pg_roles WHERE rolname = name AND 'work_mem=16MB' = ANY(rolconfig)",
    ),
    state: sql('\\drds'),
  },
  postgresSql: {
    ...SERVER,
    tasks: each((t, i) =>
      t.postgresSql({
        database,
        sql: 'INSERT INTO bench.items VALUES ($1)',
        unless: 'SELECT FROM bench.items WHERE item = $1',
        values: [`bench${i}`],
      }),
    ),
    given: sql('CREATE SCHEMA bench CREATE TABLE items (item text)'),
    script: forNames("INSERT INTO bench.items VALUES ('%1$s')", 'SELECT FROM bench.items WHERE item = name'),
    state: sql('SELECT item FROM bench.items ORDER BY 1'),
  },
  postgresHba: {
    setup: SERVER.setup,
    tasks: (t, numbers) =>
      t.postgresHba({
        rules: numbers.map((i) => ({
          type: 'host',
          database,
          user: `bench${i}`,
          address: '192.0.2.0/24',
          method: 'scram-sha-256',
        })),
      }),
    given: `cp -p ${HBA} original`,
    script: `${loop(`rule="host postgres bench$i 192.0.2.0/24 scram-sha-256"
grep -qxF "$rule" ${HBA} || { echo "$rule" | tee -a ${HBA}; changed=1; }`)}
[ -z "$changed" ] || ${sql('SELECT pg_reload_conf()')}`,
    state: sql(
      'SELECT type, database, user_name, address, auth_method FROM pg_hba_file_rules ORDER BY 3, 1, 2, 4',
    ),
    reset: `cp -p original ${HBA}; systemctl reload postgresql`,
  },
};
