import assert from 'node:assert/strict';
import { join } from 'node:path';
import { hostAddress } from '../../../lib/connection/lab/names.ts';
import { packageRoot } from '../../../lib/util/package.ts';
import { until } from '../../support/polling.ts';
import { ADMIN_CURL, BROKERS } from './cluster.ts';
import { on, play, troubles } from './lab.ts';
import { erlang } from './sabotages.ts';

const STALE = 'hadoop003';
const MAJORITY = ['hadoop001', 'hadoop002'] as const;
const [KEPT] = MAJORITY;

const shipped = (name: string, ...args: readonly string[]) =>
  play(join(packageRoot, 'playbooks', name), args);
const ask = (host: string, code: string) => on(host, erlang(code));
const handle = (value: string) =>
  ask(STALE, `application:set_env(rabbit, cluster_partition_handling, ${value})`);
const api = (host: string, method: string, path: string, body: object = {}) =>
  on(
    host,
    `${ADMIN_CURL} -sSf -X ${method} -d '${JSON.stringify(body)}' http://${hostAddress(host)}:15672/api/${path}`,
  );
const declare = (host: string, name: string, args: object = {}) =>
  api(host, 'PUT', `queues/%2F/${name}`, { durable: true, arguments: args });
const publish = (host: string, queue: string, payload: string, headers: object = {}) =>
  api(host, 'POST', 'exchanges/%2F/amq.default/publish', {
    routing_key: queue,
    payload,
    payload_encoding: 'string',
    properties: { delivery_mode: 2, headers },
  });

async function getMessages(queue: string, { requeue = false } = {}): Promise<readonly string[]> {
  const wanted = { count: 50, ackmode: `ack_requeue_${requeue}`, encoding: 'auto' };
  const messages: { payload: string }[] = JSON.parse(
    await api(KEPT, 'POST', `queues/%2F/${queue}/get`, wanted),
  );
  return messages.map(({ payload }) => payload);
}

async function becomes(host: string, code: string): Promise<void> {
  const log = () => on(host, "grep -hi 'mirror\\|partition' /var/log/rabbitmq/rabbit@*.log | tail -n 15");
  await until(
    // A broker that is restarting does not answer.
    () => ask(host, code).catch(String),
    (answer) => answer === '{ok, true}',
    180,
    async (answer) => `${answer}\n${host}: ${code}\n${await log()}`,
  );
}

const ofQueue = (call: string) =>
  `${call}(element(2, rabbit_amqqueue:lookup(rabbit_misc:r(<<"/">>, queue, <<"both">>))))`;
const isWhole = async () => {
  for (const host of BROKERS)
    await becomes(
      host,
      `rabbit:is_running() andalso rabbit_node_monitor:partitions() =:= [] andalso length(${ofQueue('amqqueue:get_sync_slave_pids')}) =:= 2`,
    );
};

/**
 * Whether a broker still asks a node that its peer has lost. If that node thawed now and answered, the peer would take
 * that for a partial partition, and pause.
 */
const IS_ASKING = `lists:any(fun(P) -> is_pid(P) andalso case process_info(P, current_stacktrace) of
  {_, Calls} -> lists:keymember(erpc, 1, Calls); undefined -> false end end,
  element(2, process_info(whereis(rabbit_node_monitor), links)))`;

/**
 * Freezes a broker until the others have given it up, which they are told to do without waiting for the tick time. Whether
 * `pause_minority` notices that afterwards is a race, so the broker has `ignore` meanwhile, with which the loop rests too.
 */
async function split(): Promise<void> {
  await handle('ignore');
  await on(STALE, 'systemctl kill -s STOP rabbitmq-server');
  try {
    await on(
      KEPT,
      erlang(
        `rpc:multicall(['rabbit@${MAJORITY.join("', 'rabbit@")}'], erlang, disconnect_node, ['rabbit@${STALE}'])`,
      ),
    );
    await becomes(KEPT, `node(${ofQueue('amqqueue:get_pid')}) =/= 'rabbit@${STALE}'`);
    for (const host of MAJORITY)
      await becomes(host, `is_list(rabbit_node_monitor:partitions()) andalso not ${IS_ASKING}`);
  } finally {
    await on(STALE, 'systemctl kill -s CONT rabbitmq-server');
  }
  await becomes(STALE, 'length(rabbit_node_monitor:partitions()) =:= 2');
}

/** Adds tests of a broker that the majority has left out, for a lab on which site.ts has built the cluster. */
export function describeLeftOut(): void {
  describe('a broker that was frozen', () => {
    after(async () => {
      await handle('pause_minority');
      for (const name of ['both', 'new']) await api(KEPT, 'DELETE', `queues/%2F/${name}`).catch(String);
    });

    it('is named as the stale side, and keeps its messages with start-cluster.ts --rejoin', async () => {
      await declare(STALE, 'both');
      await isWhole();
      await split();
      await declare(STALE, 'new');
      await publish(KEPT, 'both', 'kept');
      await publish(STALE, 'both', 'stale', { CC: ['new'] });
      await publish(STALE, 'new', 'only there');
      for (const refused of [
        await shipped('status.ts'),
        await shipped('start-cluster.ts'),
        await shipped('start-cluster.ts', '--rejoin', KEPT),
      ]) {
        assert.equal(refused.code, 2);
        assert.match(troubles(refused), /start-cluster\.ts -i INVENTORY --rejoin hadoop003 /);
      }
      // Until the stale leader notices that its mirrors are gone, RabbitMQ sends them a copy of each message.
      const onMajority = await getMessages('both', { requeue: true });
      assert.match(onMajority.join(), /^kept(,stale)?$/);
      const played = await shipped('start-cluster.ts', '--rejoin', STALE);
      assert.equal(played.code, 0, troubles(played));
      await isWhole();
      assert.deepEqual(await getMessages('both'), [...onMajority, 'stale']);
      assert.deepEqual(await getMessages('new'), ['stale', 'only there']);
    });

    it('joins again by itself with pause_minority, also after a restart of its service', async () => {
      await split();
      await handle('pause_minority');
      await isWhole();
      await on(STALE, 'grep -q "ts-play: the majority has continued" /var/log/rabbitmq/rabbit@*.log');
    });
  });
}
