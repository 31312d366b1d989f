import assert from 'node:assert/strict';
import { setTimeout } from 'node:timers/promises';
import { packageRoot } from '../../lib/util/package.ts';
import { quote } from '../../lib/util/sh.ts';
import { manual } from '../support/manual.ts';
import { follow, writeFiles } from '../support/walkthrough.ts';
import { lab, on } from './support/lab.ts';
import { Workstation } from './templates/workstation.ts';

const [DB1, DB2] = ['hadoop001', 'hadoop002'];
const ADDRESSES = { [DB1]: '192.0.2.11', [DB2]: '192.0.2.12' };
const PRIMARY = `host=${Object.values(ADDRESSES).join(',')} target_session_attrs=read-write`;
const BUILD = 'A primary with a replica';
const SITE = 'site.ts -i inventory.yml';
const SHOP_A = 'user=shop_a password=first-shop-secret';
const SHOP_B = 'user=shop_b password=second-shop-secret';
const analyst = (name: string, host: string) =>
  `host=${ADDRESSES[host]} user=${name} password=secret-of-${name}`;

/** What a client gets: the result of its statement, or the error. */
async function client(workstation: Workstation, conninfo: string, sql: string): Promise<string> {
  const psql = `timeout 120 psql -XwqAt ${quote(`${conninfo} dbname=shop connect_timeout=10`)} -c ${quote(sql)}`;
  return (await workstation.shell(`${psql} 2>&1 || echo failed`)).stdout.trim();
}

function administrator(host: string, sql: string): Promise<string> {
  return on(host, `cd /; runuser -u postgres -- psql -XqAt -v ON_ERROR_STOP=1 -c ${quote(sql)} shop`);
}

/** An application that inserts numbered rows, each through a new connection. */
class Writer {
  readonly acknowledged: number[] = [];
  readonly failures: string[] = [];
  login = SHOP_A;
  #isStopped = false;
  readonly #ended: Promise<void>;

  constructor(workstation: Workstation) {
    this.#ended = this.#write(workstation);
  }

  async #write(workstation: Workstation): Promise<void> {
    for (let id = 1; !this.#isStopped; id++) {
      const said = await client(workstation, `${PRIMARY} ${this.login}`, `INSERT INTO orders VALUES (${id})`);
      if (said === '') this.acknowledged.push(id);
      else this.failures.push(said);
      await setTimeout(200);
    }
  }

  /** Waits until a request that starts after this call has succeeded. */
  async progress(): Promise<void> {
    const count = this.acknowledged.length + 2;
    for (let i = 0; i < 600 && this.acknowledged.length < count; i++) await setTimeout(100);
    assert.ok(this.acknowledged.length >= count, this.failures.at(-1) ?? 'a commit is waiting');
  }

  stop(): Promise<void> {
    this.#isStopped = true;
    return this.#ended;
  }
}

