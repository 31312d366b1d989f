import assert from 'node:assert/strict';
import {
  type PostgresSettingWant,
  postgresDatabase,
  postgresRole,
  postgresSetting,
} from '../../../lib/extras/postgres/api.ts';
import { pruned } from '../../../lib/index.ts';
import { eachWorld } from '../../features/undo/world.ts';
import { type Cluster, withEachRelease } from './cluster.ts';
import { changesIn, converge, refuses } from './runs.ts';

function tests(cluster: () => Cluster): void {
  const world = eachWorld();
  const setting = (want: PostgresSettingWant) => postgresSetting({ server: cluster().server, ...want });
  const shown = (name: string, database = 'shop') =>
    cluster().client('App', 'word', `SHOW ${name}`, database);

  it('applies to the sessions of a new role, of a new database, and of both', async () => {
    const { server } = cluster();
    await converge(world(), [
      postgresRole({ name: 'App', password: 'word', server }),
      postgresDatabase({ name: 'shop', server }),
      setting({ name: 'statement_timeout', value: '30s', role: 'App' }),
      setting({ name: 'statement_timeout', value: '1min', role: 'App', database: 'shop' }),
      setting({ name: 'search_path', value: ['$user', 'My, App', 'public'], database: 'shop' }),
      setting({ name: 'DateStyle', value: 'german, dmy', database: 'shop' }),
      setting({ name: 'shop.note', value: "a=b, 'c' \\", role: 'App' }),
    ]);
    assert.deepEqual(
      ['statement_timeout', 'search_path', 'datestyle', 'shop.note'].map((name) => shown(name)),
      ['1min', '"$user", "My, App", public', 'German, DMY', "a=b, 'c' \\"],
    );
    assert.deepEqual(
      [shown('statement_timeout', 'postgres'), cluster().sql('SHOW statement_timeout')],
      ['30s', '0'],
    );
    const same = await world().change([
      setting({ name: 'statement_timeout', value: 30000, role: 'App' }),
      setting({ name: 'search_path', value: '"$user","My, App",PUBLIC', database: 'shop' }),
      setting({ name: 'work_mem', state: 'absent', role: 'nobody' }),
    ]);
    assert.deepEqual(changesIn(same), []);
  });

  it('is undone, and removed', async () => {
    await world().change([
      setting({ name: 'search_path', value: [], database: 'shop' }),
      setting({ name: 'statement_timeout', state: 'absent', role: 'App', database: 'shop' }),
      setting({ name: 'work_mem', value: '9MB', role: 'App' }),
    ]);
    const seen = () => ['search_path', 'statement_timeout', 'work_mem'].map((name) => shown(name));
    assert.deepEqual(seen(), ['', '30s', '9MB']);
    assert.equal((await world().undo()).exitCode, 0);
    assert.deepEqual(seen(), ['"$user", "My, App", public', '1min', '4MB']);
  });

  it('is reset when it leaves pruned, also after its role is gone', async () => {
    cluster().sql('CREATE ROLE gone');
    const tasks = ['App', 'gone'].map((role) => setting({ name: 'work_mem', value: '9MB', role }));
    await world().change(pruned({ name: 'settings', tasks }));
    cluster().sql('DROP ROLE gone');
    await world().change(pruned({ name: 'settings', maxRemoved: 2, tasks: [] }));
    assert.equal(shown('work_mem'), '4MB');
  });

  it('changes nothing for an invalid task', async () => {
    const role = 'App';
    await refuses(world(), setting({ name: 'work_mem', value: '1MB', role: 'ap' }), /has no role ap/);
    await refuses(world(), setting({ name: 'work_men', value: '1MB', role }), /did you mean "work_mem"/);
    await refuses(world(), setting({ name: 'work_mem', value: '1mb', role }), /write a number/);
    await refuses(world(), setting({ name: 'max_connections', value: 9, role }), /remove role and database/);
    await refuses(world(), setting({ name: 'role', value: 'shpo', role }), /has no role shpo/);
    const { said } = await world().play([setting({ name: 'role', value: 'pg_monitor', role })]);
    assert.match(said, /add pg_monitor to its memberOf/);
    await world().change([setting({ name: 'role', state: 'absent', role })]);
    const library = setting({ name: 'session_preload_libraries', value: ['auto_explian'], role });
    assert.match((await world().play([library])).said, /auto_explian/);
    const plugin = setting({ name: 'local_preload_libraries', value: 'auto_explain', database: 'shop' });
    for (const check of [true, false])
      assert.match((await world().play([plugin], { check })).said, /plugins\/auto_explain/);
    assert.equal(shown('work_mem'), '4MB');
    await converge(world(), [
      setting({ name: 'session_preload_libraries', value: ['auto_explain', 'pg_trgm'], role }),
    ]);
  });

  it('needs no superuser, where PostgreSQL permits the change', async () => {
    cluster().sql("CREATE ROLE admin LOGIN CREATEROLE CREATEDB PASSWORD 'word'");
    cluster().client('admin', 'word', 'CREATE ROLE made');
    cluster().sql('CREATE DATABASE other OWNER made');
    const server = { ...cluster().server, user: 'admin', password: 'word' };
    const want = { name: 'lock_timeout', value: '2s', server };
    await converge(world(), [setting({ ...want, role: 'made' }), setting({ ...want, database: 'other' })]);
    assert.equal(cluster().sql('SHOW lock_timeout', 'other'), '2s');
    assert.equal(cluster().sql("SELECT pg_has_role('admin', 'made', 'USAGE')"), 'f');
    await refuses(world(), setting({ ...want, role: 'postgres' }), /can't change the settings of the role/);
    await refuses(
      world(),
      setting({ ...want, database: 'shop' }),
      /can't change the settings of the database/,
    );
    await refuses(
      world(),
      setting({ name: 'log_statement', value: 'all', role: 'made', server }),
      /only a superuser/,
    );
  });
}

describe('postgresSetting for a role or database @ci', () => withEachRelease(tests));
