import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import {
  postgresDatabase,
  postgresPrivileges,
  postgresRole,
  postgresSchema,
  postgresSql,
} from '../../../lib/extras/postgres/api.ts';
import { withMembership } from '../../../lib/extras/postgres/membership.ts';
import { psql } from '../../../lib/extras/postgres/server.ts';
import type { Sql } from '../../../lib/extras/postgres/sql.ts';
import { action, pruned } from '../../../lib/index.ts';
import { eachWorld } from '../../features/undo/world.ts';
import { type Cluster, withEachRelease } from './cluster.ts';
import { converge, refuses } from './runs.ts';

function tests(cluster: () => Cluster): void {
  const world = eachWorld();
  const admin = () => ({ ...cluster().server, user: 'admin', password: 'admin word' });
  const asAdmin = (sql: string) => cluster().client('admin', 'admin word', sql);
  const memberships = () =>
    cluster().sql(
      "SELECT * FROM pg_auth_members m ORDER BY m; SELECT rolinherit FROM pg_roles WHERE rolname = 'admin'",
    );

  before(() => {
    cluster().sql("CREATE ROLE admin LOGIN CREATEROLE CREATEDB PASSWORD 'admin word'");
  });

  it("lets users' SQL act as a role that it has created", async () => {
    assert.equal(asAdmin('CREATE ROLE author'), '');
    cluster().sql('GRANT CREATE ON SCHEMA public TO author');
    const before = memberships();
    const [sql, unless] = ['CREATE TABLE notes ()', "SELECT to_regclass('notes') IS NOT NULL"];
    await converge(world(), [
      postgresSql({ database: 'postgres', role: 'author', sql, unless, server: admin() }),
    ]);
    assert.equal(cluster().sql("SELECT tableowner FROM pg_tables WHERE tablename = 'notes'"), 'author');
    assert.equal(memberships(), before);
  });

  it('lends the privileges of roles, and leaves the memberships as they were', async () => {
    const run = (sql: Sql) => world().play([action({ title: 'SQL', run: psql(admin(), sql) })]);
    const odd = `o'"d\\d :x`;
    const weak = cluster().version >= 16 ? 'WITH INHERIT FALSE' : '';
    assert.equal(asAdmin(`CREATE ROLE "o'""d\\d :x"; CREATE ROLE joined; GRANT joined TO admin ${weak}`), '');
    cluster().sql(
      `CREATE TABLE a (); ALTER TABLE a OWNER TO "o'""d\\d :x"; CREATE TABLE b (); ALTER TABLE b OWNER TO joined`,
    );
    for (const inherit of ['NOINHERIT', 'INHERIT']) {
      cluster().sql(`ALTER ROLE admin ${inherit}`);
      const before = memberships();
      const inner = withMembership({ oids: "SELECT relowner FROM pg_class WHERE relname IN ('a', 'b')" }, [
        'TRUNCATE public.b;',
      ]);
      const { exitCode, said } = await run(
        withMembership([odd, 'missing', 'postgres'], [...inner, 'TRUNCATE public.a;']),
      );
      assert.equal(exitCode, 0, said);
      assert.match((await run(withMembership([odd], ['SELECT 1 / 0;']))).said, /division by zero/);
      assert.equal(memberships(), before);
    }
    assert.equal(asAdmin('CREATE ROLE gone'), '');
    assert.equal((await run(withMembership(['gone'], ['DROP OWNED BY gone; DROP ROLE gone;']))).exitCode, 0);
  });

  it('stay as they were while it gives away, alters, copies and drops a database', async () => {
    writeFileSync(world().at('pgpass'), '*:*:*:admin:admin word\n', { mode: 0o600 });
    const server = { ...admin(), password: undefined, passwordFile: world().at('pgpass') };
    const database = (name: string, more: object) => postgresDatabase({ name, server, ...more });
    const facts = (name: string) =>
      cluster().sql(`SELECT datdba::regrole, datconnlimit, ARRAY(SELECT unnest(datacl::text[]) ORDER BY 1)
        FROM pg_database WHERE datname = '${name}'`);
    await world().change(['shop', 'crm'].map((name) => postgresRole({ name, server })));
    const before = memberships();
    await converge(world(), [database('shop', { owner: 'shop' })]);
    await world().change([database('shop', { owner: 'crm', connectionLimit: 4 })]);
    assert.equal(facts('shop'), 'crm|4|{}');
    assert.equal((await world().undo()).exitCode, 0);
    assert.equal(facts('shop'), 'shop|-1|{}');

    cluster().sql('GRANT CONNECT ON DATABASE shop TO admin');
    const granted = facts('shop');
    await world().change([database('copy', { owner: 'crm', template: 'shop' })]);
    assert.deepEqual([facts('shop'), facts('copy')], [granted, 'crm|-1|{}']);
    cluster().sql('ALTER DATABASE shop IS_TEMPLATE true');
    assert.match(
      (await world().play([database('shop', { state: 'absent' })])).said,
      /cannot drop a template/,
    );
    assert.equal(facts('shop'), granted);
    await world().change([database('copy', { state: 'absent' })]);
    assert.deepEqual([facts('copy'), memberships()], ['', before]);
    await refuses(world(), database('new', { owner: 'postgres' }), /can't act as postgres/);
  });

  describe('without CONNECT for PUBLIC', () => {
    const KEPT = 'CONNECT of the administrator admin: granted';
    const access = (database: string, role: string, privileges: readonly string[] = []) =>
      postgresPrivileges({ role, database, objects: 'database', privileges, server: admin() });
    const owned = (name: string) => postgresDatabase({ name, owner: 'tenant', server: admin() });
    const connects = (database: string, user = 'admin') =>
      cluster().client(user, 'admin word', 'SELECT 1', database) === '1';

    before(() => asAdmin("CREATE ROLE tenant; CREATE ROLE stranger LOGIN PASSWORD 'admin word'"));

    it('are not needed to connect', async () => {
      const before = memberships();
      const schema = postgresSchema({ name: 'app', database: 'hard', server: admin() });
      assert.ok((await converge(world(), [owned('hard'), access('hard', 'PUBLIC'), schema])).includes(KEPT));
      assert.deepEqual(
        [connects('hard'), connects('hard', 'stranger'), memberships()],
        [true, false, before],
      );
    });

    it('are not needed after it gives its database away, or with its own task @full', async () => {
      asAdmin('CREATE DATABASE given');
      assert.equal((await converge(world(), [access('given', 'PUBLIC'), owned('given')])).at(-1), KEPT);
      const first = [owned('first'), access('first', 'admin', ['CONNECT']), access('first', 'PUBLIC')];
      assert.ok(!(await converge(world(), first)).includes(KEPT));
      await converge(world(), [
        owned('last'),
        access('last', 'PUBLIC'),
        access('last', 'admin', ['CONNECT']),
      ]);
      assert.deepEqual(
        ['given', 'first', 'last'].filter((name) => !connects(name)),
        [],
      );
    });

    it('are not needed after a removal, and its own task does not lock it out @full', async () => {
      writeFileSync(world().at('pgpass'), '*:*:*:admin:admin word\n', { mode: 0o600 });
      const server = {
        ...cluster().server,
        user: 'admin',
        passwordFile: world().at('pgpass'),
        database: 'home',
      };
      await world().change([owned('home')]);
      const task = (role: string, privileges: readonly string[]) =>
        postgresPrivileges({ role, database: 'home', objects: 'database', privileges, server });
      for (const tasks of [[task('PUBLIC', ['CONNECT'])], []])
        await world().change(pruned({ name: 'home', adopt: true, tasks }));
      assert.deepEqual([connects('home'), connects('home', 'stranger')], [true, false]);
      await refuses(world(), task('admin', []), /would lock itself out: add CONNECT/);
    });
  });
}

describe('the memberships of an administrator who is no superuser @ci', () => withEachRelease(tests));
