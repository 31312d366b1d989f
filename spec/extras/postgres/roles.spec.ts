import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import {
  type PostgresRoleWant,
  type PostgresServer,
  postgresDatabase,
  postgresPrivileges,
  postgresRole,
  postgresSetting,
} from '../../../lib/extras/postgres/api.ts';
import { pruned, secret } from '../../../lib/index.ts';
import { Workplace } from '../../cli/command.ts';
import { eachWorld } from '../../features/undo/world.ts';
import { Cluster, withEachRelease } from './cluster.ts';
import { changesIn, converge, refuses } from './runs.ts';

function tests(cluster: () => Cluster, programs: () => string): void {
  const world = eachWorld();
  const role = (want: PostgresRoleWant) => postgresRole({ server: cluster().server, ...want });
  const stored = () => world().sh(`find ${world().top} -type f -exec cat {} +`);

  it('predicts, makes and undoes changes of attributes, memberships and the password', async () => {
    const app = { name: 'app', password: secret("it's the first"), connectionLimit: 5, memberOf: ['staff'] };
    assert.deepEqual(await converge(world(), [role({ name: 'staff' }), role(app)]), [
      'role: absent → present',
      'role: absent → present',
      'login: true',
      'connectionLimit: 5',
      'password: set',
      'membership in staff: granted',
    ]);
    cluster().sql('GRANT staff TO app WITH ADMIN OPTION');
    const facts = `SELECT rolcreatedb, rolconnlimit, coalesce(nullif(rolvaliduntil, 'infinity') = '2099-01-31 UTC', false),
      roleid::regrole, admin_option FROM pg_roles r JOIN pg_auth_members ON member = r.oid WHERE rolname = user`;
    const next = {
      password: secret('the second one'),
      createDatabase: true,
      expires: '2099-01-31',
      memberOf: ['pg_monitor'],
    };
    const played = await world().change([role({ name: 'app', ...next })]);
    assert.equal(cluster().client('app', 'the second one', facts), 't|5|t|pg_monitor|f');
    assert.match(cluster().client('app', "it's the first"), /authentication failed/);
    assert.doesNotMatch(cluster().log + stored() + JSON.stringify(played.events), /the first|second one/);
    assert.equal((await world().undo()).exitCode, 0);
    assert.equal(cluster().client('app', "it's the first", facts), 'f|5|f|staff|t');
  });

  it('computes the verifiers that clients expect, and replaces an MD5 hash', async () => {
    const passwords = [
      'a\\b\n:c$',
      'ｐäss\u00ad\u00a0ª',
      'ª😀',
      'א\u00a0ב',
      'א\u00a0a',
      'א\u00a01',
      '\u00ad',
    ];
    cluster().sql("SET password_encryption = md5; CREATE ROLE p0 LOGIN PASSWORD E'a\\\\b\\n:c$'");
    const tasks = passwords.map((password, n) => role({ name: `p${n}`, password }));
    assert.equal(changesIn(await world().change(tasks, { undo: false }))[0], 'password: MD5 hash → set');
    for (const [n, password] of passwords.entries())
      assert.equal(cluster().client(`p${n}`, password), `p${n}`);
  });

  it('works for an administrator who is no superuser, and who cannot read the passwords', async () => {
    cluster().sql("CREATE ROLE admin LOGIN CREATEROLE CREATEDB PASSWORD E'adm:in\\\\pass'");
    const server = { ...cluster().server, user: 'admin', password: secret('adm:in\\pass') };
    const tasks = (password: string) => [
      role({ name: 'tenant', password, superuser: false, memberOf: [], server }),
      role({ name: 'dormant', password, login: false, server }),
      postgresDatabase({ name: 'tenant', owner: 'tenant', server }),
      postgresPrivileges({ role: 'PUBLIC', database: 'tenant', objects: 'database', privileges: [], server }),
    ];
    await converge(world(), tasks('first word'));
    const rotated = await world().change(tasks('second word'));
    assert.deepEqual(changesIn(rotated), ['password: another → set', 'password: another → set']);
    assert.equal(cluster().client('tenant', 'second word', 'SELECT user', 'tenant'), 'tenant');
    assert.equal(cluster().sql('SELECT count(*) FROM pg_largeobject_metadata'), '0');
    await world().change([role({ name: 'tenant', login: true, connectionLimit: 9, server })]);
    assert.doesNotMatch(stored(), /adm:in/);
    assert.match((await world().undo()).said, /role tenant/);
    assert.throws(
      () => pruned({ name: 'roles', tasks: tasks('x') }),
      /replace server.password with server.passwordFile/,
    );
    await refuses(
      world(),
      role({ name: 'admin', login: false, createRole: true, createDatabase: true, server }),
      /would lock itself out/,
    );

    writeFileSync(world().at('pgpass'), '*:*:*:admin:adm\\:in\\\\pass\n', { mode: 0o600 });
    const withFile = { ...server, password: undefined, passwordFile: world().at('pgpass') };
    await world().change([role({ name: 'dormant', state: 'absent', server: withFile })]);
    assert.equal(cluster().sql("SELECT to_regrole('dormant')"), '');
    assert.equal(world().sh(`ls ${world().top}/postgres-passwords.1 | wc -l`), '1');
  });

  it('takes the login of a role that leaves pruned, and drops only one that owns nothing @full', async () => {
    const { server } = cluster();
    const database = 'crm\n';
    const list = (names: readonly string[], maxRemoved: number) =>
      pruned({
        name: 'people',
        maxRemoved,
        tasks: [
          names.length > 0 && postgresDatabase({ name: database, server }),
          names.map((name) => [
            role({ name, password: 'open sesame' }),
            postgresPrivileges({ role: name, database, objects: 'schema', privileges: ['CREATE'], server }),
          ]),
        ],
      });
    await world().change(list(['owner', 'guest'], 1), { undo: false });
    cluster().sql(
      'CREATE TABLE notes AS SELECT 7; ALTER TABLE notes OWNER TO owner; GRANT SELECT ON notes TO guest',
      database,
    );
    // Before PostgreSQL 15, every role has this privilege.
    cluster().sql('REVOKE CREATE ON SCHEMA public FROM PUBLIC', database);
    await refuses(world(), role({ name: 'owner', state: 'absent' }), /owns objects/);
    assert.match((await world().play(list([], 1))).said, /more than maxRemoved/);
    const removed = await world().change(list([], 2), { undo: false });
    assert.match(removed.said, /"owner".* can no longer log in, but stays/);
    assert.match(cluster().client('owner', 'open sesame'), /not permitted to log in/);
    const facts =
      "SELECT *, to_regrole('guest'), has_schema_privilege('owner', 'public', 'CREATE') FROM notes";
    assert.equal(cluster().sql(facts, database), '7||f');
  });

  it('stays in pruned if the address of its server changes, and goes with a move to another server @full', async () => {
    const list = (server: PostgresServer, names = ['web']) =>
      pruned({
        name: 'moving',
        maxRemoved: 1,
        tasks: names.map((name) => [
          postgresRole({ name, password: 'open sesame', server }),
          postgresPrivileges({
            role: name,
            database: 'postgres',
            objects: 'database',
            privileges: ['CREATE'],
            server,
          }),
          postgresSetting({ name: 'work_mem', value: '7MB', server }),
        ]),
      });
    const seen = (where = cluster()) =>
      where.client(
        'web',
        'open sesame',
        "SELECT has_database_privilege('postgres', 'CREATE'), current_setting('work_mem')",
      );
    const respelled = { host: `${cluster().directory}/` };
    await world().change(list(cluster().server), { undo: false });
    assert.deepEqual(await converge(world(), list(respelled)), []);
    assert.equal(seen(), 't|7MB');
    const other = new Cluster(programs());
    try {
      cluster().control('stop');
      const { exitCode, said } = await world().play(list(other.server), { undo: false });
      assert.equal(exitCode, 2);
      assert.match(said, /keeps PostgreSQL role web at [^\n]*, because it may be the same as/);
      cluster().control('start');
      assert.equal(seen(), 't|7MB');
      await world().change(list(other.server), { undo: false });
      assert.equal(seen(other), 't|7MB');
      assert.equal(cluster().sql("SELECT to_regrole('web'), current_setting('work_mem')"), '|4MB');
    } finally {
      other.remove();
    }
  });

  it("leaves pruned beside a task that has the administrator's password", async () => {
    const outside = role({
      name: 'outside',
      server: { ...cluster().server, user: 'chief', password: 'secret word' },
    });
    const list = (names: readonly string[]) => [
      outside,
      ...pruned({ name: 'few', maxRemoved: 1, tasks: names.map((name) => role({ name })) }),
    ];
    cluster().sql("CREATE ROLE chief LOGIN SUPERUSER PASSWORD 'secret word'");
    await world().change(list(['stays', 'leaves']), { undo: false });
    await world().change(list(['stays']), { undo: false });
    assert.equal(cluster().sql("SELECT to_regrole('stays'), to_regrole('leaves')"), 'stays|');
  });

  it('applies a saved plan despite the random salt, but not with another password', async () => {
    const place = new Workplace({ typeCheck: false });
    const site = `import { definePlaybook, environmentSecret } from 'ts-play';
import { postgresRole } from 'ts-play/postgres';
const tasks = [postgresRole({ name: 'planned', password: environmentSecret('ROLE_PASSWORD'), server: ${JSON.stringify(cluster().server)} })];
export default definePlaybook({ plays: [{ name: 'roles', hosts: 'all', tasks }] });`;
    place.write({ 'site.ts': site, 'hosts.yml': 'all: { hosts: { here: { ansible_connection: local } } }' });
    const run = (password: string, ...args: readonly string[]) => {
      process.env['ROLE_PASSWORD'] = password;
      return place.run(...args).finally(() => delete process.env['ROLE_PASSWORD']);
    };
    try {
      const planned = await run('planned word', 'plan', 'site.ts', '-i', 'hosts.yml', '-o', 'site.plan');
      assert.match(planned.stdout, /password/, planned.stderr);
      assert.notEqual((await run('another word', 'apply', 'site.plan')).code, 0);
      const applied = await run('planned word', 'apply', 'site.plan');
      assert.equal(applied.code, 0, applied.stdout + applied.stderr);
      assert.equal(cluster().client('planned', 'planned word'), 'planned');
      assert.doesNotMatch(world().sh(`cat ${place.path('site.plan')}`), /planned word|SCRAM/);
    } finally {
      place.dispose();
    }
  });
}

describe('postgresRole @ci', () => withEachRelease(tests));

describe('the arguments of postgresRole @ci', () => {
  it('are rejected if the server would change or misread them', () => {
    assert.throws(() => postgresRole({ name: 'ä'.repeat(32) }), /1 to 63 bytes/);
    assert.throws(() => postgresRole({ name: 'public' }), /stands for all roles/);
    assert.throws(() => postgresRole({ name: 'a', password: '' }), /password is empty/);
    assert.throws(() => postgresRole({ name: 'a', password: `md5${'0a'.repeat(16)}` }), /is an MD5 hash/);
    assert.throws(() => postgresRole({ name: 'a', password: 'SCRAM-SHA-256$4096:c2FsdA==$' }), /malformed/);
    assert.throws(() => postgresRole({ name: 'a', expires: '2030-02-30' }), /write a date/);
  });
});
