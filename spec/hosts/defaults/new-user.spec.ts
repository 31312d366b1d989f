import assert from 'node:assert/strict';
import { until } from '../../support/polling.ts';
import { BROKERS, untilBackendsUp, vipHolder } from '../support/cluster.ts';
import { describeHosts, inventoryPath, play, remove, succeeds } from '../support/init-cluster.ts';
import { LAB, lab, on, SITE, troubles, tsPlay } from '../support/lab.ts';
import { underApplication } from '../support/load/load.ts';
import { assertRejected, assertUnchanged, endedWith } from '../support/outcomes.ts';
import { brokerSettings, onBrokers, publicPorts, starts } from './support.ts';

describe('the first run of the README on Debian 13 @ci', function () {
  firstRun.call(this, 'trixie');
});

for (const image of ['bookworm', 'forky'])
  describe(`the first run of the README on ${image} @full`, function () {
    firstRun.call(this, image);
  });

describe('the first run on Debian 12, without a choice of replication @full', function () {
  this.timeout('10m');
  this.bail(true);
  const [HOST, NEW] = ['hadoop001', 'hadoop002'];
  const OPEN = ['-e', 'ha_policy_replication=auto'];
  const policies = () => on(HOST, 'rabbitmqctl -q list_policies');

  before(() => describeHosts('bookworm', [HOST, NEW]));
  after(remove);

  async function assertAsked(): Promise<void> {
    const played = endedWith(2, await play('site.ts', OPEN));
    assert.match(troubles(played), /ha_policy_replication: mirrored/);
    assert.equal(played.events.filter((each) => each.type === 'task' && each.status === 'changed').length, 0);
  }

  it('stops before it installs anything', async () => {
    await assertAsked();
    assert.equal(await on(HOST, 'ls -d /etc/rabbitmq 2>/dev/null || :'), '');
  });

  it('also stops if an earlier run has started a broker, but has not set the policy', async () => {
    await succeeds('site.ts', '--limit', HOST, '--role', 'erlang-cookie', '--role', 'rabbit-join');
    await assertAsked();
    assert.doesNotMatch(await policies(), /ha-mode/);
  });

  it('does not ask a mirrored cluster that gets another broker', async () => {
    await succeeds('site.ts', '--limit', HOST, '--role', 'ha-policy');
    await succeeds('site.ts', ...OPEN);
    assert.match(await on(NEW, 'rabbitmqctl -q list_policies'), /"ha-mode":"all"/);
  });
});

function firstRun(this: Mocha.Suite, image: string): void {
  this.timeout('15m');
  this.bail(true);

  before(async () => {
    await describeHosts(image, BROKERS);
    // The installer of Debian writes this line, with a domain if it was given one.
    for (const [at, host] of BROKERS.entries())
      await on(
        host,
        `sed -i '/ ${host}$/d; 1a 127.0.1.1 ${at === 1 ? '' : `${host}.example.com `}${host}' /etc/hosts`,
      );
    await succeeds('site.ts');
  });
  after(remove);

  it('starts each broker once, with the safe defaults', async () => {
    assert.deepEqual(await starts(), [1, 1, 1]);
    assert.deepEqual(await brokerSettings(), Array(3).fill('{3,true}'));
    for (const host of BROKERS) assert.equal(await publicPorts(host), '', host);
  });

  it('enables all stable feature flags', async () => {
    const flags = await on('hadoop001', 'rabbitmqctl -q list_feature_flags name state stability');
    assert.match(flags, /\tenabled\t/);
    assert.doesNotMatch(flags, /^(?!khepri_db)\w+\tdisabled\tstable/m);
  });

  it('leaves a healthy cluster, and nothing to do', async () => {
    await untilBackendsUp();
    await succeeds('status.ts');
    assertUnchanged(await succeeds('site.ts'));
  });

  it('reports a file in conf.d that sets a managed key, before any change @full', async () => {
    const path = '/etc/rabbitmq/conf.d/90-own.conf';
    const named = /90-own\.conf on hadoop002 sets management\.tcp\.ip, cluster_partition_handling, which/;
    await on(
      'hadoop002',
      `printf 'heartbeat = 20\\nmanagement.tcp.ip = 0.0.0.0\\ncluster_partition_handling = ignore\\n' >${path}`,
    );
    const refused = await play('site.ts');
    assertRejected(refused);
    assert.match(troubles(refused), named);
    assert.match(endedWith(2, await play('status.ts')).stdout, named);
    const drift = await tsPlay(['drift', SITE, '-i', inventoryPath(), '-e', `lab_name=${LAB}`]);
    assert.equal(drift.code, 2);
    assert.match(drift.stdout + drift.stderr, named);
    await on('hadoop002', `sed -i '2,$d' ${path}`);
    assertUnchanged(await succeeds('site.ts'));
  });

  it('replaces a weak cookie without a restart, as adopt.ts announces @full', async () => {
    const file = '/var/lib/rabbitmq/.erlang.cookie';
    await succeeds('site.ts', '-e', 'erlang_cookie=ABCDEFGHIJKLMNOPQRST');
    const adopted = await tsPlay(['playbooks/adopt.ts', '-i', inventoryPath(), '-e', `lab_name=${LAB}`]);
    assert.match(adopted.stdout, /hadoop001, hadoop002, hadoop003: the weak Erlang cookie is replaced/);
    await underApplication(() => succeeds('site.ts'));
    assert.deepEqual(await onBrokers(`wc -c <${file}`), ['64', '64', '64']);
    assert.deepEqual(await starts(), [1, 1, 1]);
    assertUnchanged(await succeeds('site.ts'));
  });

  it('fails over when the host with the virtual IP loses power, and is healthy after its return', async () => {
    const holder = await vipHolder();
    await underApplication(async (confirms) => {
      // RabbitMQ saves the names of the application's new Raft groups with a delay, and never restarts an unsaved member.
      await on(holder, "rabbitmqctl eval '[ok = dets:sync(Table) || Table <- dets:all()].'");
      await lab('kill', holder);
      await confirms();
    });
    const [other = ''] = BROKERS.filter((host) => host !== holder);
    assert.match(await on(other, 'ip -o -4 address'), /192\.0\.2\.200/);
    assert.match(endedWith(4, await play('status.ts')).stdout, new RegExp(holder));
    await lab('start', holder);
    await on(holder, 'timeout 200 systemctl is-system-running --wait');
    await untilBackendsUp();
    // The returned broker's replicas take a moment to catch up.
    await until(
      () => play('status.ts'),
      ({ code }) => code === 0,
      90,
    );
  });
}
