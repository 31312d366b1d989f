import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, chownSync, readFileSync, renameSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { postgresPrivileges, postgresRole, postgresSetting } from '../../../lib/extras/postgres/api.ts';
import { file, type Handler, pruned, sh } from '../../../lib/index.ts';
import { eachWorld } from '../../features/undo/world.ts';
import { type Cluster, withEachRelease } from './cluster.ts';
import { changesIn, converge, refuses } from './runs.ts';

function tests(cluster: () => Cluster): void {
  const world = eachWorld();
  const setting = (name: string, value?: string | boolean, notify?: Handler) =>
    postgresSetting(
      { name, value, state: value === undefined ? 'absent' : 'present', server: cluster().server },
      { notify },
    );
  const tables = (role: string, privileges: readonly string[], createdBy?: string) =>
    postgresPrivileges({
      role,
      privileges,
      createdBy,
      database: 'postgres',
      objects: createdBy ? 'future tables' : 'tables',
      server: cluster().server,
    });
  const client = (role: string, query?: string) => cluster().client(role, 'pw', query);

  it('revokes grants on columns unless the privilege is wanted, and restores them', async () => {
    cluster().sql(`CREATE ROLE hr LOGIN PASSWORD 'pw'; CREATE TABLE pay AS SELECT 1 AS "a b", 2 AS c;
      GRANT SELECT ("a b"), UPDATE (c) ON pay TO hr`);
    const access = () =>
      ['SELECT "a b" FROM pay', 'SELECT c FROM pay', 'UPDATE pay SET c = 2'].map(
        (query) => !client('hr', query).includes('permission denied'),
      );
    await world().change([tables('hr', ['SELECT'])]);
    assert.deepEqual(access(), [true, true, false]);
    assert.equal((await world().undo()).exitCode, 0);
    assert.deepEqual(access(), [true, false, true]);
    assert.equal((await converge(world(), [tables('hr', [])])).length, 2);
    assert.deepEqual(access(), [false, false, false]);
  });

  it('names the statement that revokes default privileges in all schemas', async () => {
    cluster().sql(
      "CREATE ROLE bi LOGIN PASSWORD 'pw'; ALTER DEFAULT PRIVILEGES GRANT SELECT ON TABLES TO bi",
    );
    const none = tables('bi', [], 'postgres');
    await world().change([tables('bi', ['SELECT'], 'postgres')]);
    await refuses(world(), none, /in all schemas/);
    cluster().sql(/ALTER DEFAULT.*?;/.exec((await world().play([none])).said)?.[0] ?? '');
    await world().change([none]);
    cluster().sql('CREATE TABLE later ()');
    assert.match(client('bi', 'TABLE later'), /permission denied/);
  });

  it('locks all roles that leave pruned, although a lock and a removal fail', async () => {
    const { server, directory } = cluster();
    const names = ['first', 'second'];
    cluster().sql("CREATE ROLE admin LOGIN SUPERUSER PASSWORD 'pw'");
    writeFileSync(world().at('pgpass'), '*:*:*:admin:pw\n', { mode: 0o600 });
    const lost = { ...server, user: 'admin', passwordFile: world().at('pgpass') };
    const tasks = [
      names.map((name) => postgresRole({ name, password: 'pw', server })),
      postgresRole({ name: 'third', server: lost }),
      tables('second', ['SELECT']),
    ];
    await world().change(pruned({ name: 'people', tasks }), { undo: false });
    cluster().sql(`ALTER ROLE admin NOLOGIN; CREATE TABLE shared (); GRANT SELECT ON shared TO second WITH GRANT OPTION;
      SET ROLE second; GRANT SELECT ON shared TO PUBLIC`);
    const session = spawn('psql', ['-XwqAt', '-h', directory, '-U', 'first', 'postgres'], {
      env: { ...process.env, PGPASSWORD: 'pw' },
    });
    try {
      session.stdin.write('SELECT 1;\n');
      await once(session.stdout, 'data');
      const { exitCode, said } = await world().play(pruned({ name: 'people', maxRemoved: 3, tasks: [] }));
      assert.equal(exitCode, 2);
      assert.match(said, /can't lock PostgreSQL role third[\s\S]*dependent privileges exist/);
      for (const name of names) assert.match(client(name), /not permitted to log in/);
      assert.equal(cluster().sql("SELECT count(*) FROM pg_stat_activity WHERE usename = 'first'"), '0');
    } finally {
      session.kill();
    }
  });

  it('drops no role whose grants or policies affect other roles', async () => {
    cluster().sql(`CREATE ROLE boss; CREATE ROLE team; CREATE ROLE kid LOGIN PASSWORD 'pw'; CREATE TABLE notes AS SELECT 7;
      GRANT SELECT ON notes TO boss WITH GRANT OPTION; CREATE POLICY own ON notes AS RESTRICTIVE TO team USING (false);
      SET ROLE boss; GRANT SELECT ON notes TO kid`);
    const drop = (name: string) => postgresRole({ name, state: 'absent', server: cluster().server });
    await refuses(world(), drop('team'), /is named in a policy/);
    assert.match((await world().play([drop('boss')])).said, /has granted privileges ON TABLE public.notes/);
    assert.equal(client('kid', 'TABLE notes'), '7');
  });

  it('writes no ciphers or curve that OpenSSL rejects', async () => {
    for (const [name, value] of [
      ['ssl_ciphers', 'HIGH:!aNULL'],
      ['ssl_ecdh_curve', 'secp384r1'],
    ] as const) {
      if (cluster().sql(`SELECT count(*) FROM pg_settings WHERE name = '${name}'`) === '0') continue;
      assert.match((await world().play([setting(name, 'zz-unknown')])).said, /OpenSSL rejects this/);
      assert.notEqual(cluster().sql(`SHOW ${name}`), 'zz-unknown');
      await world().change([setting(name, value)]);
      assert.equal(cluster().sql(`SHOW ${name}`), value);
    }
  });

  it('switches TLS on only with files that the server can start with @full', async () => {
    const { data } = cluster();
    const [cert, key] = [join(data, 'own.crt'), join(data, 'own.key')];
    await refuses(world(), setting('ssl', true), /can't use the ssl_cert_file .*server.crt/);
    await refuses(world(), setting('hba_file', '/missing/pg_hba.conf'), /can't use the hba_file/);
    await refuses(world(), setting('ssl_ca_file', 'PG_VERSION'), /not in PEM format/);
    const request = 'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=db'.split(' ');
    execFileSync('openssl', [...request, '-keyout', key, '-out', world().at('crt')], { stdio: 'ignore' });
    chownSync(key, statSync(data).uid, statSync(data).gid);
    chmodSync(key, 0o640);
    await refuses(world(), setting('ssl_key_file', key), /set its mode to 0600/);
    chmodSync(key, 0o600);
    const own = (name: string, content: string | Buffer) => {
      writeFileSync(join(data, name), content, { mode: 0o600 });
      chownSync(join(data, name), statSync(data).uid, statSync(data).gid);
      return name;
    };
    const pem = readFileSync(world().at('crt'), 'utf8');
    const locked = execFileSync('openssl', ['pkey', '-in', key, '-aes128', '-passout', 'pass:word']);
    await refuses(world(), setting('ssl_key_file', own('locked', locked)), /has a passphrase/);
    await refuses(world(), setting('ssl_ca_file', key), /no complete CERTIFICATE/);
    await refuses(world(), setting('ssl_cert_file', own('cut', pem + pem.slice(0, 200))), /no complete CERT/);
    const other = own('other', execFileSync('openssl', ['genpkey', '-algorithm', 'ed25519']));
    await world().change([setting('ssl_key_file', other), setting('ssl_cert_file', own('whole', pem + pem))]);
    await refuses(world(), setting('ssl', true), /does not match the certificate/);
    await world().change([setting('ssl_key_file'), setting('ssl_cert_file')]);
    const [paths, on] = [
      [setting('ssl_key_file', key), setting('ssl_cert_file', 'own.crt')],
      setting('ssl', true),
    ];
    const write = file({ path: cert, content: readFileSync(world().at('crt'), 'utf8'), mode: '0644' });
    const predicted = changesIn(await world().change([write, ...paths, on], { check: true }));
    assert.equal(predicted.at(-1), 'value: off → on');
    await world().change([write, ...pruned({ name: 'tls', tasks: paths }), on], { undo: false });
    await refuses(world(), setting('ssl_cert_file'), /can't use the ssl_cert_file/);
    assert.match(
      (await world().play(pruned({ name: 'tls', maxRemoved: 2, tasks: [] }))).said,
      /or switch ssl off/,
    );
    cluster().control('restart');
    assert.equal(cluster().sql('SHOW ssl'), 'on');
    renameSync(cert, `${cert}.old`);
    await refuses(world(), on, /can't use the ssl_cert_file/);
    await world().change([setting('ssl', false)]);
  });

  it('writes no TLS setting with which the server would not start @full', async () => {
    const { data, version } = cluster();
    for (const name of ["a'\\ b", 'next']) {
      const request = 'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=db'.split(' ');
      execFileSync('openssl', [...request, '-keyout', `${name}.key`, '-out', `${name}.crt`], {
        cwd: data,
        stdio: 'ignore',
      });
      chownSync(join(data, `${name}.key`), statSync(data).uid, statSync(data).gid);
    }
    const pair = (name: string) => [
      setting('ssl_key_file', `${name}.key`),
      setting('ssl_cert_file', `${name}.crt`),
    ];
    await converge(world(), [...pair("a'\\ b"), setting('ssl', true)]);
    const written = () => readFileSync(join(data, 'postgresql.auto.conf'), 'utf8');
    const before = written();
    const tooOld = setting('ssl_max_protocol_version', 'TLSv1.1');
    const key = setting('ssl_key_file', 'next.key');
    const elsewhere = postgresSetting({ name: 'ssl_cert_file', value: 'next.crt', server: { host: '/zz' } });
    for (const [tasks, reason] of [
      [[tooOld], /protocol version range/],
      [[key], /key values mismatch/],
      [[key, elsewhere], /key values mismatch/],
      [[...pair('next'), tooOld], /protocol version range/],
      ...(version >= 18 ? [[[setting('ssl_groups', 'zz')], /ssl_groups/] as const] : []),
    ] as const)
      for (const check of [true, false]) {
        const { exitCode, said } = await world().play(tasks, { check });
        assert.match(said, /would not start with these settings/);
        assert.match(said, reason);
        assert.deepEqual([exitCode, written()], [2, before]);
      }
    assert.equal((await converge(world(), pair('next'))).length, 2);
    const range = [setting('ssl_min_protocol_version', 'TLSv1'), tooOld];
    await world().change(pruned({ name: 'range', tasks: range }), { undo: false });
    const { said } = await world().play(pruned({ name: 'range', tasks: [tooOld] }));
    assert.match(said, /would not start .*keep the task for ssl_min_protocol_version/s);
    cluster().control('restart');
    assert.equal(cluster().sql('SHOW ssl_cert_file'), 'next.crt');
    assert.equal(cluster().sql('SELECT count(*) FROM pg_ls_tmpdir()'), '0');

    const standby = cluster().standby();
    try {
      const on = (value: string) =>
        postgresSetting({ name: 'ssl_min_protocol_version', value, server: standby.server });
      assert.match((await world().play([on('TLSv1.3')])).said, /protocol version range/);
      await world().change([on('TLSv1.1')]);
    } finally {
      standby.remove();
    }
    await world().change([setting('ssl', false), setting('ssl_max_protocol_version')]);
  });

  it("rotates the administrator's own password, and a rerun changes nothing", async () => {
    cluster().sql("CREATE ROLE root LOGIN SUPERUSER PASSWORD 'one'");
    writeFileSync(world().at('pgpass'), '*:*:*:root:two\n', { mode: 0o600 });
    for (const [login, password] of [
      [{ password: 'one' }, 'two'],
      [{ passwordFile: world().at('pgpass') }, 'three'],
    ] as const) {
      const want = {
        name: 'root',
        password,
        superuser: true,
        server: { ...cluster().server, user: 'root', ...login },
      };
      assert.deepEqual(changesIn(await world().change([postgresRole(want)])), ['password: another → set']);
      assert.match((await world().undo()).said, /undo can't roll back "PostgreSQL role root/);
      assert.equal(cluster().client('root', password), 'root');
      assert.deepEqual(changesIn(await world().change([postgresRole(want)])), []);
      assert.match(
        (await world().play([postgresRole({ ...want, password: 'x' })])).said,
        /authentication failed/,
      );
      assert.throws(() => postgresRole({ ...want, password: 'a\nb' }), /has a line break/);
    }
    await world().change([
      postgresRole({ name: 'postgres', superuser: true, password: 'a\nb', server: cluster().server }),
    ]);
  });

  it('fails an undo while the server is down, unless a handler starts it', async () => {
    await world().change([setting('work_mem', '5MB')]);
    cluster().control('stop');
    const failed = await world().undo();
    cluster().control('start');
    assert.match(failed.said, /PostgreSQL does not answer: start it/);
    assert.equal(failed.exitCode, 2);
    assert.equal((await world().undo()).exitCode, 0);

    const restart = { name: 'restart', script: sh`sh -c ${cluster().controlCommand('restart')}` };
    await world().change([
      setting('work_mem', '6MB'),
      setting('wal_level', 'logical', restart),
      setting('temp_buffers', '9MB'),
    ]);
    cluster().control('stop');
    assert.throws(() => cluster().sql('SELECT'));
    const undone = await world().undo();
    assert.equal(cluster().sql('SHOW work_mem'), '4MB');
    assert.equal(undone.exitCode, 0, undone.said);
  });
}

describe('what PostgreSQL clients can do after a run @ci', () => withEachRelease(tests));
