import assert from 'node:assert/strict';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type PostgresRoleWant, postgresDatabase, postgresRole } from '../../../lib/extras/postgres/api.ts';
import { eachWorld } from '../../features/undo/world.ts';
import { type Cluster, withEachRelease } from './cluster.ts';
import { Pooler } from './pooler.ts';
import { changesIn, converge, refuses } from './runs.ts';

function tests(cluster: () => Cluster): void {
  const world = eachWorld();
  const role = (want: PostgresRoleWant) => postgresRole({ server: cluster().server, ...want });
  const admin = () => ({ ...cluster().server, user: 'admin', password: 'admin-password' });
  const managed = (want: PostgresRoleWant) => role({ ...want, server: admin() });
  const asAdmin = (sql: string) => assert.equal(cluster().client('admin', 'admin-password', sql), '');
  const verifierOf = (name: string) =>
    cluster().sql(`SELECT rolpassword FROM pg_authid WHERE rolname = '${name}'`);
  const records = () => join(world().top, 'postgres-passwords.1');

  before(() => {
    cluster().sql(
      "CREATE ROLE ops IN ROLE pg_monitor; CREATE ROLE admin LOGIN CREATEROLE CREATEDB PASSWORD 'admin-password' IN ROLE ops",
    );
    const file = join(cluster().data, 'pg_hba.conf');
    writeFileSync(file, `local all trusted trust\nlocal all rejected reject\n${readFileSync(file, 'utf8')}`);
    cluster().control('reload');
  });

  it('loses the privileges and memberships that its task omits, and keeps its restrictions', async () => {
    cluster().sql(
      'CREATE ROLE ann LOGIN SUPERUSER BYPASSRLS NOINHERIT CONNECTION LIMIT 3 IN ROLE pg_monitor',
    );
    await refuses(world(), role({ name: 'ann' }), /declare login: true or login: false/);
    await converge(world(), [role({ name: 'ann', login: true })]);
    const facts = `SELECT rolsuper, rolbypassrls, rolinherit, rolconnlimit, pg_has_role(oid, 'pg_monitor', 'MEMBER')
      FROM pg_roles WHERE rolname = 'ann'`;
    assert.equal(cluster().sql(facts), 'f|f|f|3|f');
    const twice = [role({ name: 'ann', login: true }), role({ name: 'ann', login: true, memberOf: ['ops'] })];
    await assert.rejects(world().play(twice), /two tasks want different states/);
  });

  it('loses an admin option that its task omits, which undo restores', async () => {
    cluster().sql(
      "CREATE ROLE team; CREATE ROLE eve; CREATE ROLE lead LOGIN PASSWORD 'word'; GRANT team TO lead WITH ADMIN OPTION",
    );
    const grants = () => cluster().client('lead', 'word', 'GRANT team TO eve; REVOKE team FROM eve') === '';
    const lead = { name: 'lead', login: true, memberOf: ['team'] };
    assert.deepEqual(await converge(world(), [role({ ...lead, adminOf: ['team'] })]), []);
    assert.deepEqual(changesIn(await world().change([role(lead)])), [
      'membership in team: granted with ADMIN OPTION → granted',
    ]);
    assert.deepEqual([grants(), cluster().client('lead', 'word', 'SET ROLE team')], [false, '']);
    assert.equal((await world().undo()).exitCode, 0);
    assert.ok(grants());
    await converge(world(), [role(lead), role({ name: 'deputy', memberOf: ['team'], adminOf: ['team'] })]);
    assert.equal(cluster().sql("SELECT pg_has_role('deputy', 'team', 'MEMBER WITH ADMIN OPTION')"), 't');
  });

  it('gets the privileges of its groups, whatever options their grants had @full', async () => {
    cluster().sql(
      'CREATE ROLE readers; CREATE ROLE a NOINHERIT IN ROLE readers; CREATE ROLE b; CREATE ROLE c',
    );
    if (cluster().version >= 16)
      cluster().sql(
        'GRANT readers TO b WITH INHERIT FALSE, SET FALSE; GRANT readers TO c WITH ADMIN TRUE, INHERIT FALSE, SET FALSE',
      );
    const memberOf = ['readers'];
    await converge(world(), [
      role({ name: 'a', inherit: true, memberOf }),
      role({ name: 'b', memberOf }),
      role({ name: 'c' }),
    ]);
    const query =
      "SELECT pg_has_role('a', 'readers', 'USAGE'), pg_has_role('b', 'readers', 'USAGE'), pg_has_role('c', 'readers', 'MEMBER')";
    assert.equal(cluster().sql(query), 't|t|f');
  });

  it('is never demoted or locked out if it is an administrator', async () => {
    const own = { name: 'admin', login: true, createDatabase: true, createRole: true, memberOf: ['ops'] };
    cluster().sql("CREATE ROLE standby REPLICATION; CREATE ROLE other PASSWORD 'other word'");
    for (const [task, error] of [
      [role({ name: 'postgres', password: 'new word' }), /declare superuser: true$/m],
      [
        managed({ name: 'admin', password: 'new word' }),
        /declare createDatabase: true, createRole: true, memberOf: \["ops"\]/,
      ],
      [managed({ name: 'ops' }), /group of the administrator.*memberOf: \["pg_monitor"\]/],
      [managed({ ...own, createRole: false }), /would lock itself out/],
      [managed({ ...own, expires: '2020-01-01' }), /would lock itself out/],
      [managed({ ...own, password: verifierOf('other') }), /set the password in plain text/],
      [managed({ name: 'standby' }), /can't revoke: declare replication: true/],
    ] as const)
      await refuses(world(), task, error);
    const declared = [
      role({ name: 'postgres', login: true, superuser: true }),
      managed({ ...own, password: 'admin-password' }),
    ];
    assert.deepEqual(changesIn(await world().change(declared)), []);
  });

  it('keeps its verifier out of the log, with any administrator', async () => {
    cluster().sql("ALTER ROLE admin SET log_statement = 'ddl'");
    await world().change([
      role({ name: 'quiet', password: 'word' }),
      managed({ name: 'silent', password: 'word' }),
    ]);
    cluster().sql('ALTER ROLE admin RESET log_statement');
    for (const name of ['quiet', 'silent']) {
      assert.equal(cluster().client(name, 'word'), name);
      assert.ok(!cluster().log.includes(verifierOf(name)));
    }
  });

  it('takes a SCRAM verifier as its password', async () => {
    cluster().sql(
      "SET password_encryption = 'scram-sha-256'; CREATE ROLE source LOGIN PASSWORD 'from a vault'",
    );
    const password = verifierOf('source');
    assert.deepEqual(changesIn(await world().change([role({ name: 'source', password })])), []);
    await converge(world(), [role({ name: 'copy', password }), managed({ name: 'managed', password })]);
    for (const name of ['copy', 'managed']) assert.equal(cluster().client(name, 'from a vault'), name);
  });

  it('has its password tested by a login, on a host without records', async () => {
    const password = "it's:a\\b ";
    const tasks = [
      managed({ name: 'web', password }),
      managed({ name: 'dormant', password, login: false }),
      managed({ name: 'full', password, connectionLimit: 0 }),
    ];
    await world().change(tasks);
    rmSync(records(), { recursive: true });
    const rerun = await world().change(tasks);
    assert.deepEqual([changesIn(rerun), rerun.said, rerun.roundTrips], [[], '', 1]);
    asAdmin("ALTER ROLE web PASSWORD 'by hand'; ALTER ROLE dormant PASSWORD NULL");
    assert.deepEqual(await converge(world(), tasks), ['password: another → set', 'password: another → set']);
    assert.equal(cluster().client('web', password), 'web');
    assert.doesNotMatch(cluster().log, /it''?s:a/);
  });

  it("is compared with the host's record if a login says nothing, also after a migration", async () => {
    const names = ['trusted', 'rejected', 'expired'];
    const tasks = (password: string) =>
      names.map((name) =>
        managed({ name, password, expires: name === 'expired' ? '2020-01-01' : undefined }),
      );
    await world().change(tasks('one'));
    assert.equal(world().sh(`stat -c %a ${records()} ${records()}/*`), '700\n600\n600\n600');
    rmSync(records(), { recursive: true });
    for (const name of [...names, 'source']) {
      const oid = name === 'source' ? '1' : cluster().sql(`SELECT '${name}'::regrole::oid`);
      cluster().sql(`SET ROLE admin; SELECT lo_from_bytea(0, '${verifierOf(name)}') AS object \\gset
        COMMENT ON LARGE OBJECT :object IS 'ts-play password verifier, version 1, role ${oid}'`);
    }
    asAdmin("DO 'BEGIN PERFORM lo_create(7); END'");
    assert.deepEqual(await converge(world(), tasks('one')), ['verifiers in large objects: present → absent']);
    assert.equal(cluster().sql('SELECT oid FROM pg_largeobject_metadata'), '7');
    const rotated = await world().change(tasks('two'));
    assert.deepEqual(changesIn(rotated), Array(3).fill('password: another → set'));
    assert.match((await world().change(tasks('two'))).said, /a login can't test some passwords/);
  });

  it("never takes a pooler's password for that of the server @full", async () => {
    const pooler = await Pooler.start(cluster());
    try {
      const server = { ...admin(), host: pooler.directory };
      const own = {
        name: 'admin',
        password: server.password,
        createDatabase: true,
        createRole: true,
        memberOf: ['ops'],
      };
      assert.deepEqual(await converge(world(), [role({ ...own, server })]), ['password: unknown → set']);
      await converge(world(), [
        role({ name: 'pooled', password: 'pooled word', server }),
        postgresDatabase({ name: 'pooled', owner: 'pooled', server }),
      ]);
      assert.equal(cluster().client('pooled', 'pooled word', 'CREATE SCHEMA own', 'pooled'), '');
    } finally {
      await pooler.stop();
    }
  });

  it('gets a database that sorts by its locale, if the default is ICU', async () => {
    // Before release 15, every database uses the C library.
    const { server, version } = cluster();
    const icu = version >= 15 ? "LOCALE_PROVIDER icu ICU_LOCALE 'en-US'" : "LOCALE 'C.UTF-8'";
    cluster().sql(`CREATE DATABASE next TEMPLATE template0 ${icu} IS_TEMPLATE true;
      ALTER DATABASE template0 RENAME TO original; ALTER DATABASE next RENAME TO template0;
      ${version >= 15 ? "UPDATE pg_database SET datcollversion = NULL WHERE datname = 'template0';" : ''}
      CREATE DATABASE icu TEMPLATE template0`);
    await converge(world(), [postgresDatabase({ name: 'bytes', locale: 'C', server })]);
    assert.equal(
      cluster().sql("SELECT string_agg(x, '' ORDER BY x) FROM unnest('{a,B,c}'::text[]) x", 'bytes'),
      'Bac',
    );
    await refuses(
      world(),
      postgresDatabase({ name: 'icu', locale: 'C', server }),
      /has the locale (en-US|C.UTF-8), which can't change/,
    );
  });
}

describe('a PostgreSQL role @ci', () => withEachRelease(tests));
