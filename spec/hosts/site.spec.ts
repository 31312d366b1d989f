import assert from 'node:assert/strict';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { encodings, leaks } from '../support/encodings.ts';
import { until } from '../support/polling.ts';
import {
  BROKERS,
  type ClusterStatus,
  curlAs,
  fingerprint,
  freshLab,
  mainPids,
  PROXIES,
  partitionHandling,
  rabbit,
  STATS_CURL,
  STATS_PORT,
  untilBackendsUp,
  vipHolder,
  vipHolders,
} from './support/cluster.ts';
import { CACHE, lab, on, ownCache, type Played, site, tasksWith, troubles } from './support/lab.ts';
import { underLoad } from './support/load/load.ts';
import { assertAsPredicted, assertUnchanged } from './support/outcomes.ts';
import { ProcessWatch } from './support/process-watch.ts';
import { countedSite, type RunCost } from './support/run-cost.ts';
import { passwordRotation } from './support/secrets.ts';

/** A little more than a converged run needs. Before you raise one, measure: `npm run bench -- --only floor`. */
const MOST: RunCost = { roundTrips: 2, processes: 220, codeBytes: 1_490_000, calls: 575_000 };

describe('site.ts on real hosts @ci', function () {
  this.timeout('25m');

  before(() => freshLab());
  after(() => lab('down'));

  /** The first run must compile, whatever other specs have built. */
  const env = { TS_PLAY_CACHE: ownCache() };
  let predicted: Played;
  let first: Played;

  it('changes nothing on fresh hosts with --check', async () => {
    const before = await Promise.all(BROKERS.map(fingerprint));
    predicted = await site(['--check', '--diff'], { env });
    assert.equal(predicted.code, 0, troubles(predicted));
    const after = await Promise.all(BROKERS.map(fingerprint));
    BROKERS.forEach((host, i) => {
      const [was, is] = [new Set(before[i]?.split('\n')), new Set(after[i]?.split('\n'))];
      assert.deepEqual(
        [...is].filter((line) => !was.has(line)),
        [],
        host,
      );
      assert.deepEqual(
        [...was].filter((line) => !is.has(line)),
        [],
        host,
      );
    });
    assert.ok(tasksWith('changed', predicted).length > 40);
  });

  const secrets = ['lab-admin-password', 'lab-stats-password', 'lab-vrrp'];
  it('never shows a secret, also not in the diffs of check mode', () => {
    assert.deepEqual(leaks(predicted.stdout + predicted.stderr, secrets), []);
  });

  it('builds the cluster, with the secrets in no output, argument or environment', async () => {
    const watch = new ProcessWatch(secrets.flatMap((secret) => Object.values(encodings(secret))));
    first = await site(['-vvv'], { env });
    const { found, rounds } = await watch.end();
    assert.equal(first.code, 0, troubles(first));
    cpSync(join(env.TS_PLAY_CACHE, 'builds'), join(CACHE, 'builds'), { recursive: true });
    assert.deepEqual(leaks(first.stdout + first.stderr, secrets), []);
    assert.deepEqual(found, []);
    assert.ok(rounds > 100, `${rounds} rounds`);
  });

  it('changes exactly what check mode predicted', () => {
    assertAsPredicted(first, predicted);
    assert.deepEqual(tasksWith('unknown', predicted), []);
  });

  it('starts each proxy service once, without a restart or reload', () => {
    const handlers = tasksWith('changed', first).filter((task) => /-build \| (restart|reload) /.test(task));
    assert.deepEqual(handlers, []);
  });

  it('compiles each source once, on another proxy, and shares the build', () => {
    const compiled = tasksWith('changed', first).filter((task) => / \| build /.test(task));
    assert.deepEqual(
      compiled.map((task) => task.replace(/ \d.*$/, '')),
      ['hadoop001 | haproxy-build | build haproxy', 'hadoop002 | keepalived-build | build keepalived'],
    );
  });

  it('has three running nodes, with hadoop002 as ram node', async () => {
    for (const host of BROKERS) {
      const status = await rabbit<ClusterStatus>(host, 'cluster_status');
      assert.deepEqual(
        [...status.running_nodes].sort(),
        BROKERS.map((name) => `rabbit@${name}`),
      );
      assert.deepEqual([...status.disk_nodes].sort(), ['rabbit@hadoop001', 'rabbit@hadoop003']);
      assert.deepEqual(status.ram_nodes, ['rabbit@hadoop002']);
      assert.equal(status.cluster_name, 'lab');
    }
  });

  it('sets pause_minority on every broker by default', async () => {
    assert.deepEqual(
      await partitionHandling(),
      BROKERS.map(() => 'pause_minority'),
    );
  });

  it('has the same cookie on all hosts, with mode 0400 and the broker’s user as owner', async () => {
    const said = await Promise.all(
      BROKERS.map((host) =>
        on(
          host,
          "stat -c '%a %U %G' /var/lib/rabbitmq/.erlang.cookie; rabbitmq-diagnostics -q erlang_cookie_hash",
        ),
      ),
    );
    assert.equal(new Set(said).size, 1, said.join('\n'));
    assert.match(said[0] ?? '', /^400 rabbitmq rabbitmq\n\S{20,}/);
    // Debian's package would replace the 20 letters that Erlang generated.
    assert.equal(await on('hadoop001', 'wc -c </var/lib/rabbitmq/.erlang.cookie'), '64');
  });

  it('has an administrator and the policy, but no guest', async () => {
    const users = await rabbit<readonly { user: string; tags: readonly string[] }[]>(
      'hadoop003',
      'list_users',
    );
    assert.deepEqual(users, [
      { user: 'admin', tags: ['administrator'] },
      { user: 'ts-play-haproxy', tags: ['management'] },
    ]);
    await on('hadoop003', 'printf "%s" lab-admin-password | rabbitmqctl -q authenticate_user admin');
    const policies = await rabbit<readonly Record<string, unknown>[]>('hadoop003', 'list_policies');
    assert.deepEqual(policies.map(({ name }) => name).sort(), ['ha-all', 'ha-all-dead-letters']);
    const policy = policies.find(({ name }) => name === 'ha-all');
    assert.deepEqual(JSON.parse(String(policy?.definition)), {
      'ha-mode': 'all',
      'ha-sync-mode': 'automatic',
    });
  });

  it('has all backends up on both proxies, and a stats page that requires a password', async () => {
    await untilBackendsUp();
    for (const proxy of PROXIES) {
      const url = `http://127.0.0.1:${STATS_PORT}/stats`;
      const code = (curl: string) => on(proxy, `${curl} -s -o /dev/null -w '%{http_code}' ${url}`);
      assert.equal(await code('curl'), '401');
      assert.equal(await code(curlAs('admin:wrong')), '401');
      assert.equal(await code(STATS_CURL), '200');
    }
  });

  it('has the virtual IP on exactly one host', async () => {
    await vipHolder();
    assert.deepEqual(await vipHolders(['hadoop003']), []);
  });

  it('serves a real client through virtual IP and HAProxy, with a mirrored queue', async () => {
    await underLoad((confirms) => confirms());
    const queues = await rabbit<readonly { name: string; slave_pids: readonly string[] }[]>(
      'hadoop001',
      'list_queues name slave_pids',
    );
    assert.equal(queues.find(({ name }) => name === 'e2e.client')?.slave_pids.length, 2);
  });

  it('changes and restarts nothing in the second run', async () => {
    const pids = () =>
      Promise.all([
        mainPids('rabbitmq-server', BROKERS),
        mainPids('haproxy', PROXIES),
        mainPids('keepalived', PROXIES),
      ]);
    const before = await pids();
    // This run also fills the caches of compiled code for the next test.
    assertUnchanged(await site());
    assert.deepEqual(await pids(), before);
  });

  it('needs few round trips, processes and little code for a run without changes', async () => {
    // On a loaded machine the look-ahead may reach its time limit. Its probes then run again, in further round trips.
    // A slow run also executes more code.
    const isUndisturbed = ({ roundTrips, codeBytes }: RunCost) =>
      roundTrips <= MOST.roundTrips && codeBytes <= MOST.codeBytes;
    const counted = await until(() => countedSite(BROKERS), isUndisturbed, 300);
    console.log(`      ${JSON.stringify(counted)}`);
    const excess = (Object.keys(MOST) as (keyof RunCost)[]).flatMap((name) =>
      counted[name] > MOST[name] ? `${name}: ${counted[name]}, more than ${MOST[name]}` : [],
    );
    assert.deepEqual(excess, []);
  });

  describe('new passwords from a vault', passwordRotation);
});
