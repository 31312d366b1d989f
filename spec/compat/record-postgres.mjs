// @ts-check
// `node spec/compat/record-postgres.mjs COMMIT` archives a release's password verifiers, and its undo and pruning records for PostgreSQL.
import assert from 'node:assert/strict';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { prepareClone } from '../../lib/launch/setup.mjs';
import { buildRelease } from './release.mjs';

const [commit = ''] = process.argv.slice(2);
assert.ok(commit, 'usage: node spec/compat/record-postgres.mjs COMMIT');
await prepareClone({ specs: true });
/** @type {typeof import('./site.ts')} */
const { FIXTURES, Site } = await import('./site.ts');
/** @type {typeof import('./postgres-site.ts')} */
const { PostgresSite } = await import('./postgres-site.ts');

const release = buildRelease(commit);
const site = new PostgresSite();
try {
  site.resetSystem();
  site.cluster.sql(`CREATE ROLE boss LOGIN SUPERUSER PASSWORD 'administrator-secret';
CREATE ROLE admin LOGIN CREATEROLE CREATEDB PASSWORD 'administrator-secret';
CREATE TABLE orders (id int);`);
  const dump = site.withServer(
    `for LIMIT in 10 20; do export LIMIT; ts_play postgres.mjs -i hosts.yml >/dev/null 2>&1; done
PGPASSFILE=pgpass pg_dumpall -h /srv/socket -U boss`,
    release,
  );
  // A dump lacks the settings, and the OID by which a verifier's comment names its role.
  const oid = site.cluster.sql("SELECT 'shop'::regrole::oid");
  site.write({
    'host/server.sql': `${dump.replace('CREATE ROLE postgres;\n', '')}
UPDATE pg_description SET description = replace(description, 'role ${oid}', 'role ' || 'shop'::regrole::oid)
  WHERE classoid = 'pg_largeobject'::regclass;
ALTER SYSTEM SET work_mem = '${site.cluster.sql('SHOW work_mem')}';
SELECT pg_reload_conf();
`,
  });
  site.withServer(`${Site.SNAPSHOT} state`);
  cpSync(site.path('snapshot.tar.gz'), join(FIXTURES, commit, 'postgres.tar.gz'));
} finally {
  site.dispose();
}
