import assert from 'node:assert/strict';
import { packageRoot } from '../../lib/util/package.ts';
import { quote } from '../../lib/util/sh.ts';
import { manual } from '../support/manual.ts';
import { follow, writeFiles } from '../support/walkthrough.ts';
import { lab, on } from './support/lab.ts';
import { Workstation } from './templates/workstation.ts';

const [PRIMARY, REPLICA] = ['hadoop001', 'hadoop002'];
const ADDRESSES = { [PRIMARY]: '192.0.2.11', [REPLICA]: '192.0.2.12' };
const BUILD = 'A primary with a replica';

/** What a client on the other host gets: the result of its statement, or the error. */
function client(server: string, user: string, password: string, sql: string): Promise<string> {
  const psql = `PGPASSWORD=${password} psql -XwqAt -h ${ADDRESSES[server]} -U ${user} -c ${quote(sql)} shop`;
  return on(server === PRIMARY ? REPLICA : PRIMARY, `${psql} 2>&1 || true`);
}

/** Commits a row on the primary, and waits until the replica has it. */
function replicate(password: string, sql: string): Promise<string> {
  const caughtUp = 'SELECT 1 FROM pg_stat_replication WHERE replay_lsn >= pg_current_wal_flush_lsn()';
  const wait = `for _ in $(seq 150); do [ -z "$(runuser -u postgres -- psql -XAtc '${caughtUp}')" ] || exit 0; sleep 0.2; done; exit 1`;
  return client(PRIMARY, 'shop', password, sql).then((output) =>
    on(PRIMARY, `cd /; ${wait}`).then(() => output),
  );
}

describe('the guide to PostgreSQL @full', function () {
  this.timeout('10m');
  const workstation = new Workstation();
  const followSection = (heading: string) =>
    follow(manual('guide/postgres.md', heading), workstation.directory, (line) =>
      workstation.ok(line.replace('npx ', '')),
    );

  before(async () => {
    await lab('down');
    await lab('up', '--hosts', '2', '--profile', `${packageRoot}/spec/hosts/tasks/tasks.profile.yml`);
    await workstation.install();
    await workstation.ok(`echo '{"type": "module"}' >package.json`);
  });
  after(async () => {
    workstation.dispose();
    await lab('down');
  });

  it('says in a dry run on new hosts that the result depends on the installation', async () => {
    writeFiles(manual('guide/postgres.md', BUILD), workstation.directory);
    const { stdout } = await workstation.ok('ts-play site.ts -i inventory.yml --check');
    assert.match(stdout, /unknown: .*PostgreSQL.*\n?.*no psql; it may depend on "package/);
    assert.match(stdout, /unknown: .*PostgreSQL role shop.*\n?.*for the same reason as "PostgreSQL/);
    await on(PRIMARY, 'test ! -e /etc/postgresql');
  });

  it('builds a replica on which the read-only role reads a new table', async () => {
    await followSection(BUILD);
    assert.equal(await replicate('first-shop-secret', "CREATE TABLE orders AS SELECT 'tea' AS item"), '');
    assert.equal(
      await client(REPLICA, 'reports', 'first-reports-secret', 'SELECT *, pg_is_in_recovery() FROM orders'),
      'tea|t',
    );
    assert.match(
      await client(PRIMARY, 'reports', 'first-reports-secret', 'DELETE FROM orders'),
      /permission denied/,
    );
    await workstation.assertConverged('-i inventory.yml');
  });

  it('has a nightly job whose dump contains the data', async () => {
    const job = String.raw`crontab -l | sed -n 's/\\%/%/g; s/^30 2 \* \* \* //p' | sh`;
    await on(PRIMARY, `cd /; runuser -u postgres -- sh -c ${quote(job)}`);
    assert.match(await on(PRIMARY, 'pg_restore -f - /var/backups/shop/*.dump'), /^tea$/m);
  });

  it('rotates the passwords, with which the replica connects again', async () => {
    await followSection('Rotate a password');
    await on(REPLICA, 'systemctl restart postgresql@15-main');
    assert.match(await client(PRIMARY, 'shop', 'first-shop-secret', 'SELECT'), /authentication failed/);
    assert.equal(await replicate('second-shop-secret', "UPDATE orders SET item = 'coffee'"), '');
    assert.equal(await client(REPLICA, 'reports', 'second-reports-secret', 'TABLE orders'), 'coffee');
    assert.equal(
      await on(PRIMARY, 'grep -rlE "(first|second)-[a-z]+-secret" /var/log /var/lib/ts-play* || true'),
      '',
    );
  });

  it('restores the old passwords with undo', async () => {
    await workstation.ok('ts-play undo --yes');
    await on(REPLICA, 'systemctl restart postgresql@15-main');
    assert.equal(await replicate('first-shop-secret', "UPDATE orders SET item = 'water'"), '');
    assert.equal(await client(REPLICA, 'reports', 'first-reports-secret', 'TABLE orders'), 'water');
  });
});
