import assert from 'node:assert/strict';
import { backends, type ClusterStatus, PROXIES, rabbit } from '../support/cluster.ts';
import { api } from '../support/dead-letters.ts';
import { reportFigure } from '../support/figures.ts';
import { describeHosts, play, remove, succeeds } from '../support/init-cluster.ts';
import { on } from '../support/lab.ts';
import { random } from '../support/random.ts';
import { followAdvice, interrupt } from './trial.ts';

const HOSTS = [1, 2, 3, 4, 5].map((number) => `hadoop00${number}`);
const [FIRST] = PROXIES;
/** Each cluster has five trials. */
const CLUSTERS = Number(process.env['TS_PLAY_INTERRUPTED_CLUSTERS'] ?? 2);
/** About the number of changes in a complete run. A host that has been a broker before needs fewer than a new one. */
const CHANGES = { 'site.ts': 55, 'scale-out.ts': 9, 'scale-in.ts': 10 };
const CHANGES_ON_NEW_HOST = 28;
const QUEUES = { events: 'stream', orders: 'quorum' };

let trials = 0;

/** Runs the playbook until one run is interrupted before its end. @param reset undoes a complete run */
async function trial(
  playbook: keyof typeof CHANGES,
  args: readonly string[],
  reset: () => Promise<unknown>,
  most = CHANGES[playbook],
): Promise<void> {
  for (let changes = most; changes >= 1; changes /= 2) {
    const moment = await interrupt(play, [playbook, ...args], changes);
    if (moment !== undefined) {
      console.log(`      ${[playbook, ...args].join(' ')}: interrupted ${moment}`);
      console.log(`      advice: ${(await followAdvice(play)).join('; ') || 'none'}`);
      trials += 1;
      return;
    }
    await reset();
  }
  assert.fail(`${playbook} has always ended before the signal`);
}

/** Requires that these hosts, or these and the optional one, are the running members and the proxies' servers. */
async function assertCluster(hosts: readonly string[], optional?: string): Promise<void> {
  const status = await rabbit<ClusterStatus>(FIRST, 'cluster_status');
  const members = hosts.filter((host) => host !== optional || status.disk_nodes.includes(`rabbit@${host}`));
  const nodes = members.map((host) => `rabbit@${host}`);
  assert.deepEqual([status.disk_nodes.toSorted(), status.running_nodes.toSorted()], [nodes, nodes]);
  for (const proxy of PROXIES) assert.deepEqual(Object.keys(await backends(proxy)).sort(), members);
  for (const host of members)
    assert.doesNotMatch(await on(host, 'ss -Hltn'), /(\*|0\.0\.0\.0):(4369|25672) /);
}

async function publish(): Promise<void> {
  for (const name of Object.keys(QUEUES)) {
    const message = { properties: {}, routing_key: name, payload: 'x', payload_encoding: 'string' };
    assert.match(await api(FIRST, 'POST', 'exchanges', 'amq.default/publish', message), /"routed":true/);
  }
}

describe('the advice of status.ts after Ctrl-C, with five brokers on RabbitMQ 4.3 @full', function () {
  this.timeout('30m');

  after(() =>
    reportFigure(
      `The advice of status.ts repaired the cluster after ${trials} of ${5 * CLUSTERS} interruptions.`,
    ),
  );

  for (let cluster = 1; cluster <= CLUSTERS; cluster += 1)
    describe(`cluster ${cluster}`, function () {
      this.bail(true);
      // Every second cluster gets its fifth broker from scale-out.ts, on a new host.
      const first = HOSTS.slice(0, cluster % 2 === 0 ? 4 : 5);
      const create = () => describeHosts('forky', first, HOSTS.slice(first.length));
      let spare = HOSTS[first.length];

      before(create);
      after(remove);

      it('completes the first site.ts', async () => {
        await trial('site.ts', [], () => remove().then(create));
        await assertCluster(first);
        for (const [name, type] of Object.entries(QUEUES))
          await api(FIRST, 'PUT', 'queues', name, { durable: true, arguments: { 'x-queue-type': type } });
        await succeeds('site.ts');
      });

      for (let change = 1; change <= 4; change += 1)
        it(`repairs change ${change} of the members`, async () => {
          const node = spare ?? HOSTS[2 + Math.floor(random() * 3)] ?? '';
          const [playbook, reverse] = spare
            ? (['scale-out.ts', 'scale-in.ts'] as const)
            : (['scale-in.ts', 'scale-out.ts'] as const);
          const most = spare && change === 1 ? CHANGES_ON_NEW_HOST : undefined;
          await trial(playbook, ['--node', node], () => succeeds(reverse, '--node', node), most);
          // The advice restores what the inventory says, and the run may have been interrupted before or after its edit.
          await assertCluster(HOSTS, node);
          await publish();
          await succeeds(playbook, '--node', node);
          spare = spare ? undefined : node;
          await assertCluster(HOSTS.filter((host) => host !== spare));
        });
    });
});
