import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  type PostgresOwnerWant,
  type PostgresSchemaWant,
  postgresDatabase,
  postgresExtension,
  postgresOwner,
  postgresPrivileges,
  postgresRole,
  postgresSchema,
} from '../../../lib/extras/postgres/api.ts';
import { block, formatError, type PlayError, pruned } from '../../../lib/index.ts';
import { eachWorld } from '../../features/undo/world.ts';
import { type Cluster, countingPsql, withEachRelease } from './cluster.ts';
import { changesIn, converge, refuses } from './runs.ts';

const OBJECTS = `CREATE SCHEMA "a'%s"; SET search_path = "a'%s";
  CREATE TABLE orders (id serial, n int GENERATED ALWAYS AS IDENTITY, note text); CREATE INDEX ON orders (id);
  CREATE TABLE parts (id int) PARTITION BY LIST (id); CREATE TABLE rest PARTITION OF parts DEFAULT;
  CREATE VIEW recent AS TABLE orders; CREATE MATERIALIZED VIEW old AS TABLE orders; CREATE SEQUENCE free;
  CREATE TYPE mood AS ENUM ('ok'); CREATE TYPE pair AS (a int); CREATE DOMAIN code AS text; CREATE DOMAIN list AS int[];
  CREATE TYPE span AS RANGE (subtype = float8); CREATE FUNCTION f(mood) RETURNS bool LANGUAGE sql AS 'SELECT true';
  CREATE PROCEDURE p(INOUT n int) LANGUAGE sql AS 'SELECT 1'; CREATE AGGREGATE total(*) (sfunc = int8inc, stype = int8, initcond = 0);
  CREATE OPERATOR !!! (rightarg = mood, function = f); CREATE STATISTICS stats ON id, n FROM orders;
  CREATE COLLATION plain FROM "C"; CREATE TEXT SEARCH CONFIGURATION words (copy = simple);
  CREATE TEXT SEARCH DICTIONARY terms (template = simple); CREATE CONVERSION conv FOR 'LATIN1' TO 'UTF8' FROM iso8859_1_to_utf8;
  SELECT lo_create(0); GRANT SELECT, UPDATE (note) ON orders TO shop; GRANT USAGE ON SEQUENCE orders_id_seq TO shop`;

/** The server's own list of what a role owns in the database. */
const ownedBy = (
  role: string,
) => `SELECT count(*) FROM pg_shdepend WHERE refobjid = '${role}'::regrole AND deptype = 'o'
  AND dbid = (SELECT oid FROM pg_database WHERE datname = current_database())`;

