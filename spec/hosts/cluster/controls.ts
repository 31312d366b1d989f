import assert from 'node:assert/strict';
import { BROKERS, fingerprint, PROXIES, VIP, vipHolder } from '../support/cluster.ts';
import { api } from '../support/dead-letters.ts';
import { on } from '../support/lab.ts';
import { underApplication, underLoad } from '../support/load/load.ts';
import { assertUnchanged } from '../support/outcomes.ts';
import { erlang } from '../support/sabotages.ts';
import { assertBecomes, clusterConfiguration, settledConfiguration } from '../support/walk/configuration.ts';
import { project } from './project.ts';

const [FIRST] = BROKERS;
const ALARM = '{resource_limit, memory, node()}';
const blockPublishers = () => on(FIRST, erlang(`rabbit_alarm:set_alarm({${ALARM}, []})`));
const unblockPublishers = () => on(FIRST, erlang(`rabbit_alarm:clear_alarm(${ALARM})`));

/** Causes each fault that a shared assertion must find. Afterwards, the cluster is as it was before. */
export function describeControls(): void {
  describe('controls: the shared assertions report @full', () => {
    it('the messages of a deleted queue of each replicated type as lost', async () => {
      const deleteQueues = async () => {
        for (const type of ['classic', 'quorum', 'stream'])
          await api(FIRST, 'DELETE', 'queues', `e2e.parked.${type}`);
      };
      await assert.rejects(
        underLoad(deleteQueues),
        /classic lost .* from 1 .*\n.*quorum lost .* from 1 .*\n.*stream lost .* from 1 /,
      );
    });

    it('a single missing message', async () => {
      const request = { count: 1, ackmode: 'ack_requeue_false', encoding: 'auto' };
      const takeOne = () => api(FIRST, 'POST', 'queues', 'e2e.parked.quorum/get', request);
      await assert.rejects(underLoad(takeOne, { parked: ['quorum'] }), /quorum lost 1 of \d+ messages/);
    });

    it('a port without a broker', async () => {
      const options = { urls: [`amqp://admin@${VIP}:9`], startWithin: 0 };
      await assert.rejects(
        underLoad(async () => {}, options),
        /no first confirm.*ECONNREFUSED/,
      );
    });

    it('confirms that do not resume', async () => {
      const block = async (confirms: () => Promise<void>) => {
        await blockPublishers();
        // The broker still accepts the first messages after the alarm.
        await assert.rejects(async () => {
          for (let count = 0; count < 100; count += 1) await confirms();
        });
      };
      const blocked = underLoad(block, { parked: [], maxWait: 3 }).finally(unblockPublishers);
      await assert.rejects(blocked, /e2e\.client gets no new confirm/);
    });

    it('a long wait for a confirm', async () => {
      const stall = async () => {
        await blockPublishers();
        await on(FIRST, 'sleep 9');
        await unblockPublishers();
      };
      await assert.rejects(
        underApplication(stall, { parked: [], maxWait: 5 }),
        /waited .* more than 5 s\n.* delivered a message .* late/,
      );
    });

    it('a virtual IP on both proxies, and on neither', async () => {
      const holder = await vipHolder();
      const standby = PROXIES.find((host) => host !== holder) ?? '';
      await on(standby, `ip addr add ${VIP}/32 dev lo`);
      await assert.rejects(vipHolder(1), /hadoop001.*hadoop002/);
      await on(standby, `ip addr del ${VIP}/32 dev lo`);
      for (const host of [standby, holder]) await on(host, 'systemctl stop keepalived');
      await assert.rejects(vipHolder(1), /last answer: \[\]/);
      for (const host of PROXIES) await on(host, 'systemctl start keepalived');
      await vipHolder();
    });

    it('a host that has not converged', async () => {
      const read = () => clusterConfiguration(BROKERS);
      const [configuration, files] = [await settledConfiguration(BROKERS), await fingerprint(FIRST)];
      await on(FIRST, 'chmod 700 /etc/keepalived/auth.conf');
      const known = new Set(files.split('\n'));
      const changed = (await fingerprint(FIRST)).split('\n').filter((line) => !known.has(line));
      assert.match(changed.join('\n'), /auth\.conf \d+ 700 /);
      await assert.rejects(assertBecomes(read, configuration, 0), /extra hadoop001: \S+auth\.conf 700/);
      for (const args of [['--check'], []]) {
        const played = await project.play('site.ts', args);
        assert.throws(() => assertUnchanged(played), /auth\.conf/);
      }
      await assertBecomes(read, configuration);
    });
  });
}
