import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Ledger } from '../../../roles/proof/ledger/ledger.ts';
import { until } from '../../support/polling.ts';
import { followAdvice, interrupt } from '../interruptions/trial.ts';
import { type Play, paused, survive } from '../states/situations.ts';
import { BROKERS, PROXIES, untilBackendsUp, vipHolder } from '../support/cluster.ts';
import { SPARE } from '../support/cluster-project.ts';
import { api, QUORUM } from '../support/dead-letters.ts';
import { itRepairsDriftByRole } from '../support/drift.ts';
import { on } from '../support/lab.ts';
import { underApplication } from '../support/load/load.ts';
import { assertUnchanged, endedWith, succeeded } from '../support/outcomes.ts';
import { describeControls } from './controls.ts';
import { describeMaintenance } from './maintenance.ts';
import { describeMembership } from './membership.ts';
import { assertMembers, project, succeeds, useProject } from './project.ts';

const [FIRST, , LAST] = BROKERS;
const PEEK = { count: 9, ackmode: 'ack_requeue_true', encoding: 'auto' };

// Each playbook runs once here. Other specs have the kills, refusals and variants, and the migrations to RabbitMQ 4.
describe('a cluster from the inventory of ts-play init @ci', function () {
  this.timeout('15m');
  this.bail(true);

  useProject();

  it('is built by site.ts, and a second run changes nothing', async () => {
    const { recap } = await succeeds('site.ts');
    assert.ok(!(SPARE in recap.hosts), 'site.ts has contacted the spare host');
    await assertMembers(BROKERS);
    await untilBackendsUp();
    assertUnchanged(await succeeds('site.ts'));
  });

  it('needs two round trips for a run without changes', async () => {
    const roundTrips = async () => {
      const { recap } = await succeeds('site.ts');
      return Math.max(...Object.values(recap.hosts).map((host) => host.roundTrips));
    };
    // On a loaded machine, the look-ahead may reach its time limit. Its probes then run again, in further round trips.
    await until(roundTrips, (count) => count <= 2, 120);
  });

  itRepairsDriftByRole((args) => project.play('site.ts', args));

  it('parks a dead letter that matches no binding, until resend.ts sends it again', async () => {
    const length = async (name: string): Promise<number> =>
      JSON.parse(await api(FIRST, 'POST', 'queues', `${name}/get`, PEEK)).length;
    const expiring = { ...QUORUM, 'x-dead-letter-exchange': 'amq.direct', 'x-message-ttl': 1 };
    await api(FIRST, 'PUT', 'queues', 'source', { durable: true, arguments: expiring });
    await succeeds('site.ts', '--role', 'ha-policy');
    const message = { properties: {}, routing_key: 'source', payload: 'x', payload_encoding: 'string' };
    await api(FIRST, 'POST', 'exchanges', 'amq.default/publish', message);
    await until(() => length('ts-play.parked'), Boolean, 30);
    await api(FIRST, 'PUT', 'queues', 'target', { durable: true, arguments: QUORUM });
    await api(FIRST, 'POST', 'bindings', 'e/amq.direct/q/target', { routing_key: 'source' });
    await succeeds('resend.ts');
    assert.deepEqual([await length('ts-play.parked'), await length('target')], [0, 1]);
    for (const name of ['source', 'target']) await api(FIRST, 'DELETE', 'queues', name);
  });

  it('is described by adopt.ts with an inventory that would change nothing', async () => {
    const { code, stdout, stderr } = await project.tsPlay(['adopt.ts', '-i', BROKERS.join(), '-u', 'ops']);
    assert.equal(code, 0, stderr);
    await writeFile(join(project.folder, 'adopted.yml'), stdout);
    assertUnchanged(await succeeds('site.ts', '-i', 'adopted.yml', '-u', 'ops', '--check'));
  });

  it('gets a deleted queue back from backup.ts and restore.ts', async () => {
    await api(FIRST, 'PUT', 'queues', 'saved', { durable: true, arguments: QUORUM });
    await succeeds('backup.ts', '--to', 'backups');
    await api(FIRST, 'DELETE', 'queues', 'saved');
    await succeeds('restore.ts', '--from', 'backups');
    assert.match(await api(LAST, 'GET', 'queues', 'saved'), /"x-queue-type":"quorum"/);
    assertUnchanged(await succeeds('restore.ts', '--from', 'backups'));
    await api(FIRST, 'DELETE', 'queues', 'saved');
  });

  it('fails over when Keepalived stops, and status.ts reports the problem until site.ts has repaired it @full', async () => {
    const holder = await vipHolder();
    await underApplication(() => on(holder, 'systemctl stop keepalived'));
    assert.notEqual(await vipHolder(), holder);
    assert.match(endedWith(2, await project.play('status.ts')).stdout, new RegExp(`Keepalived of ${holder}`));
    await succeeds('site.ts');
    await succeeds('status.ts');
  });

  it('is restored by the advice of status.ts after Ctrl-C in scale-in.ts', async () => {
    const play: typeof project.play = (...args) => project.play(...args);
    await api(FIRST, 'PUT', 'queues', 'events', { durable: true, arguments: { 'x-queue-type': 'stream' } });
    // The spec `interruptions` has the later moments, whose repair takes longer.
    assert.ok(await interrupt(play, ['scale-in.ts', '--node', LAST], 3));
    assert.notDeepEqual(await followAdvice(play), []);
    await assertMembers(BROKERS);
    await untilBackendsUp();
    await api(FIRST, 'DELETE', 'queues', 'events');
  });

  it('stays closed on a paused broker, whichever playbook runs, and loses no message', () => {
    const play: Play = (playbook, args) => project.play(playbook, args);
    return survive(play, paused(play));
  });

  describeControls();
  describeMaintenance();

  describe('under the faults of prove.ts', () => {
    it('loses only the messages of unreplicated queues, and moves the virtual IP', async () => {
      const args = ['--really', 'yes', '--scenarios', 'kill-haproxy', '--repeats', '1', '--seconds', '10'];
      // Only this playbook needs the tools of a Linux controller.
      succeeded(await project.play('prove.ts', args, { env: { PATH: '/usr/bin:/usr/sbin' } }));
      const ledger: Ledger = JSON.parse(await readFile(join(project.folder, 'proof/ledger.json'), 'utf8'));
      assert.deepEqual(
        ledger.rows.map(({ scenario, lost }) => `${scenario}: ${lost}`),
        ['control: 0', 'kill-haproxy: 0'],
      );
      assert.ok(
        ledger.control.some(({ lost }) => lost > 0),
        JSON.stringify(ledger.control),
      );
      const holders = ledger.runs.at(-1)?.vip.holdings.flatMap((holding) => holding.holders);
      assert.deepEqual(new Set(holders), new Set(PROXIES));
      await assertMembers(BROKERS);
    });
  });

  describeMembership();
});
