import assert from 'node:assert/strict';
import {
  type PostgresSqlWant,
  postgresDatabase,
  postgresRows,
  postgresSql,
} from '../../../lib/extras/postgres/api.ts';
import { block, definePlaybook, secret, sh } from '../../../lib/index.ts';
import { eachWorld } from '../../features/undo/world.ts';
import { countingPsql, withEachRelease } from './cluster.ts';
import { Pooler } from './pooler.ts';
import { converge, refuses, statusesIn } from './runs.ts';

type Given = Omit<PostgresSqlWant, 'database'> & { readonly database?: string };

const TEXT = `it's "so" \\ \\' :name :'name' $1 $$ ; -- /* \`id\` ü set 1.5 {a,b}\r\n\n\\.\n\\q\n`;
const SESSION = `SELECT pg_backend_pid(), current_user, session_user, current_setting('search_path'), current_setting('work_mem'),
  coalesce(current_setting('app.tenant', true), ''), to_regclass('scratch'), ARRAY(SELECT name FROM pg_settings WHERE source = 'session')`;

describe('postgresSql @ci', () => {
  it('rejects SQL that it cannot run as written, before any run', () => {
    for (const [given, error] of [
      [{ always: undefined }, /exactly one of/],
      [{ unless: 'SELECT true' }, /exactly one of/],
      [{ always: undefined, unless: 'SELECT 1; SELECT 2' }, /one query/],
      [{ always: undefined, unless: 'SELECT 1) a, (SELECT 2' }, /parenthesis/],
      [{ sql: 'SELECT 1; commit' }, /statement 2 of sql controls the transaction/],
      [{ sql: 'SELECT 1;\n\\q' }, /line 2 of sql has a backslash/],
      [{ sql: "SELECT E'\\'" }, /never ends/],
      [{ sql: 'SELECT $2', values: [1] }, /has \$2, but no value/],
      [{ sql: "SELECT '$1', $$ $1 $$ /* /* */ $1 */ -- $1", values: [1] }, /values\[0\] is not used/],
      [{ sql: 'SELECT $1', values: ['\0'] }, /NUL/],
      [{ sql: 'COPY t FROM STDIN' }, /standard input/],
      [{ sql: 'CREATE INDEX CONCURRENTLY ON t (a)' }, /transaction: false/],
      [{ sql: 'SET work_mem = 100', transaction: false }, /changes the session/],
    ] as const)
      assert.throws(() => postgresSql({ database: 'shop', sql: 'SELECT 1', always: true, ...given }), error);
  });

  withEachRelease((cluster, programs) => {
    const world = eachWorld();
    const task = (given: Given) => postgresSql({ database: 'shop', server: cluster().server, ...given });
    const sql = (text: string) => cluster().sql(text, 'shop');
    before(() => {
      cluster().sql(`CREATE DATABASE shop; CREATE ROLE app; ALTER ROLE app SET search_path = store;
        CREATE ROLE admin LOGIN SUPERUSER PASSWORD 'admin-password'`);
      sql('CREATE SCHEMA store AUTHORIZATION app');
    });
    beforeEach(() =>
      sql('DROP TABLE IF EXISTS t; CREATE TABLE t (a text, n int, b bool, d date, list text[])'),
    );

    it('binds each kind of value, and runs once', async () => {
      const insert = task({
        sql: 'INSERT INTO t VALUES ($1, 1-$2, $3, $4, $5); INSERT INTO t (a, n) VALUES ($6, cardinality((ARRAY[1,2,3])[1:2]))',
        unless: 'SELECT FROM t WHERE a = $1 AND a = ANY($5) -- done',
        values: [TEXT, -4, true, '2030-01-31', [TEXT, null, 'NULL', ''], null],
      });
      assert.deepEqual(await converge(world(), [insert]), ['SQL: run']);
      assert.deepEqual(JSON.parse(sql('SELECT json_agg(t) FROM t')), [
        { a: TEXT, n: 5, b: true, d: '2030-01-31', list: [TEXT, null, 'NULL', ''] },
        { a: null, n: 2, b: null, d: null, list: null },
      ]);
      assert.equal(
        (await world().change([insert, task({ sql: 'TRUNCATE t', onlyIf: 'SELECT false' })])).roundTrips,
        1,
      );
    });

    it('changes nothing if a statement fails, or the guard still asks for the SQL', async () => {
      for (const [text, error] of [
        ['INSERT INTO t (n) VALUES (1); SELECT 1 / 0', /division by zero/],
        ['INSERT INTO t (n) VALUES (2)', /unless returns false after the SQL/],
      ] as const) {
        const { said } = await world().play([task({ sql: text, unless: 'SELECT FROM t WHERE n = 1' })]);
        assert.match(said, error);
        assert.equal(sql('SELECT count(*) FROM t'), '0');
      }
    });

    it('refuses a guard that writes, fails or is ambiguous', async () => {
      for (const [unless, error] of [
        ['SELECT FROM t FOR UPDATE', /read-only/],
        ['SELECT FROM missing', /unless has failed.*"missing" does not exist/],
        ['SELECT count(*) FROM t', /ambiguous/],
        ['SELECT max(n) > 1 FROM t', /returns NULL/],
        ['VALUES (true), (false)', /several booleans/],
      ] as const)
        await refuses(world(), task({ sql: 'DROP TABLE t', unless }), error);
    });

    describe('adjacent tasks', () => {
      const insert = (n: number, more = '') =>
        task({ sql: `INSERT INTO t (n) VALUES (${n}); ${more}`, unless: `SELECT FROM t WHERE n = ${n}` });
      const numbers = () => sql("SELECT string_agg(n::text, ' ' ORDER BY ctid) FROM t");

      it('share a round trip and a psql, but no session', async () => {
        const isNew =
          "current_setting('app.seen', true) IS NULL AND current_setting('search_path') <> 'store'";
        const mark = "set_config('app.seen', 'yes', false)";
        const tasks = [1, 2, 3, 4].flatMap((n) => [
          task({ sql: 'SELECT 1', unless: `SELECT ${mark} <> ''`, role: 'app' }),
          task({
            sql: `INSERT INTO t (n, b, a) SELECT ${n}, ${isNew}, $1; SELECT ${mark}`,
            unless: `SELECT CASE WHEN ${isNew} OR pg_current_xact_id_if_assigned() IS NOT NULL
              THEN ${mark} <> '' AND EXISTS (SELECT FROM t WHERE n = ${n} AND a = $1) END`,
            values: [secret('Zq7 hidden')],
          }),
        ]);
        const psql = countingPsql(cluster(), programs());
        const all = block({ tasks, env: psql.env });
        const played = await world().change(all);
        assert.equal(sql('SELECT count(*) FROM t WHERE b'), '4');
        // The third round trip tests the login. psql starts for the guards, the first change, its guard, the rest and the last guard.
        assert.deepEqual([played.roundTrips, psql.starts().length], [3, 5]);
        assert.equal(statusesIn(await world().change(all)), 'ok ok ok ok ok ok ok ok');
        assert.equal(psql.starts().length, 6);
        assert.doesNotMatch(JSON.stringify(played) + cluster().log + psql.starts(), /Zq7/);
      });

      it('get the answer that each guard has in its turn', async () => {
        const played = await world().change([
          insert(1),
          insert(2),
          task({ sql: 'INSERT INTO t (n) VALUES (0)', onlyIf: 'SELECT FROM t WHERE n = 3' }),
          insert(3, 'DELETE FROM t WHERE n < 3'),
          insert(4, 'INSERT INTO t (n) VALUES (5)'),
          insert(5),
          insert(6),
        ]);
        assert.equal(statusesIn(played), 'changed changed ok changed changed ok changed');
        assert.equal(numbers(), '3 4 5 6');
      });

      it('stop at SQL that fails, which runs only once', async () => {
        sql('CREATE SEQUENCE tries');
        const failing = insert(3, "SELECT nextval('tries'); SELECT 1 / 0");
        const played = await world().play([insert(1), insert(2), failing, insert(4)]);
        assert.match(statusesIn(played), /^changed changed failed/);
        assert.match(played.said, /the SQL has failed: .*division by zero/);
        assert.deepEqual([numbers(), sql('SELECT last_value FROM tries')], ['1 2', '1']);
      });

      it('stop at SQL that does not satisfy its guard after the commit', async () => {
        const unless = 'SELECT FROM t WHERE n = 0';
        const wrong = task({ sql: 'INSERT INTO t (n) VALUES (2)', unless, transaction: false });
        assert.match((await world().play([insert(1), wrong, insert(3)])).said, /still differs/);
        assert.equal(numbers(), '1 2');
      });

      it('continue after an ignored failure, and notify the handlers of those that have begun', async () => {
        const notifying = (n: number, more = '') =>
          postgresSql(
            {
              database: 'shop',
              server: cluster().server,
              sql: `INSERT INTO t (n) VALUES (${n}); ${more}`,
              unless: `SELECT FROM t WHERE n = ${n}`,
            },
            { ignoreFailure: true, notify: { name: `note ${n}`, script: sh`touch ${world().at(`n${n}`)}` } },
          );
        sql('INSERT INTO t (n) VALUES (2)');
        await world().change([
          notifying(1),
          notifying(2),
          notifying(3, 'SELECT 1 / 0'),
          notifying(4),
          notifying(5),
        ]);
        assert.deepEqual([numbers(), world().sh('echo n*')], ['2 1 4 5', 'n1 n3 n4 n5']);
      });

      it('keep their answers if another guard writes, is ambiguous or has no database', async () => {
        const refused = [
          { unless: 'SELECT FROM t FOR UPDATE' },
          { unless: 'SELECT 0' },
          { unless: 'SELECT true', database: 'missing' },
        ].map((given) =>
          postgresSql(
            { database: 'shop', server: cluster().server, sql: 'DROP TABLE t', ...given },
            { ignoreFailure: true },
          ),
        );
        const played = await world().change(
          refused.flatMap((each, n) => [each, task({ sql: 'DROP TABLE t', unless: `SELECT ${n} < 3` })]),
        );
        assert.equal(statusesIn(played), 'ignored ok ignored ok ignored ok');
        assert.match(played.said, /read-only.*ambiguous.*can't use the database missing/s);
        // Each failure is read once more.
        assert.equal(played.roundTrips, 4);
      });
    });

    describe('rarer cases @full', () => {
      it('shows and logs no secret, also in an error', async () => {
        const values = [secret("Zq7 it's \\ Zq7")];
        const played = [
          await world().change(
            [task({ sql: 'INSERT INTO t VALUES ($1)', unless: 'SELECT FROM t WHERE a = $1', values })],
            { diff: true },
          ),
          await world().play([task({ sql: 'INSERT INTO t (n) VALUES ($1)', always: true, values })]),
          await world().play([task({ sql: 'SELECT 1', unless: 'SELECT FROM t WHERE n = $1', values })]),
        ];
        assert.equal(sql('SELECT a FROM t'), "Zq7 it's \\ Zq7");
        for (const { said } of played.slice(1)) assert.match(said, /SQLSTATE 22P02/);
        assert.doesNotMatch(JSON.stringify(played) + cluster().log, /Zq7/);
      });

      it('acts as a role with its search path, and leaves the session of a pooler as it was', async () => {
        const pooler = await Pooler.start(cluster());
        try {
          const server = { host: pooler.directory, port: 5432, user: 'admin', password: 'admin-password' };
          const client = (query: string) =>
            world().sh(
              `PGPASSWORD=admin-password psql -XqAt -h ${pooler.directory} -p 5432 -U admin shop -c "${query}"`,
            );
          client("SET work_mem = '7MB'");
          const before = client(SESSION);
          const text = `CREATE TABLE items (); SET work_mem = '9MB'; SET search_path = store, public; CREATE TEMP TABLE scratch ();
            SELECT set_config('app.tenant', 'a', false); SET ROLE app; SET lock_timeout = 1000`;
          const unless =
            "SELECT to_regclass('items') IS NOT NULL AND set_config('work_mem', '8MB', false) <> ''";
          await converge(world(), [task({ sql: text, unless, role: 'app', server })]);
          await world().change([task({ sql: 'SET SESSION AUTHORIZATION app', always: true, server })]);
          assert.equal(client(SESSION), before);
          await world().play([
            task({ sql: "SET work_mem = '9MB'; SELECT 1 / 0", always: true, role: 'app', server }),
          ]);
          assert.doesNotMatch(client(SESSION), /9MB|\|app\|/);
          assert.equal(
            sql("SELECT schemaname, tableowner FROM pg_tables WHERE tablename = 'items'"),
            'store|app',
          );
        } finally {
          await pooler.stop();
        }
      });

      it('works for an administrator who is no superuser', async () => {
        sql("CREATE USER plain PASSWORD 'right'; GRANT ALL ON t TO plain");
        const server = { ...cluster().server, user: 'plain', password: 'right' };
        const values = [secret('some-secret')];
        await converge(world(), [
          task({ sql: 'INSERT INTO t VALUES ($1)', unless: 'TABLE t', values, server }),
          task({ sql: 'INSERT INTO t (n) VALUES (1)', unless: 'SELECT FROM t WHERE n = 1', server }),
        ]);
      });

      it('runs statements that must stand alone, routines, and values in DDL', async () => {
        await converge(world(), [
          task({
            sql: 'CREATE INDEX CONCURRENTLY by_n ON t (n); COMMENT ON INDEX by_n IS $1;',
            unless: "SELECT indisvalid FROM pg_index WHERE indexrelid = to_regclass('by_n')",
            values: ["it's"],
            transaction: false,
          }),
          task({
            sql: "CREATE FUNCTION twice(int) RETURNS int LANGUAGE plpgsql AS $f$ BEGIN RETURN $1 * 2; END $f$; INSERT INTO t VALUES ('a\\', twice($1))",
            onlyIf: 'SELECT NOT EXISTS (TABLE t)',
            values: [2],
          }),
        ]);
        assert.equal(sql("SELECT obj_description('by_n'::regclass), a, n FROM t"), "it's|a\\|4");
      });

      it('is unknown in check mode if its guard needs an earlier task', async () => {
        const tasks = [
          postgresDatabase({ name: 'later', server: cluster().server }),
          task({
            database: 'later',
            sql: 'CREATE TABLE u ()',
            unless: "SELECT to_regclass('u') IS NOT NULL",
          }),
          task({ database: 'later', sql: 'INSERT INTO u DEFAULT VALUES', unless: 'TABLE u' }),
        ];
        const { events } = await world().change(tasks, { check: true });
        const statuses = events.flatMap((event) => (event.type === 'task' ? [event.status] : []));
        assert.deepEqual(statuses, ['would change', 'unknown', 'unknown']);
        await world().change(tasks);
        assert.equal(cluster().sql('SELECT count(*) FROM u', 'later'), '1');
      });

      it('reads rows, without rounding a number', async () => {
        let rows: unknown;
        const fact = postgresRows({
          database: 'shop',
          sql: 'SELECT $1::text AS a, 9007199254740993 AS big, 1.50 AS price, n FROM unnest($2::int[]) n',
          values: [TEXT, [2, 1]],
          server: cluster().server,
        });
        const { said } = await world().run(
          definePlaybook({
            plays: [
              {
                name: 'p',
                hosts: 'all',
                tasks: async ({ query }) => {
                  rows = await query(fact);
                  return [];
                },
              },
            ],
          }),
        );
        assert.deepEqual(
          rows,
          [2, 1].map((n) => ({ a: TEXT, big: '9007199254740993', price: 1.5, n })),
          said,
        );
      });
    });
  });
});
