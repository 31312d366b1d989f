import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Fact } from '../../../lib/index.ts';
import { FEATURES, REJECTIONS } from '../../../roles/domain/rabbitmq/versions/rejections.ts';
import { askRuntime } from '../../../roles/operations/rabbit-restore/adapt.ts';
import { askUsage, refusedBy } from '../../../roles/operations/rabbit-upgrade/refused.ts';
import { inBroker, withOldClient } from '../migration/support/workload.ts';
import { rabbit } from '../support/cluster.ts';
import { lab, on } from '../support/lab.ts';
import { assertUnchanged } from '../support/outcomes.ts';
import { packagedProject } from './project.ts';

const [OLD, NEW] = ['hadoop001', 'hadoop002'];

/** Leaves an AMQP 1.0 connection open in the broker. */
const CONNECT = `{ok, _} = application:ensure_all_started(amqp10_client),
Caller = self(),
spawn(fun() ->
  amqp10_client:open_connection(#{address => "127.0.0.1", port => 5672, notify_when_opened => Caller, sasl => {plain, <<"admin">>, <<"lab-admin-password">>}}),
  timer:sleep(600000)
end),
receive {amqp10_event, {connection, _, opened}} -> ok after 60000 -> timeout end.`;

async function ask<T>(host: string, fact: Fact<T | undefined>): Promise<T> {
  const answer = fact.parse({ code: 0, stdout: await on(host, String(fact.script)), stderr: '' });
  assert.ok(answer);
  return answer;
}

const usageOf = (host: string) => ask(host, askUsage.certain());

describe('the table of rejected features, on RabbitMQ 3.10 and 4.3 @full', function () {
  this.timeout('15m');
  const { directory, setGroups, succeeds } = packagedProject();

  before(async () => {
    await lab('up', '--hosts', '1');
    await lab('up', '--hosts', '2', '--image', 'forky');
    for (const host of [OLD, NEW]) {
      setGroups({ brokers: [host], proxies: [] });
      await succeeds('site');
    }
  });

  it('has exactly the deprecated features that 4.3 denies', async () => {
    const reported = await rabbit<readonly { name: string; deprecation_phase: string }[]>(
      NEW,
      'list_deprecated_features',
    );
    const phases = new Map(reported.map(({ name, deprecation_phase }) => [name, deprecation_phase]));
    const { permitted } = await ask(NEW, askRuntime.certain());
    for (const [name, phase] of phases)
      assert.equal(permitted?.[name], phase === 'permitted_by_default', name);
    // Debian's package has a patch that permits this feature. RabbitMQ's own packages deny it.
    if (phases.get('transient_nonexcl_queues') === 'permitted_by_default')
      phases.set('transient_nonexcl_queues', 'denied_by_default');
    assert.deepEqual(
      new Map(FEATURES.map((name) => [name, REJECTIONS[name].phase] as const).filter(([, phase]) => phase)),
      new Map([...phases].filter(([, phase]) => phase !== 'permitted_by_default')),
    );
  });

  it('stops an upgrade for clients, policies and TLS links', async () => {
    await on(
      OLD,
      `set -e
rabbitmq-plugins -q enable rabbitmq_federation
rabbitmqctl -q set_parameter federation-upstream implicit '{"uri":["amqps://127.0.0.1"]}'
rabbitmqctl -q set_parameter federation-upstream explicit '{"uri":"amqps://127.0.0.1?verify=verify_none"}'
rabbitmqctl -q set_policy placed '^placed$' '{"queue-master-locator":"random"}'`,
    );
    await withOldClient({ hostname: '192.0.2.11', port: 5672, frameMax: 4096 }, async () => {
      const reasons = refusedBy({ version: '4.3.6' }, [await usageOf(OLD)]).join('\n');
      assert.match(reasons, /^Erlang 26 .*: federation-upstream implicit on \/;/m);
      assert.match(reasons, /queue-master-locator: .*policy placed on \//);
      assert.match(reasons, /global QoS.*user admin/);
    });
  });

  it('finds AMQP 1.0 clients', async () => {
    assert.equal(await inBroker(NEW, CONNECT), 'ok');
    const { found } = await usageOf(NEW);
    assert.match(String(found.amqp_address_v1), /user admin/);
    assert.deepEqual(found.amqp_filter_set_bug, []);
  });

  it('restores an old backup into 4.3 without the rejected settings', async () => {
    const file = join(directory, 'old.json');
    const queue = (name: string, table: object) => ({ vhost: '/', name, type: 'classic', arguments: table });
    const definition = { 'ha-mode': 'all', 'queue-master-locator': 'random', 'max-length': 77 };
    writeFileSync(
      file,
      JSON.stringify({
        rabbit_version: '3.10.8',
        policies: [{ vhost: '/', name: 'old', pattern: '.*', priority: 9, definition }],
        queues: [
          queue('placed', { 'x-queue-master-locator': 'random' }),
          queue('first', { 'x-queue-version': 1 }),
        ],
      }),
    );
    assert.match(
      (await succeeds('restore', '--from', file)).stdout,
      /rejects x-queue-master-locator.*queue placed/,
    );
    const queues = await on(NEW, 'rabbitmqctl -q list_queues name effective_policy_definition | sort');
    assert.match(queues, /^first\t.*77.*^placed\t.*77/ms);
    assertUnchanged(await succeeds('restore', '--from', file, '--changed'));
  });
});
