import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import {
  type PostgresServer,
  postgresDatabase,
  postgresExtension,
  postgresPrivileges,
  postgresRole,
  postgresSetting,
  postgresSql,
} from '../../../lib/extras/postgres/api.ts';
import { eachWorld } from '../../features/undo/world.ts';
import { type Cluster, withEachRelease } from './cluster.ts';
import { Pooler } from './pooler.ts';
import { converge } from './runs.ts';

const SESSION = `SELECT pg_backend_pid(), current_user, current_setting('search_path'),
  ARRAY(SELECT name FROM pg_settings WHERE source = 'session'), ARRAY(SELECT name FROM pg_prepared_statements)`;

function tests(cluster: () => Cluster): void {
  const world = eachWorld();

  describe('through PgBouncer', () => {
    let pooler: Pooler;
    let server: PostgresServer;
    before(async () => {
      cluster().sql("CREATE ROLE admin LOGIN SUPERUSER PASSWORD 'admin-password'; CREATE DATABASE shop");
      pooler = await Pooler.start(cluster());
      server = { host: pooler.directory, port: 5432, user: 'admin', password: 'admin-password' };
    });
    after(() => pooler.stop());

    it("leave the application's session as it was", async () => {
      const sessions = () =>
        ['postgres', 'shop'].map((name) =>
          cluster().client('admin', 'admin-password', SESSION, name, pooler.directory),
        );
      const before = sessions();
      assert.match(before.join(), /^\d+\|admin\|"\$user", public\|/);
      await converge(world(), [
        postgresRole({ name: 'ann', password: 'of ann', server }),
        postgresExtension({ name: 'pg_trgm', database: 'shop', server }),
        postgresPrivileges({
          role: 'ann',
          database: 'shop',
          objects: 'schema',
          privileges: ['USAGE'],
          server,
        }),
        postgresSetting({ name: 'work_mem', value: '5MB', server }),
        postgresSetting({ name: 'shop.region', value: 'north', server }),
        postgresSetting({ name: 'search_path', value: [], role: 'ann', server }),
      ]);
      assert.deepEqual(sessions(), before);
    });

    it('create a database with its contents, although PgBouncer has found it missing @full', async () => {
      await converge(world(), [
        postgresDatabase({ name: 'crm', server }),
        postgresExtension({ name: 'hstore', database: 'crm', server }),
      ]);
      assert.equal(
        cluster().client('admin', 'admin-password', "SELECT 'a=>1'::hstore -> 'a'", 'crm', pooler.directory),
        '1',
      );
    });
  });

  it('ignore the environment variables of libpq', async () => {
    const file = `${cluster().directory}/services`;
    writeFileSync(file, `[other]\nhost=${world().top}\n`);
    const env = { PGSERVICE: 'other', PGSERVICEFILE: file, PGOPTIONS: '-c transaction_read_only=on' };
    await converge(world(), [postgresRole({ name: 'staging', server: cluster().server }, { env })]);
    assert.equal(cluster().sql("SELECT to_regrole('staging')"), 'staging');
  });

  it("change a database that is read-only by default, except with users' SQL", async () => {
    cluster().sql('CREATE DATABASE frozen; ALTER DATABASE frozen SET default_transaction_read_only = on');
    const where = { database: 'frozen', server: cluster().server };
    await converge(world(), [
      postgresPrivileges({ role: 'PUBLIC', objects: 'schema', privileges: [], ...where }),
    ]);
    assert.equal(cluster().sql("SELECT has_schema_privilege('public', 'public', 'USAGE')", 'frozen'), 'f');
    const { said } = await world().play([postgresSql({ sql: 'CREATE TABLE t ()', always: true, ...where })]);
    assert.match(said, /read-only transaction/);
  });

  it("act as the administrator despite a database's default role", async () => {
    cluster().sql('CREATE ROLE app; CREATE DATABASE app; ALTER DATABASE app SET role = app');
    await converge(world(), [
      postgresExtension({ name: 'pageinspect', database: 'app', server: cluster().server }),
    ]);
    assert.equal(
      cluster().sql("SELECT extowner::regrole FROM pg_extension WHERE extname = 'pageinspect'", 'app'),
      'postgres',
    );
  });
}

describe('the connections of PostgreSQL tasks @ci', () => withEachRelease(tests));
