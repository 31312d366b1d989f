import assert from 'node:assert/strict';
import type { QueueHealth } from '../../../roles/domain/rabbitmq/health/health.ts';
import { unlimitedNotes } from '../../../roles/rabbit-status/messages.ts';
import { mqttNotes } from '../../../roles/rabbit-status/mqtt.ts';
import { smallStreamNotes } from '../../../roles/rabbit-status/replicas.ts';
import { withStubs } from '../domain/rabbitmq/erlang/stubbed.ts';
import { a, b, c, health, queue } from '../domain/rabbitmq/views.ts';

const SESSION = { vhost: '/', name: 'mqtt-subscription-deviceqos1' };

describe('the notes of status.ts about queues @quick', () => {
  it('name a stream with fewer replicas than the inventory asks for, unless it has its own size', () => {
    const notes = (over: Partial<QueueHealth>, wanted: number | undefined, nodes = 5) =>
      smallStreamNotes([queue({ type: 'stream', members: [a, b, c], ...over })], wanted, nodes).join();
    assert.match(notes({}, 5), /fewer than the 5 replicas.*: q;/);
    assert.deepEqual(
      [
        notes({ target: 3 }, 5),
        notes({ type: 'quorum' }, 5),
        notes({}, 3),
        notes({}, 5, 4),
        notes({}, undefined),
      ],
      ['', '', '', '', ''],
    );
  });

  it('name the variable for an unreplicated MQTT session', () => {
    const notes = (over: Partial<QueueHealth>, version = '4.3.6') =>
      mqttNotes(
        health({ version, queues: [queue({ ...SESSION, type: 'classic', members: [a], ...over })] }),
      ).join();
    assert.match(notes({}), /deviceqos1; set rabbit_config_mqtt_queue_type: quorum.*thousand devices/);
    assert.deepEqual(
      [notes({ exclusive: true }), notes({ members: [a, b] }), notes({ name: 'jobs' }), notes({}, '3.10.8')],
      ['', '', '', ''],
    );
  });

  it('name the side effect of delivery-limit -1 on the versions that have it', () => {
    const details = { drained: [], expiring: [], unlimited: [SESSION] };
    assert.deepEqual(
      ['4.0.3', '4.0.4', '4.1.4', '4.1.5'].map(
        (version) => unlimitedNotes(details, ['4.2.0', version]).length,
      ),
      [0, 1, 1, 0],
    );
  });

  it('tell limits that drop messages from those that do not @ci', () => {
    const stubs = `({rabbit_misc, version}, _) -> "4.0.5"; ({amqqueue, get_type}, _) -> rabbit_quorum_queue;
({rabbit_amqqueue, list}, _) -> [{none, -1, []}, {high, 1000000000, [-1]}, {own, 1000000000, [5]}, {default, undefined, []}];
({amqqueue, get_name}, [{Name, _, _}]) -> {resource, v, queue, Name};
({amqqueue, get_arguments}, [{_, _, Own}]) -> [{<<"x-delivery-limit">>, long, N} || N <- Own];
({rabbit_policy, get}, [<<"delivery-limit">>, {_, Limit, _}]) -> Limit; ({rabbit_policy, get}, _) -> undefined`;
    const body = '[[N || #{name := N} <- L] || L <- [Status_details@dropping(), Status_details@unlimited()]]';
    assert.equal(
      withStubs(['status_details:dropping', 'status_details:unlimited'], stubs, body),
      '[[own,default],[none]]',
    );
  });
});
