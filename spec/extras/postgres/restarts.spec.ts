import assert from 'node:assert/strict';
import { appendFileSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import {
  type PostgresServer,
  type PostgresSettingWant,
  postgresSetting,
} from '../../../lib/extras/postgres/api.ts';
import { action, file, type Handler, sh, type TaskHandler } from '../../../lib/index.ts';
import { eachWorld, IS_ROOT } from '../../features/undo/world.ts';
import { type Cluster, withEachRelease } from './cluster.ts';
import { changesIn, converge, refuses } from './runs.ts';

/** No interface has this address, which only a real start shows. */
const FOREIGN = '192.0.2.1';

function tests(cluster: () => Cluster): void {
  const world = eachWorld();
  const setting = (
    name: string,
    value: PostgresSettingWant['value'],
    notify?: Handler | TaskHandler,
    server: PostgresServer = cluster().server,
  ) =>
    postgresSetting({ name, value, state: value === undefined ? 'absent' : 'present', server }, { notify });
  const restart = (of = cluster()): Handler => ({
    name: 'restart',
    script: sh`sh -c ${of.controlCommand('restart')}`,
  });
  const running = () =>
    cluster().sql(
      "SELECT current_setting('max_connections'), current_setting('listen_addresses'), current_setting('cluster_name')",
    );

  async function takesBack(handler: Handler | TaskHandler, server = cluster().server): Promise<void> {
    const good = [
      setting('max_connections', 50, handler, server),
      setting('cluster_name', "it's \\", handler, server),
    ];
    await world().change(good);
    const bad = [
      setting('max_connections', 60, handler, server),
      setting('cluster_name', undefined, handler, server),
      setting('listen_addresses', [FOREIGN], handler, server),
    ];
    const { exitCode, said } = await world().play(bad);
    assert.match(said, /could not create any TCP\/IP sockets/);
    assert.match(said, /runs with the previous cluster_name, listen_addresses, max_connections again/);
    assert.deepEqual([exitCode, running()], [2, "50||it's \\"]);
    assert.ok(changesIn(await world().change(bad, { check: true })).includes('value: 50 → 60'));
    assert.deepEqual(changesIn(await world().change(good)), []);
  }

  it('restores all settings of a failed restart, and starts the server', () => takesBack(restart()));

  it('restarts no server whose pg_hba.conf is broken', async () => {
    const path = join(cluster().data, 'pg_hba.conf');
    const [rules, before] = [readFileSync(path), running()];
    appendFileSync(path, 'local all all scarm\n');
    const said = [];
    for (const check of [true, false])
      said.push((await world().play([setting('max_connections', 71, restart())], { check })).said);
    writeFileSync(path, rules);
    for (const each of said) assert.match(each, /line 4 of pg_hba.conf \(.*scarm/);
    assert.equal(running(), before);
  });

  it('corrects a timeout that cancels all other queries @full', async () => {
    await world().change([setting('statement_timeout', 20)]);
    assert.throws(() => cluster().sql('SELECT pg_sleep(0.1)'), /statement timeout/);
    await converge(world(), [setting('statement_timeout', undefined)]);
    assert.equal(cluster().sql('SHOW statement_timeout'), '0');
  });

  it('does so if an earlier task notifies the same handler @full', async () => {
    const other = (content: string) => file({ path: world().at('other'), content }, { notify: restart() });
    const before = running();
    const { said } = await world().play([other('1'), setting('listen_addresses', FOREIGN, restart())]);
    assert.match(said, /runs with the previous listen_addresses/);
    assert.equal(running(), before);
    const started = () => cluster().sql('SELECT pg_postmaster_start_time()');
    const first = started();
    await world().change([other('2'), setting('listen_addresses', undefined, restart())]);
    assert.notEqual(started(), first);
  });

  it('does so if the handler hides the failure @full', () =>
    takesBack({ name: 'restart', script: sh`${restart().script} || true` }));

  it('does so for a handler with tasks @full', () =>
    takesBack({ name: 'steps', tasks: [action({ title: 'restart', run: restart().script })] }));

  it("does so with the administrator's password @full", () => {
    cluster().sql("CREATE ROLE chief LOGIN SUPERUSER PASSWORD 'word'");
    return takesBack(restart(), { ...cluster().server, user: 'chief', password: 'word' });
  });

  it('does so for a handler of an earlier run, and lets undo restore the other settings @full', async () => {
    const bad = [setting('work_mem', '7MB'), setting('listen_addresses', FOREIGN, restart())];
    await world().play([...bad, action({ title: 'fail', run: sh`false` })]);
    assert.match(
      (await world().play([setting('temp_buffers', '9MB'), ...bad])).said,
      /runs with the previous listen_addresses/,
    );
    const undone = await world().undo();
    assert.equal(undone.exitCode, 0, undone.said);
    assert.equal(
      cluster().sql("SELECT current_setting('temp_buffers'), current_setting('listen_addresses')"),
      '8MB|',
    );
  });

  it('lets undo restore the file of a task with the option as @full', async () => {
    const path = join(cluster().data, 'postgresql.auto.conf');
    const found = () => [readFileSync(path, 'utf8'), statSync(path).uid];
    const [before, as] = [found(), IS_ROOT ? 'postgres' : userInfo().username];
    await world().change([
      postgresSetting({ name: 'work_mem', value: '11MB', server: cluster().server }, { as }),
    ]);
    assert.notDeepEqual(found(), before);
    await world().undo();
    assert.deepEqual(found(), before);
  });

  it('leaves no handler pending after a refusal @full', async () => {
    assert.equal((await world().play([setting('wal_level', 'minimal', restart())])).exitCode, 2);
    await world().change([setting('lock_timeout', 0)]);
  });

  it('writes the previous value back if no session can start @full', async () => {
    await converge(world(), [setting('local_preload_libraries', undefined)]);
    const { said } = await world().play([setting('local_preload_libraries', ['missing'])]);
    assert.match(said, /has the previous local_preload_libraries again, because a new session fails/);
    assert.equal(cluster().sql('SHOW local_preload_libraries'), '');
  });

  it('writes lists as the server wants them @full', async () => {
    const plugins = cluster().sql("SELECT name FROM pg_settings WHERE name = 'output_plugin_libraries'");
    const lists = {
      log_destination: [['stderr', 'csvlog'], 'stderr, csvlog'],
      ...(plugins && { [plugins]: [['pgoutput', 'wal2json'], 'pgoutput, wal2json'] }),
      ssl_ecdh_curve: ['secp384r1', 'secp384r1'],
    } as const;
    await converge(
      world(),
      Object.entries(lists).map(([name, [value]]) => setting(name, value)),
    );
    for (const [name, [, shown]] of Object.entries(lists)) assert.equal(cluster().sql(`SHOW ${name}`), shown);
    const directories = [cluster().directory, cluster().data];
    await converge(world(), [setting('unix_socket_directories', directories, restart())]);
    const quote = Number(cluster().sql('SHOW server_version_num')) >= 140_000 ? '"' : '';
    assert.equal(
      cluster().sql('SHOW unix_socket_directories'),
      directories.map((each) => quote + each + quote).join(', '),
    );
    await converge(world(), [
      setting('unix_socket_directories', undefined, restart()),
      setting('ssl_ecdh_curve', undefined),
    ]);
  });

  it('refuses a change while the files have an error, or forbid ALTER SYSTEM @full', async () => {
    const path = join(cluster().data, 'postgresql.conf');
    const before = readFileSync(path);
    appendFileSync(path, "work_mem = '1\n");
    await refuses(
      world(),
      setting('work_mem', '3MB'),
      /can't load its configuration \(syntax error in .*postgresql.conf:\d+/,
    );
    writeFileSync(path, `${before}allow_alter_system = off\n`);
    cluster().sql('SELECT pg_reload_conf()');
    await refuses(
      world(),
      setting('work_mem', '3MB'),
      cluster().version < 17 ? /unrecognized configuration parameter/ : /allow_alter_system = off/,
    );
    writeFileSync(path, before);
    cluster().sql('SELECT pg_reload_conf()');
  });

  it('keeps a standby replaying @full', async () => {
    const standby = cluster().standby();
    try {
      const lower = setting('max_connections', 40, restart(standby), standby.server);
      const { exitCode, said } = await world().play([lower]);
      assert.match(
        said,
        /max_connections is \d+ on the primary, and would be 40 here; lower a value on the primary first/,
      );
      assert.equal(exitCode, 2);
      await refuses(world(), setting('max_wal_senders', 0, restart()), /streams to 1 standbys/);
      await world().change([setting('max_connections', 40, restart())]);
      await world().change([lower]);
      assert.equal(
        standby.sql("SELECT current_setting('max_connections'), pg_is_wal_replay_paused()"),
        '40|f',
      );
    } finally {
      standby.remove();
    }
  });
}

describe('a bad PostgreSQL setting @ci', () => withEachRelease(tests));
