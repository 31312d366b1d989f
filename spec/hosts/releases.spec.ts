import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { packageRoot } from '../../lib/util/package.ts';
import {
  BROKERS,
  brokerVersions,
  type ClusterStatus,
  declared,
  labWithoutBrokers,
  rabbit,
} from './support/cluster.ts';
import { lab, on, play, troubles } from './support/lab.ts';
import { underLoad } from './support/load/load.ts';
import { assertRejected, changedTasks } from './support/outcomes.ts';
import { brokerRelease, onlyErlang } from './support/releases.ts';

const [FIRST] = BROKERS;
/** All of the releases below support it. */
const ERLANG = '26.2.5';

describe('one inventory through four release series of RabbitMQ @full', function () {
  this.timeout('20m');
  this.bail(true);

  const folder = mkdtempSync(join(tmpdir(), 'ts-play-releases-'));
  const sources = new Map<string, object>();
  before(async () => {
    await labWithoutBrokers();
    await onlyErlang(ERLANG, BROKERS, folder);
  });
  after(async () => {
    rmSync(folder, { recursive: true, force: true });
    await lab('down');
  });

  async function run(playbook: string, version: string) {
    const source = sources.get(version) ?? (await brokerRelease(version, folder));
    sources.set(version, source);
    const vars = JSON.stringify({ rabbit_source: source });
    return play(join(packageRoot, 'playbooks', `${playbook}.ts`), ['-e', vars]);
  }

  /** @returns what it changed */
  async function succeeds(playbook: string, version: string): Promise<readonly string[]> {
    return changedTasks(await run(playbook, version));
  }

  /** Upgrades while clients publish to a queue of this type. */
  async function upgrade(version: string, type?: 'quorum'): Promise<void> {
    // RabbitMQ 4 has no mirrored queues.
    const parked = type && ([type, 'stream'] as const);
    await underLoad(() => succeeds('upgrade-rolling', version), { type, parked });
    assert.deepEqual(await brokerVersions(BROKERS), [version, version, version]);
  }

  const ramNodes = async () => (await rabbit<ClusterStatus>(FIRST, 'cluster_status')).ram_nodes;

  it('builds a cluster of 3.12, and refuses to skip 3.13', async () => {
    await succeeds('site', '3.12.13');
    assert.deepEqual(await succeeds('site', '3.12.13'), []);
    const refused = await run('upgrade-rolling', '4.1.3');
    assert.match(troubles(refused), /upgrade to 3\.13 first/);
    assertRejected(refused);
  });

  it('upgrades to 3.13, and loses no message of a mirrored queue', async () => {
    await upgrade('3.13.7');
    // 3.13 has the key target-group-size.
    assert.deepEqual(await succeeds('site', '3.13.7'), [`${FIRST} | ha-policy | parking queue on /`]);
    assert.deepEqual(await succeeds('site', '3.13.7'), []);
  });

  it('refuses 4.1 while a queue has mirrors', async () => {
    const refused = await run('upgrade-rolling', '4.1.3');
    assert.match(troubles(refused), /has no mirrored queues.*e2e\.client/);
    assertRejected(refused);
  });

  it('refuses 4.1 while a policy for mirrors exists, and shows how to remove it', async () => {
    // The application accepts that its classic queue has no mirrors.
    await on(FIRST, `rabbitmqctl -q set_policy --priority 99 single '^e2e.client$' '{"max-length":100000}'`);
    const refused = await run('upgrade-rolling', '4.1.3');
    assertRejected(refused);
    const [remove] = /rabbitmqctl clear_policy -p \/ ha-all/.exec(troubles(refused)) ?? [];
    assert.ok(remove, troubles(refused));
    await on(FIRST, remove);
  });

  it('upgrades to 4.1, and loses no message of a quorum queue', async () => {
    await upgrade('4.1.3', 'quorum');
  });

  it('sets the policy for quorum queues on 4.1, and still lets the application declare its classic queue', async () => {
    await succeeds('site', '4.1.3');
    assert.match(await on(FIRST, 'rabbitmqctl -q list_policies'), /target-group-size/);
    assert.deepEqual(await declared('192.0.2.11', ['e2e.client']), ['ok']);
    assert.deepEqual(await succeeds('site', '4.1.3'), []);
  });

  it('upgrades to 4.2, and keeps Mnesia and the ram node', async () => {
    await upgrade('4.2.5', 'quorum');
    assert.equal(await on(FIRST, "rabbitmqctl -q eval 'rabbit_khepri:is_enabled().'"), 'false');
    assert.deepEqual(await succeeds('site', '4.2.5'), []);
    assert.deepEqual(await ramNodes(), ['rabbit@hadoop002']);
  });

  it('changes nothing after the move to Khepri, which has no ram nodes', async () => {
    await on(FIRST, 'rabbitmqctl -q enable_feature_flag khepri_db');
    assert.deepEqual(await ramNodes(), []);
    assert.deepEqual(await succeeds('site', '4.2.5'), []);
    assert.match(troubles(await run('status', '4.2.5')), /the only copy of 1 queue \(e2e\.client\)/);
    await on(FIRST, 'rabbitmqctl -q delete_queue e2e.client');
    await succeeds('status', '4.2.5');
  });
});
