import assert from 'node:assert/strict';
import { parseInventory } from '../../../lib/inventory/load.ts';
import { layOut } from '../../../lib/testing/index.ts';
import { askBroker } from '../../../roles/domain/rabbitmq/node/snapshot.ts';
import { rabbitConfig, rabbitPartitions } from '../../../roles/rabbit-config/index.ts';
import { askPartitionFiles } from '../../../roles/rabbit-config/partition-files.ts';
import { answer, running } from '../domain/rabbitmq/nodes.ts';

/** The number that the first broker gets while it runs, and the one in its start arguments. */
async function counts(brokers: number, vars: object, files = '', role = rabbitConfig()): Promise<string> {
  const names = [...'abcdefghi'].slice(0, brokers);
  const groups = { all: { vars }, brokers: { hosts: Object.fromEntries(names.map((name) => [name, {}])) } };
  const { tasks } = await layOut(role, {
    inventory: parseInventory(JSON.stringify(groups), 'hosts.yml'),
    hosts: 'brokers',
    answer: (host, { name }) =>
      name === askBroker.name
        ? answer(running(host, { members: names.map((each) => `rabbit@${each}`) }))
        : { code: 0, stderr: '', stdout: name === askPartitionFiles.name ? files : '' },
  });
  const text = JSON.stringify(tasks['a']?.map((task) => [task.title, task.given?.()]));
  return [/get (\d) members/, /quorum_cluster_size (\d)/]
    .map((each) => each.exec(text)?.[1] ?? '-')
    .join(' ');
}

describe('the members of new quorum queues', () => {
  it('follow the replication variables and the number of brokers', async () => {
    assert.equal(await counts(5, {}), '5 5');
    assert.equal(await counts(6, {}, '', rabbitPartitions()), '5 5');
    assert.equal(await counts(9, {}), '7 7');
    assert.equal(await counts(7, { ha_policy_survive: 2 }), '5 5');
  });

  it("never go below RabbitMQ's default", async () => {
    assert.equal(await counts(2, {}), '- -');
    assert.equal(await counts(5, { ha_policy_survive: 0 }), '- -');
    assert.equal(await counts(5, { ha_policy_mode: 'keep' }), '- -');
  });

  it('return to the default when the cluster shrinks or needs fewer members', async () => {
    assert.equal(await counts(4, {}, 'members=5', rabbitPartitions()), '3 -');
    assert.equal(await counts(5, { ha_policy_survive: 1 }, 'members=5'), '3 -');
  });

  it('keep their number if the inventory leaves the policies alone, as after adopt.ts', async () => {
    assert.equal(await counts(5, { ha_policy_mode: 'keep' }, 'members=5'), '5 5');
  });

  it("leave an operator's value", async () => {
    const settings = { rabbit_config_settings: { 'quorum_queue.initial_cluster_size': '3' } };
    assert.equal(await counts(5, { ...settings }), '- -');
    assert.equal(await counts(5, {}, 'members=5\nown-members'), '- -');
  });
});
