import assert from 'node:assert/strict';
import { commandsOf } from '../../manual/to-rabbitmq-4.ts';
import { SMALL } from '../migration/support/model.ts';
import { assertNothingLost, createVhosts, summary, underWorkload } from '../migration/support/workload.ts';
import { brokerVersions, FRONT_PORT, VIP } from '../support/cluster.ts';
import { useRelease } from '../support/debian-packages.ts';
import { lab, on, troubles } from '../support/lab.ts';
import { assertRejected, assertUnchanged } from '../support/outcomes.ts';
import { packagedProject } from './project.ts';

const [OLD, NEW] = ['hadoop001', 'hadoop002'];
/** status.ts would otherwise report that this small cluster has no redundancy, and that the workload's policy confirms no dead letters. */
const ACCEPTED = [
  '-e',
  JSON.stringify({ rabbit_status_accept: ['cluster', 'queues', 'address', 'messages'] }),
];

describe('from Debian 12 to 13 on new hosts @full', function () {
  this.timeout('20m');
  this.bail(true);
  const { setGroups, run, succeeds } = packagedProject();

  before(async () => {
    await lab('up', '--hosts', '1');
    await lab('up', '--hosts', '2', '--image', 'trixie');
    await Promise.all([useRelease([OLD], 'bookworm'), useRelease([NEW], 'trixie')]);
    setGroups({ brokers: [OLD], proxies: [OLD] });
    await succeeds('site');
    await createVhosts(OLD, SMALL);
  });

  async function assertIncompatible(playbook: string, ...args: readonly string[]): Promise<void> {
    const rejected = await run(playbook, ...args);
    assert.match(
      troubles(rejected),
      /hadoop002: its RabbitMQ 4\.0\.5 can't run in one cluster with RabbitMQ 3\.10\.8/,
    );
    assertRejected(rejected);
  }

  async function followManual(heading: string): Promise<void> {
    for (const [playbook, ...args] of commandsOf(heading))
      await succeeds(playbook, ...args.map((arg) => arg.replace('mq1', OLD)), ...ACCEPTED);
  }

  it('does not join a broker of Debian 13 to the old cluster', async () => {
    setGroups({ brokers: [OLD], proxies: [OLD], spares: [NEW] });
    await assertIncompatible('scale-out', '--node', NEW);
  });

  it('does not install a broker that could not join', async () => {
    await on(NEW, 'apt-get -qy purge rabbitmq-server');
    setGroups({ brokers: [NEW, OLD], proxies: [OLD] });
    await assertIncompatible('site');
  });

  it('moves the broker and the proxy while clients work, and loses no message', async () => {
    const ledger = await underWorkload({ ...SMALL, hostname: VIP, port: FRONT_PORT }, async () => {
      setGroups({ brokers: [OLD], proxies: [OLD], green: [NEW] });
      await followManual('Move the clients and messages');
      setGroups({ brokers: [NEW], proxies: [OLD, NEW], blue: [OLD], spares: [] });
      await followManual('Retire the old hosts');
      await lab('kill', OLD);
    });
    console.log(`      ${summary(ledger)}`);
    assertNothingLost(ledger, SMALL);
    assert.deepEqual(await brokerVersions([NEW]), ['4.0.5']);
  });

  it('pins the new series, and leaves nothing to do for site.ts', async () => {
    assert.match(await on(NEW, 'cat /etc/apt/preferences.d/ts-play-rabbitmq'), / 4\.0\.x.* 27\.x/s);
    assertUnchanged(await succeeds('site'));
  });
});
