import assert from 'node:assert/strict';
import { type PostgresPrivilegesWant, postgresPrivileges } from '../../../lib/extras/postgres/api.ts';
import {
  definePlaybook,
  defineRole,
  formatError,
  type PlayError,
  pruned,
  type Task,
} from '../../../lib/index.ts';
import { eachWorld } from '../../features/undo/world.ts';
import { type Cluster, withEachRelease } from './cluster.ts';
import { changesIn, converge, refuses } from './runs.ts';

function tests(cluster: () => Cluster): void {
  const world = eachWorld();
  let [database, count] = ['', 0];
  const sql = (text: string) => cluster().sql(text, database);
  const grant = (want: Partial<PostgresPrivilegesWant>, options = {}) =>
    postgresPrivileges(
      {
        role: 'reader',
        database,
        objects: 'tables',
        privileges: ['SELECT'],
        server: cluster().server,
        ...want,
      },
      options,
    );
  const tablesWith = (privilege: string) =>
    sql(`SELECT string_agg(relname, ' ' ORDER BY relname) FROM pg_class WHERE relnamespace = 'public'::regnamespace
      AND relkind IN ('r', 'p', 'v') AND has_table_privilege('reader', oid, '${privilege}')`);
  const client = (query: string) => cluster().client('reader', 'pw', query, database);

  before(() =>
    cluster().sql(`CREATE ROLE admin LOGIN CREATEROLE CREATEDB PASSWORD 'pw'; SET ROLE admin;
      CREATE ROLE shop; CREATE ROLE reader LOGIN PASSWORD 'pw'`),
  );
  beforeEach(() => {
    database = `shop${count++}`;
    cluster().sql(`CREATE DATABASE ${database} OWNER shop`);
    sql(`SET ROLE shop; CREATE TABLE orders (id serial); CREATE TABLE tokens (id int) PARTITION BY LIST (id);
      CREATE TABLE tokens_a PARTITION OF tokens DEFAULT PARTITION BY LIST (id); CREATE TABLE tokens_b PARTITION OF tokens_a DEFAULT;
      CREATE TABLE users (id int)`);
  });

  it('skip the objects of extensions, unless a task names one', async () => {
    sql('CREATE EXTENSION pg_buffercache; GRANT TRIGGER ON pg_buffercache TO reader');
    const block = (tasks: readonly Task[]) => pruned({ name: 'read', maxRemoved: 1, tasks });
    await world().change([grant({})]);
    assert.equal(tablesWith('SELECT'), 'orders tokens tokens_a tokens_b users');
    await world().undo();
    await world().change(block([grant({})]), { undo: false });
    await world().change(block([]), { undo: false });
    assert.deepEqual([tablesWith('SELECT'), tablesWith('TRIGGER')], ['', 'pg_buffercache']);
    await converge(world(), [grant({ names: ['pg_buffercache'] })]);
    assert.deepEqual([tablesWith('SELECT'), tablesWith('TRIGGER')], ['pg_buffercache', '']);
  });

  it('name a few tables in the change, and all in its diff @full', async () => {
    sql("SELECT format('CREATE TABLE t%s ()', n) FROM generate_series(100, 499) n \\gexec");
    const { events } = await world().change([grant({})], { check: true, diff: true });
    const [task] = events.flatMap((event) => (event.type === 'task' ? event : []));
    assert.equal(task?.changes[0]?.from, 'missing on 405 of 405 tables (orders, t100, t101, …)');
    assert.equal(task?.diff?.match(/\bt\d{3}\b/g)?.length, 400);
  });

  it("fail for a grant on an exception's partition in another schema, until a task revokes it @full", async () => {
    sql(`CREATE SCHEMA archive; CREATE TABLE archive.old PARTITION OF tokens FOR VALUES IN (1);
      GRANT USAGE ON SCHEMA archive TO reader; GRANT SELECT ON archive.old TO reader`);
    const task = grant({ except: ['tokens'] });
    assert.match((await world().play([task])).said, /archive.old, a partition of the exception tokens/);
    await world().change([grant({ schema: 'archive', names: ['old'], privileges: [] }), task]);
    assert.match(client('TABLE archive.old'), /permission denied/);
  });

  it('revoke all privileges on an exception, its columns and its partitions, and undo restores them', async () => {
    sql('GRANT SELECT ON tokens_b TO reader; GRANT SELECT (id) ON tokens TO reader');
    assert.deepEqual(changesIn(await world().change([grant({ except: ['tokens'] })])), [
      'SELECT: missing on 2 of 5 tables (orders, users) → granted',
      'SELECT: granted on 1 of 5 tables and on 1 of their columns (tokens, tokens_b) → revoked',
    ]);
    assert.equal(tablesWith('SELECT'), 'orders users');
    assert.match(client('SELECT id FROM tokens'), /permission denied/);
    assert.equal((await world().undo()).exitCode, 0);
    assert.deepEqual([tablesWith('SELECT'), client('SELECT id FROM tokens')], ['tokens_b', '']);
  });

  it('refuse a name that no object has, unless nothing can be exposed', async () => {
    await refuses(world(), grant({ except: ['token'] }), /has no such table: did you mean "tokens"/);
    await refuses(world(), grant({ names: ['public.invoices'] }), /without schema and quotes/);
    assert.deepEqual(
      await converge(world(), [grant({ objects: 'functions', privileges: [], except: ['later'] })]),
      [],
    );
    assert.throws(
      () => grant({ objects: 'future tables', createdBy: 'shop', except: ['a'] }),
      /only to existing/,
    );
  });

  it('leave an exception to the task that names it, in either order and also if that is not selected @full', async () => {
    const all = grant({ except: ['orders', 'tokens'] }, { tags: ['all'] });
    const one = grant({ names: ['orders'], privileges: ['INSERT'] });
    await converge(world(), [one, all]);
    assert.deepEqual(await converge(world(), [all, one]), []);
    await world().change([all, one], { tags: ['all'] });
    assert.deepEqual([tablesWith('SELECT'), tablesWith('INSERT')], ['users', 'orders']);
  });

  it('refuse tasks that would undo each other', async () => {
    const one = grant({ names: ['orders'], privileges: ['INSERT'] });
    const role = defineRole({ name: 'readers', tasks: [grant({ except: ['orders'] })] });
    for (const [lists, advice] of [
      [{ tasks: [grant({}), one] }, /needs the names of the others in except/],
      [{ tasks: [grant({ names: ['users', 'orders'] }), one] }, /give both the same arguments/],
      [{ roles: [role()], tasks: [one] }, /into the same task list/],
    ] as const) {
      const playbook = definePlaybook({ plays: [{ name: 'p', hosts: 'all', ...lists }] });
      await assert.rejects(world().run(playbook), (error) => advice.test(formatError(error as PlayError)));
      assert.equal(tablesWith('SELECT, INSERT'), '');
    }
  });

  it('keep what remaining tasks grant when a task or a name leaves pruned', async () => {
    for (const [want, tables] of [
      [{}, 'orders tokens tokens_a tokens_b users'],
      [{ names: ['orders', 'users'] }, 'orders users'],
      [{ names: ['orders'] }, 'orders'],
      [{ except: ['tokens'] }, 'orders users'],
    ] as const) {
      await world().change(pruned({ name: 'read', maxRemoved: 1, tasks: [grant(want)] }), { undo: false });
      assert.equal(tablesWith('SELECT'), tables);
    }
  });

  it('cover overloads, procedures, aggregates and the default of PUBLIC @full', async () => {
    sql(`SET ROLE shop; CREATE TYPE mood AS ENUM ('ok'); CREATE FUNCTION f(int, text) RETURNS int LANGUAGE sql AS 'SELECT 1';
      CREATE FUNCTION f(mood) RETURNS int LANGUAGE sql AS 'SELECT 2'; CREATE PROCEDURE p(INOUT n int) LANGUAGE sql AS 'SELECT 3';
      CREATE AGGREGATE total(*) (sfunc = int8inc, stype = int8, initcond = 0)`);
    const execute = (want: Partial<PostgresPrivilegesWant>) =>
      grant({ objects: 'functions', privileges: ['EXECUTE'], ...want });
    const allowed = () =>
      ["SELECT f(1, '')", "SELECT f('ok')", 'CALL p(1)', 'SELECT total(*)'].map(
        (query) => !client(query).includes('permission denied'),
      );
    assert.match(
      (await world().change([execute({ except: ['f'] })])).said,
      /keeps the privileges of PUBLIC on f\(/,
    );
    await converge(world(), [execute({ role: 'PUBLIC', privileges: [] }), execute({ except: ['f'] })]);
    assert.deepEqual(allowed(), [false, false, true, true]);
    await world().change([execute({ names: ['f(integer,text)'] })]);
    assert.deepEqual(allowed(), [true, false, true, true]);
    await refuses(
      world(),
      execute({ names: ['f(int)'] }),
      /write "f\(integer, text\)" or "f\(public.mood\)"/,
    );
    await converge(world(), [execute({ schema: 'pg_catalog', names: ['pg_ls_waldir'] })]);
    assert.equal(client('SELECT count(*) > 0 FROM pg_ls_waldir()'), 't');
  });

  it('revoke the default of PUBLIC on future functions, and undo restores it @full', async () => {
    const future = (want: Partial<PostgresPrivilegesWant>) =>
      grant({ objects: 'future functions', createdBy: 'shop', role: 'PUBLIC', privileges: [], ...want });
    const call = (name: string) => {
      sql(`SET ROLE shop; CREATE FUNCTION ${name}() RETURNS int LANGUAGE sql AS 'SELECT 1'`);
      return client(`SELECT ${name}()`);
    };
    await refuses(world(), future({ schema: 'public' }), /remove schema from the task/);
    await world().change([future({})]);
    assert.match(call('one'), /permission denied/);
    assert.equal((await world().undo()).exitCode, 0);
    assert.equal(call('two'), '1');
    await converge(world(), [
      future({}),
      future({ schema: 'public' }),
      future({ role: 'reader', privileges: ['ALL'] }),
    ]);
    assert.equal(call('three'), '1');
  });

  it('work for an administrator who is no superuser, or fail before any change @full', async () => {
    const server = { ...cluster().server, user: 'admin', passwordFile: world().at('pgpass') };
    world().sh("echo '*:*:*:admin:pw' >pgpass; chmod 600 pgpass");
    const memberships = () => sql('SELECT * FROM pg_auth_members ORDER BY 1, 2');
    const before = memberships();
    sql(
      'CREATE EXTENSION pg_buffercache; CREATE TABLE theirs (); REVOKE ALL ON SCHEMA public FROM PUBLIC; GRANT USAGE ON SCHEMA public TO shop',
    );
    await refuses(
      world(),
      grant({ server }),
      /can't grant SELECT on the table theirs, which belongs to postgres/,
    );
    const read = grant({ server, except: ['theirs', 'tokens'] });
    await world().change([read, grant({ server, objects: 'future tables', createdBy: 'shop' })]);
    assert.equal(tablesWith('SELECT'), 'orders users');
    assert.equal((await world().undo()).exitCode, 0);
    assert.equal(tablesWith('SELECT'), '');
    for (const tasks of [[read], []])
      await world().change(pruned({ name: 'read', maxRemoved: 1, tasks }), { undo: false });
    assert.equal(tablesWith('SELECT'), '');
    await world().change([grant({ server, role: 'PUBLIC', objects: 'database', privileges: [] })]);
    await world().change([grant({ server, role: 'admin', objects: 'database', privileges: [] })]);
    await refuses(world(), read, /can't connect .* add postgresPrivileges/);
    await world().change([
      grant({ server, role: 'admin', objects: 'database', privileges: ['CONNECT'] }),
      read,
    ]);
    assert.deepEqual([tablesWith('SELECT'), memberships()], ['orders users', before]);
  });
}

describe('privileges on single PostgreSQL objects @ci', () => withEachRelease(tests));
