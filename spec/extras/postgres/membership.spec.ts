import assert from 'node:assert/strict';
import { withMembership } from '../../../lib/extras/postgres/membership.ts';
import { psql } from '../../../lib/extras/postgres/server.ts';
import type { Sql } from '../../../lib/extras/postgres/sql.ts';
import { action } from '../../../lib/index.ts';
import { eachWorld } from '../../undo/world.ts';
import { type Cluster, withEachRelease } from './cluster.ts';

function tests(cluster: () => Cluster): void {
  const world = eachWorld();
  const admin = () => ({ ...cluster().server, user: 'admin', password: 'admin word' });
  const asAdmin = (sql: string) => cluster().client('admin', 'admin word', sql);
  const memberships = () =>
    cluster().sql(
      "SELECT * FROM pg_auth_members m ORDER BY m; SELECT rolinherit FROM pg_roles WHERE rolname = 'admin'",
    );

  before(() => {
    cluster().sql("CREATE ROLE admin LOGIN CREATEROLE CREATEDB PASSWORD 'admin word'");
  });

  it('lends the privileges of roles, and leaves the memberships as they were', async () => {
    const run = (sql: Sql) => world().play([action({ title: 'SQL', run: psql(admin(), sql) })]);
    const odd = `o'"d\\d :x`;
    const weak = cluster().version >= 16 ? 'WITH INHERIT FALSE' : '';
    assert.equal(asAdmin(`CREATE ROLE "o'""d\\d :x"; CREATE ROLE joined; GRANT joined TO admin ${weak}`), '');
    cluster().sql(
      `CREATE TABLE a (); ALTER TABLE a OWNER TO "o'""d\\d :x"; CREATE TABLE b (); ALTER TABLE b OWNER TO joined`,
    );
    for (const inherit of ['NOINHERIT', 'INHERIT']) {
      cluster().sql(`ALTER ROLE admin ${inherit}`);
      const before = memberships();
      const inner = withMembership({ oids: "SELECT relowner FROM pg_class WHERE relname IN ('a', 'b')" }, [
        'TRUNCATE public.b;',
      ]);
      const { exitCode, said } = await run(
        withMembership([odd, 'missing', 'postgres'], [...inner, 'TRUNCATE public.a;']),
      );
      assert.equal(exitCode, 0, said);
      assert.match((await run(withMembership([odd], ['SELECT 1 / 0;']))).said, /division by zero/);
      assert.equal(memberships(), before);
    }
    assert.equal(asAdmin('CREATE ROLE gone'), '');
    assert.equal((await run(withMembership(['gone'], ['DROP OWNED BY gone; DROP ROLE gone;']))).exitCode, 0);
  });
}

describe('the memberships of an administrator who is no superuser @ci', () => withEachRelease(tests));