function tests(cluster: () => Cluster, programs: () => string): void {
  const world = eachWorld();
  let [database, count] = ['', 0];
  const sql = (text: string) => cluster().sql(text, database);
  const owner = (want: Partial<PostgresOwnerWant> = {}) =>
    postgresOwner({ database, owner: 'shop', server: cluster().server, ...want });
  const schema = (want: Partial<PostgresSchemaWant> = {}) =>
    postgresSchema({ name: 'app', database, server: cluster().server, ...want });
  const schemaOwner = () => sql("SELECT nspowner::regrole FROM pg_namespace WHERE nspname = 'app'");
  const administrator = () => {
    world().sh("echo '*:*:*:admin:pw' >pgpass; chmod 600 pgpass");
    return { ...cluster().server, user: 'admin', passwordFile: world().at('pgpass') };
  };

  before(() =>
    cluster().sql(`CREATE ROLE admin LOGIN CREATEROLE CREATEDB PASSWORD 'pw'; SET ROLE admin;
      CREATE ROLE shop LOGIN PASSWORD 'pw'; CREATE ROLE ann; CREATE ROLE team`),
  );
  beforeEach(() => {
    database = `shop${count++}`;
    cluster().sql(`CREATE DATABASE ${database} OWNER shop; GRANT CREATE ON DATABASE ${database} TO ann`);
  });

  it('predict a new schema for later tasks, which pruned never drops', async () => {
    const { server } = cluster();
    const place = { database: 'new', schema: 'app', server };
    const tasks = [
      postgresDatabase({ name: 'new', server }),
      schema({ database: 'new', owner: 'shop' }),
      postgresExtension({ name: 'pg_trgm', ...place }),
      postgresOwner({ owner: 'shop', ...place }),
      postgresPrivileges({ role: 'shop', objects: 'schema', privileges: ['ALL'], ...place }),
      postgresPrivileges({ role: 'ann', objects: 'schema', privileges: ['USAGE'], ...place }),
      postgresPrivileges({ role: 'ann', objects: 'functions', privileges: ['ALL'], ...place }),
    ];
    assert.deepEqual((await converge(world(), tasks)).slice(1), [
      'schema: absent → present',
      'owner: shop',
      'extension: absent → present',
      'schema: app',
      'USAGE: missing → granted',
    ]);
    await refuses(
      world(),
      postgresExtension({ name: 'hstore', ...place, schema: 'ap' }),
      /add postgresSchema/,
    );
    for (const tasks of [[schema()], []])
      await world().change(pruned({ name: 'schemas', tasks }), { undo: false });
    assert.equal(schemaOwner(), 'postgres');
  });

  it('undo a schema and its owner, and drop only an empty one, also without a superuser', async () => {
    const server = administrator();
    await world().change([schema({ owner: 'team', server })]);
    assert.equal((await world().undo()).exitCode, 0);
    assert.equal(schemaOwner(), '');
    sql('CREATE SCHEMA app AUTHORIZATION ann; GRANT USAGE ON SCHEMA app TO team; CREATE TABLE app.t ()');
    await world().change([schema({ owner: 'team', server })]);
    assert.equal(schemaOwner(), 'team');
    assert.equal((await world().undo()).exitCode, 0);
    assert.deepEqual(
      [schemaOwner(), sql("SELECT has_schema_privilege('team', 'app', 'USAGE')")],
      ['ann', 't'],
    );
    await refuses(world(), schema({ owner: 'postgres', server }), /can't give a schema to postgres/);
    await refuses(world(), schema({ state: 'absent' }), /is not empty.*table app.t/);
    sql('DROP TABLE app.t');
    await converge(world(), [schema({ state: 'absent', server })]);
    assert.equal(schemaOwner(), '');
  });

  it('transfer what REASSIGN OWNED would, but nothing of extensions or the system, and undo restores it', async () => {
    const special = `CREATE OPERATOR CLASS ops FOR TYPE int USING hash AS OPERATOR 1 =; CREATE FOREIGN DATA WRAPPER fdw;
      CREATE SERVER far FOREIGN DATA WRAPPER fdw; CREATE FOREIGN TABLE remote () SERVER far`;
    sql(`${OBJECTS}; ${special}; CREATE EXTENSION pg_buffercache; CREATE EXTENSION citext`);
    const copy = `${database}_copy`;
    cluster().sql(`CREATE DATABASE ${copy}`);
    cluster().sql(
      `CREATE ROLE restorer SUPERUSER; SET ROLE restorer; ${OBJECTS}; RESET ROLE; CREATE FOREIGN DATA WRAPPER fdw;
      CREATE SERVER far FOREIGN DATA WRAPPER fdw; SET ROLE restorer; CREATE FOREIGN TABLE remote () SERVER far;
      CREATE OPERATOR CLASS ops FOR TYPE int USING hash AS OPERATOR 1 =; RESET ROLE; REASSIGN OWNED BY restorer TO shop`,
      copy,
    );
    const list = `SELECT regexp_replace(pg_describe_object(classid, objid, 0), '[0-9]{5}', '') FROM pg_shdepend WHERE deptype = 'o'
      AND dbid = (SELECT oid FROM pg_database WHERE datname = current_database()) ORDER BY 1`;
    const grants = `SELECT has_table_privilege('shop', t, 'SELECT'), has_table_privilege('shop', t, 'UPDATE'),
      has_column_privilege('shop', t, 'note', 'UPDATE'), has_sequence_privilege('shop', t || '_id_seq', 'USAGE')
      FROM concat('"a''%s".orders') t`;
    assert.match(
      changesIn(await world().change([owner()])).join(),
      /^owner of schema "a'%s", .*…: postgres → shop$/,
    );
    assert.equal(sql(list), cluster().sql(list, copy));
    assert.equal(cluster().client('shop', 'pw', `ALTER TABLE "a'%s".orders ADD more int`, database), '');
    sql(`DROP VIEW "a'%s".recent`);
    await world().undo();
    assert.deepEqual([sql(list), sql(grants)], ['', 't|f|t|t']);
  });

  it("transfer only a leaver's objects, so that the role can be dropped", async () => {
    const { server } = cluster();
    sql(`CREATE ROLE leaver; GRANT CREATE ON DATABASE ${database} TO leaver; CREATE TABLE theirs ();
      SET ROLE leaver; CREATE PUBLICATION news; ${OBJECTS}`);
    await converge(world(), [owner({ from: 'leaver', schema: "a'%s" })]);
    assert.equal(sql(ownedBy('leaver')), '2');
    const tasks = [owner({ from: 'leaver' }), postgresRole({ name: 'leaver', state: 'absent', server })];
    await world().change(tasks);
    assert.doesNotMatch((await world().change(tasks)).said, /has no role/);
    assert.match((await world().change([owner({ from: 'leaver' })])).said, /has no role leaver/);
    assert.equal(sql("SELECT tableowner FROM pg_tables WHERE tablename = 'theirs'"), 'postgres');
  });

  it('work without a superuser, and name what only a superuser can transfer @full', async () => {
    const server = administrator();
    const memberships = () => sql('SELECT * FROM pg_auth_members ORDER BY 1, 2');
    const before = memberships();
    sql(`CREATE TABLE theirs (); SET ROLE ann; ${OBJECTS}`);
    const owned = sql(ownedBy('ann'));
    await refuses(
      world(),
      owner({ server }),
      /can't transfer table public.theirs, which belongs to postgres/,
    );
    await world().change([owner({ from: 'ann', owner: 'team', server })]);
    assert.deepEqual([sql(ownedBy('ann')), sql(ownedBy('team'))], ['0', owned]);
    assert.equal((await world().undo()).exitCode, 0);
    assert.deepEqual([sql(ownedBy('ann')), memberships()], [owned, before]);
    sql('REVOKE CREATE ON SCHEMA public FROM PUBLIC; ALTER TABLE theirs OWNER TO ann');
    await refuses(world(), owner({ owner: 'team', server }), /first grant CREATE on the schema to team/);
  });

  it('predict the privileges of the new owner, and refuse two owners @full', async () => {
    sql('CREATE SCHEMA app; CREATE TABLE app.t (); GRANT SELECT ON app.t TO ann');
    const all = { database, schema: 'app', objects: 'tables', server: cluster().server } as const;
    await assert.rejects(world().play([schema({ owner: 'ann' }), owner()]), (error) =>
      /limit postgresOwner with schema or from/.test(formatError(error as PlayError)),
    );
    const tasks = [
      owner(),
      schema({ owner: 'shop' }),
      postgresPrivileges({ ...all, role: 'shop', privileges: ['ALL'] }),
    ];
    assert.deepEqual(await converge(world(), tasks), ['owner of schema app, table app.t: postgres → shop']);
  });

  it('transfer adjacent schemas in one round trip, read them with one psql, and undo restores each', async () => {
    const names = ['a', 'b', 'c', 'd'];
    for (const name of names) sql(`CREATE SCHEMA ${name} CREATE TABLE t ()`);
    sql('ALTER TABLE d.t OWNER TO ann; ALTER SCHEMA b OWNER TO shop; ALTER TABLE b.t OWNER TO shop');
    const owners = () =>
      sql("SELECT string_agg(tableowner, ' ' ORDER BY schemaname) FROM pg_tables WHERE tablename = 't'");
    const { env, starts } = countingPsql(cluster(), programs());
    const tasks = [
      owner({ schema: 'a' }),
      owner({ schema: 'b' }),
      owner({ schema: 'c', owner: 'team' }),
      owner({ schema: 'd', from: 'ann' }),
    ];
    const played = await world().change(tasks);
    assert.deepEqual(changesIn(played), [
      'owner of schema a, table a.t: postgres → shop',
      'owner of schema c, table c.t: postgres → team',
      'owner of table d.t: ann → shop',
    ]);
    assert.deepEqual([played.roundTrips, owners()], [2, 'shop shop team shop']);
    assert.deepEqual(changesIn(await world().change(block({ tasks, env }))), []);
    assert.equal(starts().length, 1);
    await world().undo();
    assert.equal(owners(), 'postgres shop postgres ann');
  });

  it('keep the order of transfers whose later one gives objects to the former owner of an earlier one', async () => {
    sql('CREATE TABLE a (); CREATE TABLE b (); ALTER TABLE a OWNER TO ann; ALTER TABLE b OWNER TO team');
    await world().change([owner({ from: 'ann' }), owner({ from: 'team', owner: 'ann' })]);
    assert.equal(
      sql("SELECT tableowner FROM pg_tables WHERE tablename IN ('a', 'b') ORDER BY tablename"),
      'shop\nann',
    );
  });

  it('change nothing if a table stays locked @full', async () => {
    sql('CREATE TABLE a (); CREATE TABLE b (); GRANT SELECT ON b TO shop');
    const session = spawn('psql', ['-XwqAt', '-h', cluster().directory, '-U', 'shop', database], {
      env: { ...process.env, PGPASSWORD: 'pw' },
    });
    try {
      session.stdin.write('BEGIN; SELECT count(*) FROM b;\n');
      await once(session.stdout, 'data');
      assert.match((await world().play([owner()])).said, /another session uses the table public.b/);
      assert.equal(sql(ownedBy('shop')), '0');
    } finally {
      session.kill();
    }
  });
}

describe('PostgreSQL schemas and owners @ci', () => withEachRelease(tests));
