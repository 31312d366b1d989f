import assert from 'node:assert/strict';
import { join } from 'node:path';
import { packageRoot } from '../../../lib/util/package.ts';
import { until } from '../../support/polling.ts';
import { api } from './dead-letters.ts';
import { on, play, site } from './lab.ts';
import { succeeded } from './outcomes.ts';
import { erlang } from './sabotages.ts';

/** What a second leader on a pausing broker does to the queue `orders`. */
const STOP_LEADER = `Name = rabbit_misc:r(<<"/">>, queue, <<"orders">>), {ok, Queue} = rabbit_amqqueue:lookup(Name),
Leader = monitor(process, amqqueue:get_pid(Queue)), gm:forget_group(Name),
[exit(Mirror, {shutdown, dropped}) || Mirror <- amqqueue:get_slave_pids(Queue)],
receive {'DOWN', Leader, _, _, _} -> ok after 60000 -> timeout end`;

/** Adds a test for the cluster of `clusterLab`. */
export function describeStoppedLeader(): void {
  describe('the stopped leader of a mirrored queue', () => {
    it('is a problem in status.ts, and the client watchdog restarts it with its messages', async () => {
      const leader = 'hadoop001';
      const message = {
        routing_key: 'orders',
        payload: 'kept',
        payload_encoding: 'string',
        properties: { delivery_mode: 2 },
      };
      await api(leader, 'PUT', 'queues', 'orders', { durable: true });
      await api(leader, 'POST', 'exchanges', 'amq.default/publish', message);
      // The watchdog would restart the queue before status.ts sees it.
      succeeded(await site(['-e', 'rabbit_watchdog=false']));
      await on(leader, erlang(STOP_LEADER));
      const status = await play(join(packageRoot, 'playbooks', 'status.ts'), []);
      assert.equal(status.code, 2);
      assert.match(status.stdout, /queues have stopped on hadoop001, and accept no messages: orders/);

      succeeded(await site());
      const read = { count: 2, ackmode: 'ack_requeue_false', encoding: 'auto' };
      const messages = await until(
        () => api(leader, 'POST', 'queues', 'orders/get', read).catch(() => ''),
        Boolean,
        60,
      );
      assert.match(messages, /"payload":"kept"/);
    });
  });
}
