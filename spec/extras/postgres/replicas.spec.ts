import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import {
  appendFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import {
  type PostgresPeer,
  type PostgresPrimaryWant,
  type PostgresReplicaWant,
  postgresPrimary,
  postgresReplica,
} from '../../../lib/extras/postgres/api.ts';
import { literal } from '../../../lib/extras/postgres/sql.ts';
import { secret, type Task } from '../../../lib/index.ts';
import { eachWorld } from '../../features/undo/world.ts';
import { Cluster, withEachRelease } from './cluster.ts';
import { changesIn, converge, refuses } from './runs.ts';

const PASSWORD = String.raw`it's: a \ "secret" $x`;

function tests(_: () => Cluster, programs: () => string): void {
  const world = eachWorld();
  let clusters: Cluster[] = [];
  let a: Cluster;
  let b: Cluster;

  function create(): Cluster {
    const cluster = new Cluster(programs());
    clusters.push(cluster);
    appendFileSync(join(cluster.data, 'pg_hba.conf'), 'local replication all scram-sha-256\n');
    cluster.control('reload');
    return cluster;
  }
  const peer = ({ directory }: Cluster, password = PASSWORD): PostgresPeer => ({
    host: directory,
    user: 'copier',
    password: secret(password),
  });
  const instance = ({ data, server }: Cluster) => ({ dataDirectory: data, binDirectory: programs(), server });
  const replica = (cluster: Cluster, of: Cluster, more: Partial<PostgresReplicaWant> = {}): Task =>
    postgresReplica({ ...instance(cluster), primary: peer(of), replace: ['unused'], ...more });
  const primary = (
    cluster: Cluster,
    others: readonly Cluster[],
    promote?: PostgresPrimaryWant['promote'],
  ): Task => postgresPrimary({ ...instance(cluster), replicas: others.map((other) => peer(other)), promote });
  const setPassword = (password: string) =>
    a.sql(`SET password_encryption = 'scram-sha-256'; ALTER ROLE copier PASSWORD ${literal(password)}`);
  const isRunning = ({ data }: Cluster) => existsSync(join(data, 'postmaster.pid'));
  const replaced = ({ directory }: Cluster) =>
    readdirSync(directory).filter((name) => name.includes('.replaced-'));
  const nameIn = async (task: Task) =>
    /add '(.*)' to replace/.exec((await world().play([task], { check: true })).said)?.[1] ?? assert.fail();

  /** Commits a row, and requires that the replica then has the same rows. */
  async function assertReplicates(from: Cluster, to: Cluster): Promise<void> {
    from.sql('INSERT INTO orders DEFAULT VALUES');
    const rows = (cluster: Cluster) => cluster.sql('SELECT count(*), sum(id) FROM orders');
    for (let i = 0; i < 100 && rows(from) !== rows(to); i++) await setTimeout(100);
    assert.equal(rows(to), rows(from));
    assert.equal(to.sql('SELECT pg_is_in_recovery()'), 't');
  }

  beforeEach(() => {
    [a, b] = [create(), create()];
    a.sql('CREATE ROLE copier LOGIN REPLICATION; CREATE TABLE orders (id serial)');
    setPassword(PASSWORD);
  });
  afterEach(() => {
    for (const cluster of clusters) cluster.remove();
    clusters = [];
  });

  it('copies over an unused cluster only if that is declared, and switches over without a loss', async () => {
    await refuses(world(), replica(b, a, { replace: [] }), /another cluster.*add 'unused' to replace/);
    assert.deepEqual(await converge(world(), [replica(b, a)]), [
      `data: unused cluster → copy of ${a.directory}`,
    ]);
    await assertReplicates(a, b);
    assert.equal((await world().change([replica(b, a)])).roundTrips, 1);
    await refuses(world(), primary(b, [a]), /is a standby/);
    await refuses(world(), primary(b, [], 'failover'), /its primary still accepts writes/);
    await refuses(world(), replica(a, b), /set demote: true/);

    a.sql('INSERT INTO orders SELECT generate_series(1, 50000)');
    await world().change([replica(a, b, { demote: true }), primary(b, [a], 'switchover')]);
    assert.equal(b.sql('SELECT count(*) FROM orders'), '50001');
    assert.deepEqual(changesIn(await world().change([primary(b, [a]), replica(a, b)])), []);
    await assertReplicates(b, a);
    assert.deepEqual(replaced(a), []);
  });

  it('takes a clone for unused also after autovacuum, unless it has an object or is to be demoted @full', async () => {
    b.control('stop');
    a.control('stop');
    rmSync(a.data, { recursive: true });
    execFileSync('cp', ['-a', b.data, a.data]);
    a.control('start', `-k ${a.directory}`);
    b.control('start');
    a.sql('CREATE ROLE copier LOGIN REPLICATION; CREATE TABLE orders (id serial)');
    setPassword(PASSWORD);
    // Large statistics take OIDs, as a user's objects do.
    b.sql('ANALYZE; CHECKPOINT');
    assert.equal(b.sql('SELECT next_oid >= 16384 FROM pg_control_checkpoint()'), 't');
    await refuses(world(), replica(b, a, { replace: [] }), /holds an unused cluster.*add 'unused' to/);
    await refuses(world(), replica(b, a, { demote: true }), /add 'primary-\d+-1' to replace/);
    for (const [object, database] of [['ROLE'], ['SCHEMA', 'template1']]) {
      b.sql(`CREATE ${object} precious`, database);
      assert.match(await nameIn(replica(b, a)), /^primary-/);
      b.sql(`DROP ${object} precious`, database);
    }
    await converge(world(), [replica(b, a)]);
    await assertReplicates(a, b);
  });

  describe('after faults @full', () => {
    it('keeps a cluster with data, whether it is running, stopped or has crashed', async () => {
      b.sql('CREATE TABLE precious ()');
      for (const stop of [undefined, 'stop -m immediate', 'stop']) {
        if (stop) b.control(stop);
        await refuses(world(), replica(b, a), /another cluster.*add 'primary-\d+-1' to replace/);
        if (stop) b.control('start');
      }
      b.control('stop');
      rmSync(join(b.data, 'PG_VERSION'));
      await refuses(world(), replica(b, a), /has files, but no PostgreSQL cluster/);
    });

    it('copies into a missing directory, and finishes an interrupted copy', async () => {
      b.control('stop');
      rmSync(b.data, { recursive: true });
      mkdirSync(`${b.data}.ts-play-copy`);
      writeFileSync(`${b.data}.ts-play-copy/PG_VERSION`, 'half');
      await converge(world(), [replica(b, a, { replace: [] })]);
      await assertReplicates(a, b);
      b.control('stop');
      assert.deepEqual(await converge(world(), [replica(b, a)]), [
        `server: stopped → streaming from ${a.directory}`,
      ]);
      b.control('stop');
      renameSync(b.data, `${b.data}.ts-play-copy.complete`);
      await converge(world(), [replica(b, a)]);
      await assertReplicates(a, b);
      assert.deepEqual(
        readdirSync(b.directory).filter((name) => name.startsWith('data')),
        ['data'],
      );
    });

    it('reports a rejected login, and follows a new password, which only a private file has', async () => {
      await world().change([replica(b, a)]);
      const rotated = replica(b, a, { primary: peer(a, 'second-secret') });
      const failed = await world().play([rotated]);
      assert.match(failed.said, /can't connect to the primary.*password authentication failed/s);
      assert.deepEqual(changesIn(await world().change([replica(b, a)])), []);
      setPassword('second-secret');
      await refuses(world(), replica(b, a), /password authentication failed for user "copier"/);
      assert.deepEqual(await converge(world(), [rotated]), ['password: changed']);
      b.control('restart');
      await assertReplicates(a, b);
      const modes = 'grep -rlF second-secret "$0" | xargs stat -c "%a %n"';
      assert.equal(String(execFileSync('sh', ['-c', modes, b.directory])), `600 ${b.data}/ts-play.pgpass\n`);
    });

    it('reports lost WAL with the reason, and copies again when that is declared', async () => {
      await world().change([replica(b, a)]);
      b.control('stop');
      for (let i = 0; i < 3; i++)
        a.sql('INSERT INTO orders DEFAULT VALUES; SELECT pg_switch_wal(); CHECKPOINT');
      b.control('start');
      await refuses(world(), replica(b, a), /has already been removed.*add 'standby-\d+-1' to replace/);
      await converge(world(), [replica(b, a, { replace: [await nameIn(replica(b, a))] })]);
      await assertReplicates(a, b);
    });

    it('fails over, moves another replica, and takes the former primary back only by its name', async () => {
      const c = create();
      await world().change([replica(b, a), replica(c, a)]);
      await assertReplicates(a, b);
      c.control('stop');
      await assertReplicates(a, b);
      a.sql("ALTER SYSTEM SET wal_keep_size = '1GB'");
      b.sql("ALTER SYSTEM SET wal_keep_size = '1GB'");
      b.control('reload');
      a.control('stop -m immediate');
      c.control('start');
      await refuses(world(), replica(b, a), /can't connect to the primary/);
      await refuses(world(), primary(b, [c], 'switchover'), /its primary does not answer/);
      await refuses(world(), primary(c, [b], 'failover'), /has received more of the primary's data/);
      await converge(world(), [primary(b, [a, c], 'failover')]);
      assert.deepEqual(await converge(world(), [replica(c, b)]), [`primary: ${b.directory}`]);
      await assertReplicates(b, c);

      await refuses(world(), primary(a, [b]), /is a former primary, because .* has been promoted/);
      await refuses(world(), replica(a, b, { demote: true }), /a stopped former primary/);
      assert.ok(!isRunning(a));
      a.control('start');
      a.sql('CREATE TABLE diverged ()');
      await refuses(world(), replica(a, b, { demote: true }), /a writable former primary/);
      await refuses(world(), replica(b, a), /a later timeline/);
      const replace = [await nameIn(replica(a, b))];
      await converge(world(), [replica(a, b, { replace })]);
      await assertReplicates(b, a);
      assert.equal(replaced(a).length, 1);

      // The declaration stays in the playbook, while the same directory becomes a former primary again.
      await world().change([replica(b, a, { demote: true }), primary(a, [b, c], 'switchover')]);
      await assertReplicates(a, b);
      a.control('stop');
      await world().change([primary(b, [a, c], 'failover')]);
      await refuses(world(), replica(a, b, { replace }), /has all its data: set demote: true/);
      await converge(world(), [replica(a, b, { replace, demote: true })]);
      await assertReplicates(b, a);
      assert.equal(replaced(a).length, 1);
    });

    it('does not fail over while the old primary only rejects the login', async () => {
      await world().change([replica(b, a)]);
      a.sql('ALTER ROLE copier NOLOGIN');
      await refuses(world(), primary(b, [], 'failover'), /may still accept writes.*not permitted to log in/);
    });

    it('starts a stopped primary', async () => {
      a.control('stop');
      assert.deepEqual(await converge(world(), [primary(a, [])]), ['server: stopped → running']);
      a.sql('INSERT INTO orders DEFAULT VALUES');
    });
  });
}

describe('PostgreSQL replicas @ci', () => withEachRelease(tests));
