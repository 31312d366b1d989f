import assert from 'node:assert/strict';
import type { Fact } from '../../../lib/index.ts';
import { definitionsOf, variableOf } from '../../../roles/domain/rabbitmq/erlang/program.ts';
import { brokerReader } from '../../../roles/domain/rabbitmq/erlang/reader.ts';
import { writer } from '../../../roles/domain/rabbitmq/erlang/writer.ts';
import { askHealth } from '../../../roles/domain/rabbitmq/health/health.ts';
import { clusterProblems } from '../../../roles/domain/rabbitmq/health/safety.ts';
import { askPlugins, disablePlugins } from '../../../roles/domain/rabbitmq/node/plugins.ts';
import { inBroker } from '../migration/support/workload.ts';
import { on } from '../support/lab.ts';

const askDepending = brokerReader<[string], readonly { readonly vhost: string }[]>('queue_types:depending', {
  name: 'virtual hosts',
});

/** Publishes to a queue of this maximum length. The first wait ensures that the broker's answer arrives before the verdict. */
const confirmedWith = (limit: number) => `${definitionsOf(['confirms:track', 'confirms:are_positive'])}
{ok, _} = application:ensure_all_started(amqp_client),
{ok, Connection} = amqp_connection:start(element(2, amqp_uri:parse("amqp://"))),
{ok, Own} = amqp_connection:open_channel(Connection),
Limits = [{<<"x-max-length">>, long, ${limit}}, {<<"x-overflow">>, longstr, <<"reject-publish">>}],
{_, Name, _, _} = amqp_channel:call(Own, {'queue.declare', 0, <<>>, false, false, true, false, false, Limits}),
amqp_channel:call(Own, {'confirm.select', false}),
${variableOf('confirms:track')}(Own),
amqp_channel:call(Own, {'basic.publish', 0, <<>>, Name, false, false}, {amqp_msg, rabbit_basic:properties([]), <<>>}),
amqp_channel:wait_for_confirms(Own),
Verdict = ${variableOf('confirms:are_positive')}(Own, 60),
amqp_connection:close(Connection),
Verdict.`;

/** Adds tests of the Erlang modules for a host with a new standalone broker. */
export function describeInternals(host: string): void {
  const ask = async <T>(fact: Fact<T>) =>
    fact.parse({ code: 0, stdout: await on(host, String(fact.script)), stderr: '' });
  const problems = async () => clusterProblems([(await ask(askHealth)) ?? []].flat());

  describe('the Erlang modules', () => {
    before(() => on(host, 'systemctl start rabbitmq-server'));

    it('find a healthy broker healthy', async () => assert.deepEqual(await problems(), []));

    it('report unknown health if the query for alarms fails', async () => {
      const rename = (from: string, to: string) =>
        inBroker(host, `Pid = whereis(${from}), unregister(${from}), register(${to}, Pid).`);
      await rename('rabbit_alarm', 'renamed_alarm');
      const found = await problems().finally(() => rename('renamed_alarm', 'rabbit_alarm'));
      assert.match(found.join(), /is unknown: the query for alarms failed/);
    });

    it('tell an early nack from a confirm', async () => {
      assert.deepEqual(
        [await inBroker(host, confirmedWith(0)), await inBroker(host, confirmedWith(1))],
        ['false', 'true'],
      );
    });

    it('take the default queue type "undefined" for none', async () => {
      await inBroker(
        host,
        `rabbit_vhost:add(<<"imported">>, <<"spec">>),
Imported = setelement(4, rabbit_vhost:lookup(<<"imported">>), #{default_queue_type => <<"undefined">>}),
ok = mnesia:dirty_write(rabbit_vhost, Imported).`,
      );
      const found = await ask(askDepending('quorum'));
      await inBroker(host, 'rabbit_vhost:delete(<<"imported">>, <<"spec">>).');
      assert.ok(found?.some(({ vhost }) => vhost === 'imported'));
    });

    it('disable a plugin although root owns /etc/rabbitmq', async () => {
      const [kept, gone] = ['rabbitmq_consistent_hash_exchange', 'rabbitmq_random_exchange'];
      await on(host, writer.enablePlugins([kept, gone]).reveal());
      const script = disablePlugins(await ask(askPlugins()), [gone]).reveal();
      await on(host, `chown root /etc/rabbitmq; trap 'chown rabbitmq /etc/rabbitmq' EXIT\n${script}`);
      const after = await ask(askPlugins());
      assert.deepEqual([after?.enabled, after?.running[gone]], [[kept], undefined]);
    });
  });
}
