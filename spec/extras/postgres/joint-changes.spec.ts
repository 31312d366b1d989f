import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import {
  type PostgresPrivilegesWant,
  type PostgresRoleWant,
  postgresDatabase,
  postgresExtension,
  postgresHba,
  postgresPrivileges,
  postgresRole,
  postgresSchema,
  postgresSetting,
} from '../../../lib/extras/postgres/api.ts';
import { action, pruned, secret, sh, type Task, type TaskOptions } from '../../../lib/index.ts';
import { eachWorld, type Played } from '../../features/undo/world.ts';
import { type Cluster, countingPsql, withEachRelease } from './cluster.ts';
import { changesIn, statusesIn } from './runs.ts';

const times = <T>(count: number, make: (i: number) => T) => Array.from({ length: count }, (_, i) => make(i));

function tests(cluster: () => Cluster, programs: () => string): void {
  const world = eachWorld();
  const server = () => ({ server: cluster().server });
  const role = (want: PostgresRoleWant, options?: TaskOptions) =>
    postgresRole({ ...server(), ...want }, options);
  const privileges = (want: PostgresPrivilegesWant, options?: TaskOptions) =>
    postgresPrivileges({ ...server(), ...want }, options);
  const rolesLike = (pattern: string) =>
    cluster().sql(
      `SELECT string_agg(rolname, ' ' ORDER BY rolname) FROM pg_roles WHERE rolname ~ '${pattern}'`,
    );

  /** Requires the changes of a dry run in few round trips, and none in a rerun. */
  async function share(tasks: readonly Task[], roundTrips = 2): Promise<Played> {
    const predicted = changesIn(await world().change(tasks, { check: true }));
    const played = await world().change(tasks);
    assert.deepEqual(changesIn(played), predicted);
    assert.equal(played.roundTrips, roundTrips);
    assert.deepEqual(changesIn(await world().change(tasks)), []);
    return played;
  }

  it('creates and changes roles with one psql, which their environment selects, and hides the passwords', async () => {
    const { env, starts } = countingPsql(cluster(), programs());
    const roles = (word: string, more: Partial<PostgresRoleWant>) => [
      role({ name: 'team' }, { env }),
      ...times(4, (i) => role({ name: `u${i}`, password: secret(`${word} of ${i}`), ...more }, { env })),
    ];
    const created = await world().change(roles('first', { memberOf: ['team'] }));
    assert.equal(created.roundTrips, 2);
    // The probe, the first change, its probe and test, the other changes, and the last probe.
    assert.equal(starts().length, 6);
    const query = "SELECT pg_has_role('team', 'USAGE'), rolconnlimit FROM pg_roles WHERE rolname = user";
    assert.equal(cluster().client('u3', 'first of 3', query), 't|-1');
    const changed = await share(roles('second', { connectionLimit: 3 }));
    assert.equal(cluster().client('u3', 'second of 3', query), 'f|3');
    const seen = cluster().log + starts() + JSON.stringify([created, changed]);
    assert.doesNotMatch(seen, /(?:first|second) of \d+(?! changes|\d)|SCRAM-SHA-256\$/);
    assert.equal((await world().undo()).exitCode, 0);
    assert.equal(cluster().client('u3', 'first of 3', query), 't|-1');
  });

  it('builds tenants from alternating types, and undoes their grants, schemas and settings', async () => {
    const names = [`host=x '\\ "é\n:a`, 't1'];
    await share(
      names.flatMap((name, i) => {
        const [database, reader] = [name, `${name} reader`];
        return [
          role({ name, password: 'of the tenant' }),
          role({ name: reader }),
          postgresDatabase({
            name,
            owner: name,
            ...(i === 1 && { encoding: 'UTF8', locale: 'C' }),
            ...server(),
          }),
          privileges({ role: 'PUBLIC', database, objects: 'database', privileges: [] }),
          privileges({ role: name, database, objects: 'database', privileges: ['ALL'] }),
          privileges({ role: reader, database, objects: 'database', privileges: ['CONNECT'] }),
          privileges({ role: 'PUBLIC', database, objects: 'schema', privileges: [] }),
          postgresSchema({ name: 'app', database, owner: name, ...server() }),
          privileges({ role: reader, database, objects: 'schema', schema: 'app', privileges: ['USAGE'] }),
          privileges({
            role: reader,
            database,
            objects: 'future tables',
            createdBy: name,
            privileges: ['SELECT'],
          }),
          postgresExtension({ name: 'pg_trgm', database, schema: 'app', ...server() }),
          postgresSetting({ name: 'search_path', value: ['app', '$user'], role: name, ...server() }),
        ];
      }),
    );
    const facts = `SELECT has_database_privilege('public', current_database(), 'CONNECT'), has_schema_privilege('public', 'public', 'USAGE'),
      (SELECT count(*) FROM pg_default_acl), to_regnamespace('app'), current_setting('search_path')`;
    const seen = () => names.map((name) => cluster().client(name, 'of the tenant', facts, name).trim());
    const inOwn = (sql: string) => names.map((name) => cluster().sql(sql, name));
    assert.deepEqual(inOwn("SELECT app.similarity('a', 'a'); DROP EXTENSION pg_trgm"), ['1', '1']);
    assert.deepEqual(new Set(seen()), new Set(['f|f|1|app|app, "$user"']));
    const undone = await world().undo();
    assert.deepEqual(new Set(seen()), new Set(['t|t|0||"$user", public']), undone.said);
  });

  it('grants and revokes on tables, columns and functions', async () => {
    cluster().sql(`CREATE DATABASE shop; ${times(4, (i) => `CREATE ROLE g${i};`).join('')}`);
    cluster().sql(
      `CREATE TABLE items (id int, cost int); CREATE TABLE tokens (); CREATE FUNCTION total(int) RETURNS int LANGUAGE sql AS 'SELECT 1';
      GRANT UPDATE (cost), SELECT (id) ON items TO g1, g2; GRANT ALL ON tokens TO g2, g3; ALTER TABLE items OWNER TO g0`,
      'shop',
    );
    const held = () =>
      cluster().sql(
        `SELECT has_table_privilege('g2', 'items', 'SELECT'), has_any_column_privilege('g2', 'items', 'UPDATE'),
          has_table_privilege('g3', 'tokens', 'SELECT')`,
        'shop',
      );
    await share(
      times(4, (i) => ({ role: `g${i}`, database: 'shop' })).flatMap((where) => [
        privileges({ ...where, objects: 'functions', names: ['total'], privileges: ['EXECUTE'] }),
        privileges({ ...where, objects: 'tables', privileges: ['SELECT'], except: ['tokens'] }),
      ]),
    );
    assert.equal(held(), 't|f|f');
    assert.equal((await world().undo()).exitCode, 0);
    assert.equal(held(), 'f|t|t');
  });

  it('stops at a change that the server rejects, and notifies only the handlers of those that have begun', async () => {
    const notify = (name: string) => ({ name, script: sh`touch ${world().at(name)}` });
    const names = ['f0', 'f1', 'f2', 'pg_f3', 'f4', 'f5'];
    const tasks = (all: readonly string[]) => all.map((name) => role({ name }, { notify: notify(name) }));
    const played = await world().play(tasks(names));
    assert.match(statusesIn(played), /^changed changed changed failed/);
    assert.match(played.said, /role name "pg_f3" is reserved/);
    assert.equal(rolesLike('^f\\d'), 'f0 f1 f2');
    cluster().sql('CREATE ROLE f4');
    await world().change(tasks(['f0', 'f1', 'f2', 'f4']));
    assert.deepEqual(
      ['f2', 'f4'].map((name) => existsSync(world().at(name))),
      [true, false],
    );
  });

  describe('after a change with effects on a later task', () => {
    /** The creation of the schema `trigger` runs this SQL. */
    const withTrigger = (database: string, sql: string) => {
      cluster().sql(`CREATE DATABASE ${database}`);
      cluster().sql(
        `CREATE FUNCTION f() RETURNS event_trigger LANGUAGE plpgsql AS $$ BEGIN
          IF EXISTS (SELECT FROM pg_event_trigger_ddl_commands() WHERE object_identity = 'trigger') THEN ${sql}; END IF; END $$;
        CREATE EVENT TRIGGER t ON ddl_command_end WHEN TAG IN ('CREATE SCHEMA') EXECUTE FUNCTION f()`,
        database,
      );
      return (name: string, owner?: string) => postgresSchema({ name, database, owner, ...server() });
    };

    it('refuses what the task would refuse by itself', async () => {
      const schema = withTrigger('first', 'ALTER ROLE r1 LOGIN');
      cluster().sql('CREATE ROLE r1');
      const tasks = [role({ name: 'r0' }), schema('trigger'), role({ name: 'r1' }), role({ name: 'r2' })];
      const played = await world().play(tasks);
      assert.match(statusesIn(played), /^changed changed failed/);
      assert.match(played.said, /the role r1 can log in, but the task has neither/);
      assert.equal(rolesLike('^r\\d'), 'r0 r1');
    });

    it('makes no later change if one lacks its result', async () => {
      const schema = withTrigger('second', 'ALTER SCHEMA trigger OWNER TO pg_monitor');
      for (const before of [[schema('a'), schema('b')], []]) {
        const played = await world().play([
          ...before,
          schema('trigger', 'postgres'),
          schema('c'),
          schema('d'),
        ]);
        assert.match(played.said, /still differs/);
        assert.equal(cluster().sql("SELECT to_regnamespace('c'); DROP SCHEMA trigger", 'second'), '');
      }
    });
  });

  it('shares a round trip with tasks of other kinds', async () => {
    const tasks = times(3, (i) => [
      role({ name: `m${i}`, password: 'of the member' }),
      action({ title: `note ${i}`, run: sh`touch ${world().at(`m${i}`)}` }),
    ]);
    const played = await world().change(tasks.flat());
    assert.equal(played.roundTrips, 3);
    assert.equal(cluster().client('m2', 'of the member'), 'm2');
  });

  it('writes settings of the server until it rejects one, and undoes them', async () => {
    const settings = (all: Readonly<Record<string, string | readonly string[]>>) =>
      Object.entries(all).map(([name, value]) => postgresSetting({ name, value, ...server() }));
    const shown = () =>
      cluster().sql(
        "SELECT string_agg(name, ' ') FROM pg_file_settings WHERE sourcefile ~ 'auto' AND applied",
      );
    await share(
      settings({
        work_mem: '5MB',
        enable_sort: 'off',
        deadlock_timeout: '7min',
        search_path: ['A b'],
        log_checkpoints: 'off',
      }),
    );
    assert.equal(cluster().sql('SHOW deadlock_timeout; SHOW search_path'), '7min\n"A b"');
    assert.equal((await world().undo()).exitCode, 0);
    assert.equal(shown(), '');
    const played = await world().play(settings({ 'a.a': '1', 'a.b': '2', timezone: 'Nowhere', 'a.c': '3' }));
    assert.match(statusesIn(played), /^changed changed failed/);
    assert.equal(shown(), 'a.a a.b');
  });

  it('writes blocks of pg_hba.conf until the server rejects one, and undoes them', async () => {
    const block = (user: string, method: 'scram-sha-256' | 'ldap' = 'scram-sha-256') =>
      postgresHba({
        name: user,
        rules: [{ type: 'host', database: 'all', user, address: '192.0.2.0/24', method }],
        ...server(),
      });
    const users = () =>
      cluster().sql("SELECT string_agg(user_name[1], ' ') FROM pg_hba_file_rules WHERE type = 'host'");
    await share(['a', 'b', 'c'].map((user) => block(user)));
    assert.equal(users(), 'a b c');
    assert.equal((await world().undo()).exitCode, 0);
    assert.equal(users(), '');
    const played = await world().play([block('a'), block('b'), block('c', 'ldap'), block('d')]);
    assert.match(statusesIn(played), /^changed changed failed/);
    assert.equal(users(), 'a b');
  });

  it('records each role of a pruned block', async () => {
    const block = (count: number) =>
      pruned({ name: 'people', tasks: times(count, (i) => role({ name: `p${i}` })) });
    const { roundTrips } = await world().change(block(8));
    assert.ok(roundTrips <= 5, `${roundTrips} round trips`);
    await world().change(block(7));
    assert.equal(rolesLike('^p\\d'), 'p0 p1 p2 p3 p4 p5 p6');
  });
}

describe('adjacent changes of PostgreSQL @ci', () => withEachRelease(tests));
