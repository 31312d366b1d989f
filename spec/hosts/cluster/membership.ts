import assert from 'node:assert/strict';
import { until } from '../../support/polling.ts';
import { BROKERS, backends, PROXIES, vipHolder } from '../support/cluster.ts';
import { SPARE } from '../support/cluster-project.ts';
import { lab, on } from '../support/lab.ts';
import { underLoad } from '../support/load/load.ts';
import { assertUnchanged } from '../support/outcomes.ts';
import { assertMembers, hostsIn, succeeds } from './project.ts';

/** Adds tests of the playbooks that add and remove nodes. They leave two brokers and one proxy. */
export function describeMembership(): void {
  describe('loses no message when its members change:', () => {
    let members: readonly string[] = [...BROKERS, SPARE];

    it('scale-out.ts', async () => {
      const { reconnects } = await underLoad(() => succeeds('scale-out.ts', '--node', SPARE));
      assert.equal(reconnects, 0);
      await assertMembers(members);
      for (const proxy of PROXIES) assert.deepEqual(Object.keys(await backends(proxy)).sort(), members);
      assertUnchanged(await succeeds('scale-out.ts', '--node', SPARE));
    });

    it('scale-in.ts for the host with the virtual IP', async () => {
      const holder = await vipHolder();
      members = members.filter((host) => host !== holder);
      await underLoad(async () => {
        await succeeds('scale-in.ts', '--node', holder);
        const quorumQueues = 'rabbit_amqqueue:list_by_type(rabbit_quorum_queue)';
        const lists = `lists:usort([lists:sort(maps:get(nodes, amqqueue:get_type_state(Q))) || Q <- ${quorumQueues}])`;
        assert.deepEqual(await hostsIn(SPARE, lists), members);
      });
      await assertMembers(members);
      assert.deepEqual(Object.keys(await backends(await vipHolder())).sort(), members);
      const units = await on(holder, 'systemctl is-active haproxy keepalived rabbitmq-server || :');
      assert.deepEqual(units.split('\n'), Array(3).fill('inactive'));
      assertUnchanged(await succeeds('scale-in.ts', '--node', holder));
    });

    it('forget-node.ts after a host has lost power', async () => {
      members = members.filter((host) => host !== SPARE);
      await underLoad(async () => {
        await lab('kill', SPARE);
        for (const host of members)
          await until(
            () => hostsIn(host, 'nodes()'),
            (peers) => !peers.includes(SPARE),
            60,
          );
        await succeeds('forget-node.ts', '--node', SPARE, '--limit', members.join());
      });
      await assertMembers(members);
    });
  });
}
