// Roles that leave a `pruned` block, with and without a record on the task's host.
import assert from 'node:assert/strict';
import { execSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { type PostgresServer, postgresRole, postgresSetting } from '../../../lib/extras/postgres/api.ts';
import {
  definePlay,
  definePlaybook,
  file,
  parseInventory,
  pruned,
  type Task,
  unpruned,
} from '../../../lib/index.ts';
import { eachWorld } from '../../features/undo/world.ts';
import { AS_OWNER, Cluster, withEachRelease } from './cluster.ts';
import { changesIn } from './runs.ts';

function tests(cluster: () => Cluster, programs: () => string): void {
  const world = eachWorld();
  const role = (name: string, server: PostgresServer = cluster().server) =>
    postgresRole({ name, password: 'pw', server }, { tags: [name] });
  const list = (name: string, roles: readonly string[], server?: PostgresServer, more = {}) =>
    pruned({ name, tasks: roles.map((each) => role(each, server)), ...more });
  const loseRecords = () => rmSync(`${world().top}/ts-play-pruned`, { recursive: true, force: true });
  const stateOf = (name: string, where = cluster()) =>
    where.sql(
      `SELECT CASE WHEN rolcanlogin THEN 'login' ELSE 'locked' END FROM pg_roles WHERE rolname = '${name}'`,
    ) || 'absent';
  const on = async (host: string) => ({
    inventory: await parseInventory(
      `all: { hosts: { ${host}: { ansible_connection: local } } }`,
      'hosts.yml',
    ),
  });
  const assertSettled = async (tasks: readonly Task[]) => {
    const again = await world().change(tasks);
    assert.deepEqual([changesIn(again), again.said, again.roundTrips], [[], '', 1]);
  };

  it('locks a role that it has not created each time it leaves, and drops it with adopt', async () => {
    cluster().sql("CREATE ROLE old LOGIN PASSWORD 'pw'; COMMENT ON ROLE old IS 'ours'");
    for (const _ of [1, 2]) {
      await world().change(list('a', ['a1', 'old']));
      assert.equal(cluster().client('old', 'pw'), 'old');
      await world().change(list('a', ['a1']));
      assert.match(cluster().client('old', 'pw'), /not permitted to log in/);
    }
    await assertSettled(list('a', ['a1']));
    assert.equal(cluster().sql("SELECT shobj_description('old'::regrole, 'pg_authid')"), 'ours');
    await world().change(list('a', ['a1'], undefined, { adopt: true }));
    assert.equal(stateOf('old'), 'absent');
    await world().change(list('a', []));
    assert.equal(cluster().sql("SELECT count(*) FROM pg_roles WHERE rolname LIKE 'ts-play:%'"), '0');
  });

  it('ends the access of an open session on a standby, and removes a role after the promotion', async () => {
    const db1 = await on('db1');
    await world().change(list('b', ['b1', 'b2', 'b3']), db1);
    cluster().sql(`CREATE ROLE analysts; CREATE TABLE by_group AS SELECT 1; CREATE TABLE direct AS SELECT 2 AS n; CREATE TABLE scratch ();
      GRANT SELECT ON by_group TO analysts; GRANT analysts TO b3; GRANT SELECT (n) ON direct TO b3;
      ALTER DEFAULT PRIVILEGES GRANT SELECT ON TABLES TO b3; ALTER TABLE scratch OWNER TO b3; ALTER ROLE b3 SUPERUSER`);
    const standby = cluster().standby();
    const session = spawn('psql', ['-XwqAt', '-h', standby.directory, '-U', 'b3', 'postgres'], {
      env: { ...process.env, PGPASSWORD: 'pw' },
    });
    const ask = async (query: string) => {
      session.stdin.write(`${query};\n`);
      return String(await once(session.stdout, 'data')).trim();
    };
    const access =
      "SELECT has_table_privilege('by_group', 'SELECT'), has_column_privilege('direct', 'n', 'SELECT')";
    try {
      assert.equal(await ask(access), 't|t');
      const { said, events } = await world().change(list('b', ['b1', 'b2']), db1);
      assert.match(
        said,
        /^[^\n]*"b3".* stays because .*postgresOwner\(\{ database, owner, from: "b3" \}\)[^\n]*$/,
      );
      assert.ok(!events.some((event) => event.type === 'task' && /b3.*absent/.test(event.task)));
      const position = cluster().sql('SELECT pg_current_wal_lsn()');
      standby.sql(
        `DO 'BEGIN FOR n IN 1..300 LOOP EXIT WHEN pg_last_wal_replay_lsn() >= ''${position}''; PERFORM pg_sleep(0.1); END LOOP; END'`,
      );
      assert.equal(await ask(access), 'f|f');
      assert.equal(cluster().sql('SELECT count(*) FROM pg_default_acl'), '0');

      loseRecords();
      await world().change(list('b', ['b1', 'b2'], standby.server));
      loseRecords();
      standby.control('promote');
      const rest = list('b', ['b1'], standby.server);
      const drift = await world().play(rest, { drift: true });
      assert.ok(
        drift.events.some(
          (event) => event.type === 'task' && event.status === 'would change' && /b2/.test(event.task),
        ),
      );
      assert.equal(stateOf('b2', standby), 'login');
      await world().change(rest);
      assert.deepEqual([stateOf('b1', standby), stateOf('b2', standby)], ['login', 'absent']);
      await assertSettled(rest);
      standby.sql('DROP TABLE scratch');
      await world().change(rest);
      assert.equal(stateOf('b3', standby), 'absent');
    } finally {
      session.kill();
      standby.remove();
    }
  });

  it('works from a new host for an administrator who is no superuser, and leaves it no membership @full', async () => {
    cluster().sql("CREATE ROLE admin LOGIN CREATEROLE PASSWORD 'pw'");
    writeFileSync(world().at('pgpass'), '*:*:*:admin:pw\n', { mode: 0o600 });
    const server = { ...cluster().server, user: 'admin', passwordFile: world().at('pgpass') };
    const app = role('c_app', server);
    await world().change([app, ...list('c', ['c1', 'c2'], server)]);
    cluster().sql(`CREATE TABLE c_data (); ALTER TABLE c_data OWNER TO c_app; GRANT SELECT ON c_data TO c1, c2;
      CREATE TABLE c_own (); ALTER TABLE c_own OWNER TO c2`);
    const groups = () =>
      cluster().sql("SELECT count(*) FROM pg_roles WHERE pg_has_role('admin', oid, 'USAGE')");
    loseRecords();
    assert.match((await world().play([app, ...list('c', [], server)])).said, /more than maxRemoved/);
    assert.equal(stateOf('c1'), 'login');
    await world().change([app, ...list('c', [], server, { maxRemoved: 2 })]);
    assert.deepEqual([stateOf('c1'), stateOf('c2'), groups()], ['absent', 'locked', '1']);
    assert.equal(cluster().sql("SELECT has_table_privilege('c2', 'c_data', 'SELECT')"), 'f');
  });

  it('follows the primary within a play, and keeps the lists of its hosts apart @full', async () => {
    const hosts = await on('db1: { ansible_connection: local }, db2');
    const run = (byHost: Readonly<Record<string, readonly Task[]>>) =>
      world().run(
        definePlaybook({
          plays: [definePlay({ name: 'p', hosts: 'all', tasks: ({ name }) => byHost[name] ?? [] })],
        }),
        hosts,
      );
    for (const _ of [1, 2]) {
      const { exitCode, said } = await run({ db1: list('i', ['i1']), db2: list('i', ['i2']) });
      assert.deepEqual([exitCode, said, stateOf('i1'), stateOf('i2')], [0, '', 'login', 'login']);
      loseRecords();
    }
    await run({ db1: list('j', ['j1', 'j2']) });
    const standby = cluster().standby();
    try {
      standby.control('promote');
      loseRecords();
      await run({ db2: list('j', ['j1'], standby.server) });
      assert.deepEqual([stateOf('j1', standby), stateOf('j2', standby)], ['login', 'absent']);
    } finally {
      standby.remove();
    }
  });

  describe('of a block that follows the primary', () => {
    let servers: Cluster[] = [];
    afterEach(() => {
      for (const server of servers) server.remove();
      servers = [];
    });
    const started = (server: Cluster) => {
      servers.push(server);
      return server;
    };
    const logins = (names: readonly string[], { server }: Cluster, ...more: readonly Task[]) =>
      pruned({
        name: 'logins',
        adopt: true,
        tasks: [
          names.map((name) => role(name, server)),
          postgresSetting({ role: 'app', name: 'work_mem', value: '8MB', server }),
          more,
        ],
      });
    const run = async (primary: string, tasks: readonly Task[], options = {}) => {
      const other = (name: string) => file({ path: world().at(name), content: '' }, { tags: ['other'] });
      const plays = [
        definePlay({ name: 'all', hosts: 'all', tasks: ({ name }) => [other(name)] }),
        definePlay({ name: 'primary', hosts: primary, tasks }),
      ];
      const hosts = await on('db1: { ansible_connection: local }, db2');
      const { exitCode, said } = await world().run(definePlaybook({ name: 'site', plays }), {
        ...hosts,
        ...options,
      });
      return `${exitCode} ${said}`.trim();
    };
    const LOST = /^2 .*has resources of pruned "logins", including PostgreSQL role/s;

    it('is no leftover on the former primary, and is locked after a switch back @full', async () => {
      const first = started(new Cluster(programs()));
      assert.equal(await run('db1', logins(['app', 'ann', 'bob', 'eve'], first)), '0');
      const second = started(first.standby());
      const moved = logins(['app', 'ann', 'bob', 'eve'], second);
      assert.equal(await run('db2', moved, { check: true }), '0');
      first.control('stop');
      second.control('promote');
      for (const options of [{}, { drift: true }, { tags: ['other'] }, { limit: 'db1' }])
        assert.equal(await run('db2', moved, options), '0', JSON.stringify(options));
      assert.match(await run('db2', [], { limit: 'db2' }), LOST);
      assert.match(await run('db2', []), LOST);
      const released = [...logins(['app', 'ann'], second), role('eve', second.server)];
      assert.equal(await run('db2', released), '0');
      assert.equal(stateOf('bob', second), 'absent');

      // The third server takes the address of the first, for which db1 still has records.
      const third = started(second.standby());
      third.control('promote');
      third.control('stop');
      rmSync(first.data, { recursive: true });
      renameSync(third.data, first.data);
      first.control('start', `-k ${first.directory}`);
      for (const options of [{}, { drift: true }])
        assert.equal(await run('db1', logins(['app'], first), options), '0');
      assert.deepEqual(
        ['app', 'ann', 'eve'].map((name) => stateOf(name, first)),
        ['login', 'absent', 'login'],
      );
    });

    it('is a leftover if it has a setting that each server keeps for itself @full', async () => {
      const first = started(new Cluster(programs()));
      const own = ({ server }: Cluster) => postgresSetting({ name: 'work_mem', value: '9MB', server });
      assert.equal(await run('db1', logins(['app'], first, own(first))), '0');
      const second = started(first.standby());
      second.control('promote');
      assert.match(await run('db2', logins(['app'], second, own(second))), LOST);
    });

    it('is a leftover if the other host has a clone, or the block has more than roles @full', async () => {
      const first = started(new Cluster(programs()));
      const clone = started(first.standby());
      clone.control('stop');
      rmSync(`${clone.data}/standby.signal`);
      clone.control('start');
      await run('db1', logins(['app'], first));
      assert.match(await run('db2', logins(['app'], clone)), LOST);

      await run('db1', logins(['app'], first, file({ path: world().at('pgpass'), content: '' })));
      const second = started(first.standby());
      second.control('promote');
      assert.match(await run('db2', logins(['app'], second), { confirmRemoval: 'logins' }), LOST);
    });
  });

  it('finds a role in a restored dump @full', async () => {
    await world().change(list('d', ['d1', 'd2']));
    const restored = new Cluster(programs());
    try {
      const dumpAll = `${AS_OWNER}${programs()}/pg_dumpall --roles-only -h ${cluster().directory} -U postgres`;
      restored.sql(execSync(dumpAll, { cwd: '/', encoding: 'utf8' }).replace('CREATE ROLE postgres;', ''));
      loseRecords();
      await world().change(list('d', ['d1'], restored.server), await on('db3'));
      assert.deepEqual([stateOf('d1', restored), stateOf('d2', restored)], ['login', 'absent']);
    } finally {
      restored.remove();
    }
  });

  it('keeps roles that move, and fails a partial run, without records @full', async () => {
    await world().change(list('e', ['e1', 'e2', 'e3', 'e4']));
    loseRecords();
    const moved = [...list('e', ['e1', 'e4']), ...list('f', ['e2']), ...unpruned(role('e3'))];
    await world().change(moved);
    loseRecords();
    const partial = await world().play([...list('e', ['e1', 'e5']), ...list('f', ['e2'])], { tags: ['e1'] });
    assert.match(partial.said, /keeps PostgreSQL role e4 at \S+ until/);
    assert.equal(partial.exitCode, 2);
    loseRecords();
    await world().change([...list('e', ['e1']), ...list('f', [])]);
    assert.deepEqual(
      ['e1', 'e2', 'e3', 'e4'].map((name) => stateOf(name)),
      ['login', 'absent', 'login', 'absent'],
    );
  });

  it('records the roles of a step that fails later @full', async () => {
    const failing = postgresRole({ name: 'g0', memberOf: ['missing'], server: cluster().server });
    assert.equal((await world().play([...list('g', ['g1', 'g2']), failing])).exitCode, 2);
    loseRecords();
    await world().change(list('g', ['g1']));
    assert.equal(stateOf('g2'), 'absent');
  });

  it('leaves the roles of another project alone, and asks before it takes those of another host @full', async () => {
    const run = (project: string, roles: readonly string[], options = {}) => {
      mkdirSync(world().at(project), { recursive: true });
      writeFileSync(world().at(`${project}/package.json`), JSON.stringify({ name: project }));
      writeFileSync(world().at(`${project}/site.ts`), '');
      loseRecords();
      const playbook = definePlaybook({ plays: [{ name: 'p', hosts: 'all', tasks: list('h', roles) }] });
      return world().run(playbook, { playbookName: world().at(`${project}/site.ts`), ...options });
    };
    assert.deepEqual([(await run('shop', ['h1'])).exitCode, (await run('crm', ['h2'])).exitCode], [0, 0]);
    const staging = await on('staging');
    assert.match(
      (await run('shop', ['h3'], staging)).said,
      /would remove what the inventory host here has listed/,
    );
    assert.deepEqual(
      ['h1', 'h2', 'h3'].map((name) => stateOf(name)),
      ['login', 'login', 'absent'],
    );
    await run('shop', ['h3'], { ...staging, confirmRemoval: 'h' });
    assert.deepEqual(
      ['h1', 'h2', 'h3'].map((name) => stateOf(name)),
      ['absent', 'login', 'login'],
    );
  });
}

describe('a PostgreSQL role that leaves pruned @ci', () => withEachRelease(tests));