describe('the guide to PostgreSQL @full', function () {
  this.timeout('10m');
  this.bail(true);
  const workstation = new Workstation();
  let writer: Writer | undefined;
  const application = () => writer ?? assert.fail('the application has not started');
  const ask = (conninfo: string, sql: string) => client(workstation, conninfo, sql);
  const edit = (script: string) => workstation.ok(`sed -i ${quote(script)} group_vars/db.yml`);
  const section = (heading: string) => manual('guide/postgres.md', heading);

  /** Follows a section. `drift` must find what each run of the playbook then changes. */
  const followSection = (heading: string, afterRun = async () => {}) =>
    follow(section(heading), workstation.directory, async (line) => {
      const isRun = line.includes(`ts-play ${SITE}`);
      if (isRun && heading !== BUILD) await assertDrift(/\S/);
      const ended = await workstation.ok(line.replace('npx ', ''));
      if (isRun) await afterRun();
      return ended;
    });

  const assertDrift = (reason: RegExp) => assertFails(`drift ${SITE}`, reason);

  async function assertFails(args: string, reason: RegExp): Promise<void> {
    const { code, stdout } = await workstation.shell(`ts-play ${args} 2>&1`);
    assert.equal(code, 2, stdout);
    assert.match(stdout, reason);
  }

  /** Nothing drifts, only the primary accepts writes, and each server has every acknowledged row. */
  async function assertHealthy(primary: string, ...replicas: readonly string[]): Promise<void> {
    assert.match((await workstation.ok(`ts-play drift ${SITE}`)).stdout, /no drift/);
    const acknowledged = [...application().acknowledged];
    await application().progress();
    for (const host of [primary, ...replicas]) {
      const missing = `SELECT unnest('{${acknowledged}}'::int[]) EXCEPT TABLE orders`;
      assert.equal(await administrator(host, missing), '');
      assert.equal(await administrator(host, 'SELECT pg_is_in_recovery()'), host === primary ? 'f' : 't');
    }
  }

  async function withoutFailedRequests(work: () => Promise<unknown>): Promise<void> {
    await application().progress();
    const { length } = application().failures;
    await work();
    await application().progress();
    assert.deepEqual(application().failures.slice(length), []);
  }

  before(async () => {
    await lab('down');
    await lab('up', '--hosts', '2', '--profile', `${packageRoot}/spec/hosts/tasks/tasks.profile.yml`);
    await workstation.install();
    await workstation.ok(`echo '{"type": "module"}' >package.json`);
  });
  after(async () => {
    await writer?.stop();
    workstation.dispose();
    await lab('down');
  });

  it('says in a dry run on new hosts that the result depends on the installation', async () => {
    writeFiles(section(BUILD), workstation.directory);
    const { stdout } = await workstation.ok(`ts-play ${SITE} --check`);
    assert.match(stdout, /unknown: .*PostgreSQL primary.*\n?.*no psql; it may depend on "package/);
    await on(DB1, 'test ! -e /etc/postgresql');
  });

  it('builds a replica on which an analyst reads a new table', async () => {
    await followSection(BUILD);
    assert.equal(await ask(`${PRIMARY} ${SHOP_A}`, 'CREATE TABLE orders (id int PRIMARY KEY)'), '');
    writer = new Writer(workstation);
    await writer.progress();
    await workstation.assertConverged('-i inventory.yml');
    assert.equal(await ask(analyst('ann', DB2), 'SELECT min(id), pg_is_in_recovery() FROM orders'), '1|t');
    assert.match(await ask(analyst('ann', DB1), 'DELETE FROM orders'), /permission denied/);
  });

  it("restores a dump of the nightly job, and gives its tables to the application's role", async () => {
    await administrator(DB1, "CREATE TABLE customers AS SELECT 'Ada' AS name");
    const job = String.raw`crontab -l | sed -n 's/\\%/%/g; s/^30 2 \* \* \* //p' | sh`;
    const dump = 'cd /var/backups/shop && pg_restore -t customers -f - ???.dump | grep -qx Ada';
    const script = `${job} && ${dump} && pg_dump -Fc -t customers -f import.dump shop`;
    await on(DB1, `cd /; runuser -u postgres -- sh -c ${quote(script)}`);
    await administrator(DB1, 'DROP TABLE customers');
    await withoutFailedRequests(() => followSection('Restore a dump'));
    assert.equal(await ask(`${PRIMARY} ${SHOP_A}`, 'ALTER TABLE customers ADD city text'), '');
    await assertHealthy(DB1, DB2);
    assert.equal(await ask(analyst('ann', DB2), 'SELECT name FROM customers'), 'Ada');
  });

  it("rotates the application's password without a failed request", async () => {
    await withoutFailedRequests(() =>
      followSection('Rotate a password', async () => {
        application().login = SHOP_B;
        await application().progress();
      }),
    );
    assert.match(await ask(`host=${ADDRESSES[DB1]} ${SHOP_A}`, 'SELECT'), /authentication failed|no pg_hba/);
    const create = "CREATE TABLE carts (); SELECT tableowner FROM pg_tables WHERE tablename = 'carts'";
    assert.equal(await ask(`${PRIMARY} ${SHOP_B}`, create), 'shop');
    await assertHealthy(DB1, DB2);
  });

  it('rotates the password for replication, and restores a password with undo', async () => {
    await edit('s/first-replication/second-replication/');
    await assertDrift(/PostgreSQL replica/);
    await withoutFailedRequests(() => workstation.ok(`ts-play ${SITE}`));
    await on(DB2, 'systemctl restart postgresql');
    await edit('s/secret-of-ann/another-secret/');
    await workstation.ok(`ts-play ${SITE}`);
    assert.match(await ask(analyst('ann', DB1), 'SELECT'), /authentication failed/);
    await workstation.ok('ts-play undo --yes');
    await edit('s/another-secret/secret-of-ann/');
    assert.equal(await ask(analyst('ann', DB1), 'SELECT 1'), '1');
    await assertHealthy(DB1, DB2);
    const search = 'grep -rlE "(first|second)-[a-z]+-secret" /var/log /var/lib/ts-play* /etc || true';
    for (const host of [DB1, DB2]) assert.equal(await on(host, search), '');
  });

  it('raises and lowers a limit that a standby needs too', async () => {
    await followSection('Settings and restarts');
    for (const host of [DB1, DB2]) assert.equal(await administrator(host, 'SHOW max_connections'), '150');
    await assertHealthy(DB1, DB2);
  });

  it('keeps both servers running after a bad setting, and after the wrong order', async () => {
    for (const [bad, repair] of [
      ['$a\\  wal_level: minimal', '/wal_level/d'],
      ['s/max_connections: 150/max_connections: 50/', 's/max_connections: 50/max_connections: 150/'],
    ] as const) {
      await edit(bad);
      await assertDrift(/wal_level|max_connections/);
      await assertFails(SITE, /failed: db2 .* setting (wal_level|max_connections)/);
      await application().progress();
      await edit(repair);
      await workstation.ok(`ts-play ${SITE}`);
      await assertHealthy(DB1, DB2);
    }
  });

  it('switches over only when that is declared, as a dry run predicts', async () => {
    await workstation.ok("sed 's/{ db1: }/{ db2: }/' inventory.yml >swapped.yml");
    await withoutFailedRequests(async () => {
      await assertFails('site.ts -i swapped.yml', /is a standby/);
      await assertFails('site.ts -i swapped.yml --promote failover', /still accepts writes/);
      const predicted = await workstation.shell(
        'ts-play site.ts -i swapped.yml --promote switchover --check',
      );
      assert.match(predicted.stdout, /^[~!] \w+: .* role primary → replica of 192.0.2.12/m);
    });
    await followSection('Switch over');
    await assertHealthy(DB2, DB1);
  });

  it('locks a leaver out on the new primary, which has not created the role', async () => {
    assert.equal(await ask(analyst('bob', DB1), 'SELECT min(id) FROM orders'), '1');
    await edit('/bob:/d');
    await assertDrift(/bob/);
    await workstation.ok(`ts-play ${SITE}`);
    await application().progress();
    for (const host of [DB1, DB2]) assert.match(await ask(analyst('bob', host), 'SELECT'), /FATAL/);
    await assertHealthy(DB2, DB1);
  });

  it('fails over after a power cut, without losing an acknowledged row', async () => {
    await lab('kill', DB2);
    await followSection('Fail over');
    await assertHealthy(DB1);
  });

  it('does not start the former primary at its boot, or for an old inventory', async () => {
    await lab('start', DB2);
    await on(DB2, 'systemctl is-system-running --wait || true');
    assert.match(await on(DB2, 'journalctl -b -u "postgresql@*"'), /192.0.2.11 has been promoted/);
    await assertFails('site.ts -i swapped.yml', /is a former primary/);
    assert.match(await on(DB2, 'pg_lsclusters'), / down /);
  });

  it('brings the former primary back as a replica, and keeps its old data', async () => {
    let name = '';
    const codes = await follow(
      section('Bring a former primary back'),
      workstation.directory,
      async (line) => {
        if (line.includes('--replace')) await assertDrift(/former primary/);
        const ended = await workstation.shell(line.replace('npx ', '').replace(/primary-\d+-\d+/, name));
        name ||= /primary-\d+-\d+/.exec(ended.stdout)?.[0] ?? '';
        return ended;
      },
    );
    assert.deepEqual(codes, [0, 2, 0]);
    await assertHealthy(DB1, DB2);
    assert.equal(await on(DB2, 'ls -d /var/lib/postgresql/*/main.replaced-*/PG_VERSION | wc -l'), '2');
  });

  it('starts the primary at its boot', async () => {
    await lab('kill', DB1);
    await lab('start', DB1);
    await application().progress();
    await assertHealthy(DB1, DB2);
  });
});
