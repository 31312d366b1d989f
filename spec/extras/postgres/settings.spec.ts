import assert from 'node:assert/strict';
import { type PostgresSettingWant, postgresSetting } from '../../../lib/extras/postgres/api.ts';
import { action, file, type Handler, pruned, sh, type TaskHandler } from '../../../lib/index.ts';
import { eachWorld } from '../../features/undo/world.ts';
import { type Cluster, withEachRelease } from './cluster.ts';
import { changesIn, converge, refuses } from './runs.ts';

function tests(cluster: () => Cluster): void {
  const world = eachWorld();
  const setting = (name: string, value: PostgresSettingWant['value'], notify?: Handler | TaskHandler) =>
    postgresSetting(
      { name, value, state: value === undefined ? 'absent' : 'present', server: cluster().server },
      { notify },
    );
  /** It counts its runs, and does nothing else while the file `skip` exists. */
  const restart = (): Handler => ({
    name: 'restart',
    script: sh`echo >>${world().at('restarts')}
[ -e ${world().at('skip')} ] || sh -c ${cluster().controlCommand('restart')}`,
  });
  const restarts = () => Number(world().sh('cat restarts 2>/dev/null | wc -l'));

  it('compares values by their meaning, and reloads without a restart', async () => {
    const values = {
      work_mem: ['1.5GB', '1536MB'],
      DateStyle: ['german', 'German, DMY'],
      log_file_mode: ['0640', '0640'],
      synchronous_commit: [false, 'off'],
      wal_compression: [true, cluster().version < 15 ? 'on' : 'pglz'],
      log_timezone: ['utc', 'UTC'],
      log_directory: ['log/./x/', cluster().version < 15 ? 'log/./x' : 'log/x'],
      search_path: [['$user', 'My, App', 'public'], '"$user", "My, App", public'],
      log_line_prefix: ["it's \\ %m ", "it's \\ %m "],
      'shop.region': ['north', 'north'],
    } as const;
    const tasks = Object.entries(values).map(([name, [value]]) => setting(name, value, restart()));
    assert.equal((await converge(world(), tasks)).length, tasks.length);
    for (const [name, [, shown]] of Object.entries(values))
      assert.equal(cluster().sql(`SHOW ${name}`), shown);
    assert.equal(restarts(), 0);
    const same = [
      setting('work_mem', 1572864),
      setting('search_path', '"$user","My, App",PUBLIC'),
      setting('max_wal_senders', 10),
    ];
    assert.deepEqual(changesIn(await world().change(same)), []);
    cluster().sql("ALTER SYSTEM SET work_mem = '2MB'");
    assert.deepEqual(changesIn(await world().change([setting('work_mem', '2MB')])), [
      'running value: 1572864 (in kB) → 2MB',
    ]);
  });

  it('changes nothing for an invalid value', async () => {
    const written = () => cluster().sql("SELECT pg_read_file('postgresql.auto.conf')");
    const before = written();
    await refuses(world(), setting('shared_buffers', '1gb', restart()), /a number with one of B, kB/);
    await refuses(world(), setting('wal_level', 'all'), /one of minimal, replica, logical/);
    await refuses(world(), setting('work_men', 1), /did you mean "work_mem"/);
    for (const check of [true, false])
      for (const [task, reason] of [
        [setting('shared_preload_libraries', 'auto_explain, pg_statements'), /access file "pg_statements"/],
        [setting('session_preload_libraries', ['auto_explian']), /access file "auto_explian"/],
        [setting('wal_level', 'minimal'), /WAL streaming .* requires/],
      ] as const) {
        const { exitCode, said } = await world().play([task], { check });
        assert.match(said, reason);
        assert.equal(exitCode, 2);
      }
    await refuses(world(), setting('search_path', []), /write state: 'absent'/);
    assert.match((await world().play([setting('timezone', 'Mars')])).said, /invalid value for parameter/);
    assert.equal(written(), before);
  });

  it('keeps the handler pending until the setting is in effect', async () => {
    const libraries = (notify?: Handler) => [
      setting('shared_preload_libraries', 'auto_explain,pg_stat_statements', notify),
    ];
    assert.match((await world().change(libraries())).said, /takes effect only after a restart/);
    world().sh('touch skip');
    assert.match(
      (await world().play(libraries(restart()))).said,
      /still needs a restart for shared_preload_libraries/,
    );
    world().sh('rm skip');
    await world().change(libraries(restart()));
    assert.equal(cluster().sql('SHOW pg_stat_statements.track'), 'top');
    assert.deepEqual(changesIn(await world().change(libraries(restart()))), []);
    assert.equal(restarts(), 2);
  });

  it('shares its handler with a task of another type, and restarts once', async () => {
    const edit = file({ path: world().at('other.conf'), content: '' }, { notify: restart() });
    assert.equal((await world().change([edit, setting('max_connections', 44, restart())])).said, '');
    assert.deepEqual([cluster().sql('SHOW max_connections'), restarts()], ['44', 1]);
  });

  it('runs a handler with tasks only for a restart @full', async () => {
    const handler = { name: 'steps', tasks: [action({ title: 'restart', run: restart().script })] };
    await world().change([setting('lock_timeout', '1min', handler)]);
    assert.equal(restarts(), 0);
    await world().change([setting('max_connections', 33, handler)]);
    assert.equal(cluster().sql('SHOW max_connections'), '33');
  });

  it('is reset when it leaves pruned, without a needless restart', async () => {
    await world().change(pruned({ name: 'settings', tasks: [setting('temp_buffers', '9MB', restart())] }));
    await world().change(pruned({ name: 'settings', maxRemoved: 1, tasks: [] }));
    assert.deepEqual([cluster().sql('SHOW temp_buffers'), restarts()], ['8MB', 0]);
  });

  it('reloads a written value that the session of the administrator hides', async () => {
    cluster().sql("ALTER ROLE postgres SET lock_timeout = '1h'; CREATE ROLE waiter LOGIN PASSWORD 'word'");
    // The time of the file is in whole seconds.
    cluster().sql("SELECT pg_sleep(1.1); ALTER SYSTEM SET lock_timeout = '6s'");
    assert.equal((await converge(world(), [setting('lock_timeout', '6s')])).length, 1);
    assert.equal(cluster().client('waiter', 'word', 'SHOW lock_timeout'), '6s');
  });

  it('fails for a value that a library rejects when the restart loads it @full', async () => {
    const library = setting('shared_preload_libraries', 'pg_prewarm', restart());
    const interval = (value: number) => setting('pg_prewarm.autoprewarm_interval', value, restart());
    const { exitCode, said } = await world().play([library, interval(-5)]);
    assert.match(said, /-5 s is outside the valid range for parameter "pg_prewarm.autoprewarm_interval"/);
    assert.equal(exitCode, 2);
    cluster().sql(
      'SET pg_prewarm.autoprewarm_interval = -5; ALTER SYSTEM SET pg_prewarm.autoprewarm_interval = -5',
    );
    assert.match(
      (await world().play([library])).said,
      /rejects the value of pg_prewarm.autoprewarm_interval/,
    );
    assert.equal(cluster().sql('SELECT count(*) FROM pg_file_settings WHERE error IS NOT NULL'), '0');
    assert.match((await world().play([interval(-5)])).said, /write a number from 0/);
    await world().change([library, interval(5)]);
    assert.equal(cluster().sql('SHOW pg_prewarm.autoprewarm_interval'), '5s');
  });

  it('refuses a value that the command line overrides', async () => {
    cluster().control('restart', '-c deadlock_timeout=3s');
    await refuses(world(), setting('deadlock_timeout', '2s'), /command line sets deadlock_timeout/);
  });
}

describe('postgresSetting @ci', () => withEachRelease(tests));
