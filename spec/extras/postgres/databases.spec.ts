import assert from 'node:assert/strict';
import {
  type PostgresPrivilegesWant,
  postgresDatabase,
  postgresExtension,
  postgresPrivileges,
  postgresRole,
  postgresSetting,
} from '../../../lib/extras/postgres/api.ts';
import { command, pruned, sh } from '../../../lib/index.ts';
import { eachWorld } from '../../features/undo/world.ts';
import { type Cluster, withEachRelease } from './cluster.ts';
import { changesIn, converge, refuses } from './runs.ts';

function tests(cluster: () => Cluster): void {
  const world = eachWorld();
  const grant = (want: Partial<PostgresPrivilegesWant>) =>
    postgresPrivileges({
      role: 'reader',
      database: 'shop',
      objects: 'tables',
      privileges: [],
      server: cluster().server,
      ...want,
    });

  before(() => {
    cluster().sql(
      "CREATE ROLE shop; CREATE ROLE lead; CREATE ROLE reader LOGIN PASSWORD 'r'; CREATE DATABASE shop OWNER shop",
    );
    const objects = `SET ROLE shop; CREATE TABLE orders (id serial) PARTITION BY LIST (id);
      CREATE TABLE rest PARTITION OF orders DEFAULT; CREATE VIEW recent AS TABLE orders`;
    cluster().sql(objects, 'shop');
  });

  it('predict their changes in a new database, and keep any name as text', async () => {
    const { server } = cluster();
    const [name, database] = [`-a'b"c\\d\n\\! :x;é`, 'postgresql://x/y?a=b "c\n'];
    const tasks = [
      postgresRole({ name, password: 'open sesame', server }),
      postgresDatabase({ name: database, encoding: 'utf-8', locale: 'POSIX', server }),
      grant({ role: 'PUBLIC', database, objects: 'database', privileges: [] }),
      grant({ role: name, database, objects: 'database', privileges: ['connect'] }),
      grant({ role: name, database, objects: 'future sequences', createdBy: name, privileges: ['USAGE'] }),
      postgresExtension({ name: 'pg_trgm', database, server }),
    ];
    assert.deepEqual((await converge(world(), tasks)).slice(3), [
      'database: absent → present',
      'encoding: utf-8',
      'locale: POSIX',
      'CONNECT: granted → revoked',
      'TEMPORARY: granted → revoked',
      'CONNECT: missing → granted',
      'USAGE: missing → granted',
      'extension: absent → present',
    ]);
    assert.equal(cluster().client(name, 'open sesame', "SELECT public.similarity('a', 'a')", database), '1');
    assert.match(cluster().client('reader', 'r', 'SELECT 1', database), /permission denied/);
  });

  it('grant exactly the listed privileges on all tables, and undo restores each grant', async () => {
    const byHand = `GRANT UPDATE ON recent TO reader WITH GRANT OPTION; GRANT DELETE ON rest TO lead WITH GRANT OPTION;
      SET ROLE lead; GRANT DELETE ON rest TO reader`;
    cluster().sql(byHand, 'shop');
    const acl =
      "SELECT relname, item FROM pg_class, unnest(relacl::text[]) item WHERE item LIKE 'reader=%' ORDER BY 1, 2";
    const before = cluster().sql(acl, 'shop');
    assert.deepEqual(changesIn(await world().change([grant({ privileges: ['SELECT'] })])), [
      'DELETE: granted on 1 of 3 tables (rest) → revoked',
      'SELECT: missing on 3 of 3 tables (orders, recent, rest) → granted',
      'UPDATE: granted on 1 of 3 tables (recent) → revoked',
    ]);
    assert.equal(
      cluster().sql(acl, 'shop'),
      'orders|reader=r/shop\nrecent|reader=r/shop\nrest|reader=r/shop',
    );
    assert.equal((await world().undo()).exitCode, 0);
    assert.equal(cluster().sql(acl, 'shop'), before);
  });

  it("take the meaning of ALL from the server, and never revoke an owner's privileges", async () => {
    const changes = await converge(world(), [grant({ role: 'lead', privileges: ['ALL'] })]);
    assert.equal(changes.join().includes('MAINTAIN'), cluster().version >= 17);
    const owner = await world().change([grant({ role: 'shop', privileges: ['SELECT'] })]);
    assert.deepEqual(changesIn(owner), []);
    assert.match(owner.said, /keeps further privileges as the owner/);
    await refuses(world(), grant({ privileges: ['CONNECT'] }), /no privilege CONNECT for tables/);
    await refuses(world(), grant({ schema: 'pubic' }), /has no schema pubic/);
  });

  it('cover future tables, and revoke their privileges when they leave pruned', async () => {
    cluster().sql('CREATE SCHEMA later AUTHORIZATION shop; GRANT USAGE ON SCHEMA later TO reader', 'shop');
    const read = { schema: 'later', privileges: ['SELECT'] };
    const list = (isListed: boolean) =>
      pruned({
        name: 'access',
        maxRemoved: 1,
        tasks: [isListed && [grant(read), grant({ ...read, objects: 'future tables', createdBy: 'shop' })]],
      });
    const createAndRead = (table: string) => {
      cluster().sql(`SET ROLE shop; CREATE TABLE IF NOT EXISTS later.${table} AS SELECT 7`, 'shop');
      return cluster().client('reader', 'r', `TABLE later.${table}`, 'shop');
    };
    await world().change(list(true), { undo: false });
    assert.equal(createAndRead('one'), '7');
    await world().change(list(false), { undo: false });
    for (const table of ['one', 'two']) assert.match(createAndRead(table), /permission denied for table/);
  });

  it('refuse another encoding or locale, undo a new owner, and drop only on request', async () => {
    const { server } = cluster();
    cluster().sql('CREATE DATABASE old');
    await refuses(
      world(),
      postgresDatabase({ name: 'old', owner: 'shop', encoding: 'LATIN1', server }),
      /has the encoding UTF8/,
    );
    await refuses(world(), postgresDatabase({ name: 'old', locale: 'C.UTF-8', server }), /has the locale C,/);
    const facts = () =>
      cluster().sql("SELECT datdba::regrole, datconnlimit FROM pg_database WHERE datname = 'old'");
    cluster().sql('GRANT CREATE ON DATABASE old TO shop');
    await world().change([postgresDatabase({ name: 'old', owner: 'shop', connectionLimit: 3, server })]);
    assert.equal(facts(), 'shop|3');
    await world().undo();
    assert.equal(facts(), 'postgres|-1');
    assert.equal(cluster().sql("SELECT has_database_privilege('shop', 'old', 'CREATE')"), 't');
    await world().change([postgresDatabase({ name: 'old', state: 'absent', server })]);
    assert.equal(facts(), '');
    assert.match((await world().undo()).said, /database old .*absent/);
  });

  it('find a database whose name its own encoding would change', async () => {
    const { server } = cluster();
    cluster().sql('CREATE DATABASE "café" ENCODING LATIN1 TEMPLATE template0');
    await world().change([postgresExtension({ name: 'plpgsql', database: 'café', state: 'absent', server })]);
    assert.equal(cluster().sql('TABLE pg_extension', 'café'), '');
  });

  it('read the catalog with one connection for the server and one for each database', async () => {
    const { server } = cluster();
    const names = Array.from({ length: 100 }, (_, n) => `many${n}`);
    cluster().sql(names.map((name) => `CREATE ROLE ${name};`).join(''));
    const tasks = names.flatMap((name) => [postgresRole({ name, server }), grant({ role: name })]);
    const start = cluster().log.length;
    const played = await world().change([...tasks, postgresDatabase({ name: 'shop', server })]);
    assert.deepEqual([changesIn(played), played.roundTrips], [[], 1]);
    assert.equal(
      cluster()
        .log.slice(start)
        .match(/SET LOCAL search_path/g)?.length,
      2,
    );
  });

  it('never take a failed connection for an absent object', async () => {
    const server = { ...cluster().server, port: 1 };
    const absent = postgresDatabase({ name: 'shop', state: 'absent', server });
    await refuses(world(), absent, /can't read the catalog.*connection to server/);
    assert.equal((await world().play([absent], { check: true })).exitCode, 2);
    const install = command({ run: sh`true`, creates: world().at('server') }, { title: 'install' });
    assert.match(
      JSON.stringify((await world().change([install, absent], { check: true })).events),
      /may depend on \\"install/,
    );
    const later = [postgresRole({ name: 'web', password: 'word', server }), grant({ server })];
    const { events } = await world().change([install, absent, ...later], { check: true });
    const reasons = events.flatMap((event) => (event.type === 'task' && event.reason) || []);
    assert.match(reasons[0] ?? '', /no server answers/);
    assert.deepEqual(reasons.slice(1), Array(2).fill(`for the same reason as "${absent.title}"`));
    cluster().sql('CREATE DATABASE closed ALLOW_CONNECTIONS false');
    const extension = postgresExtension({
      name: 'plpgsql',
      database: 'closed',
      state: 'absent',
      server: cluster().server,
    });
    await refuses(world(), extension, /can't connect to the database closed/);
  });

  it('only read on a standby, whose settings can still change', async () => {
    const standby = cluster().standby();
    try {
      const { server } = standby;
      await world().change([
        postgresRole({ name: 'reader', password: 'r', server }),
        postgresSetting({ name: 'work_mem', value: '9MB', server }),
      ]);
      assert.equal(standby.sql('SHOW work_mem'), '9MB');
      await refuses(
        world(),
        postgresRole({ name: 'reader', login: false, server }),
        /is a standby, so it can't change login/,
      );
    } finally {
      standby.remove();
    }
  });
}

describe('databases, extensions and privileges @ci', () => withEachRelease(tests));
