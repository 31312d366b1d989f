import assert from 'node:assert/strict';
import { definedEntities } from '../../../roles/domain/rabbitmq/entities/definitions.ts';
import type { Entities } from '../../../roles/domain/rabbitmq/entities/entities.ts';

const EMPTY = { globalParameters: [] } as unknown as Entities;

/** What the broker is given for the parameters of a file. */
function imported(file: object, section = 'global_parameters'): unknown {
  const edits = definedEntities(JSON.stringify(file)).flatMap((each) => each.edits(EMPTY, []));
  const all = edits.flatMap((edit) => (edit.do === 'import' ? (edit.definitions[section] ?? []) : []));
  return all.map(({ value }) => value);
}

describe('the global parameters of a definitions file', () => {
  const named = (...values: readonly unknown[]) => values.map((value, at) => ({ name: `p${at}`, value }));

  it('are objects again if a broker has exported them as pairs', () => {
    const global_parameters = named([['1883', 'shop']], [], [[1, 2]], ['a', 'b']);
    assert.deepEqual(imported({ rabbitmq_version: '3.10.8', global_parameters }), [
      { 1883: 'shop' },
      [],
      [[1, 2]],
      ['a', 'b'],
    ]);
    assert.deepEqual(imported({ global_parameters: named([['a', 1]]) }), [[['a', 1]]]);
  });

  it('lack the id of the other cluster, and its record of what ts-play made', () => {
    const global_parameters = ['internal_cluster_id', 'ts-play-made', 'ts-play-made-2', 'own'].map(
      (name) => ({
        name,
        value: name,
      }),
    );
    assert.deepEqual(imported({ global_parameters }), ['own']);
  });
});

describe('the runtime parameters of a definitions file', () => {
  const fileWith = (component: string, value: unknown) => ({
    rabbitmq_version: '3.10.8',
    parameters: [{ vhost: '/', component, name: 'p', value }],
  });
  const policy = { pattern: '.*', priority: 0, 'apply-to': 'queues', definition: { 'max-length': 9 } };
  const exportedPolicy = { ...policy, definition: [['max-length', 9]] };

  for (const [what, component, exported, expected] of [
    ['convert the pairs of an operator policy', 'operator_policy', exportedPolicy, policy],
    ['keep an operator policy that has an object', 'operator_policy', policy, policy],
    ['convert a value that consists of pairs', 'vhost-limits', [['max-queues', 5]], { 'max-queues': 5 }],
    [
      "convert the pairs of a shovel's arguments",
      'shovel',
      { 'src-uri': ['amqp://a', 'amqp://b'], 'dest-queue-args': [['x-queue-type', 'quorum']] },
      { 'src-uri': ['amqp://a', 'amqp://b'], 'dest-queue-args': { 'x-queue-type': 'quorum' } },
    ],
    ['keep a list of upstreams', 'federation-upstream-set', [{ upstream: 'a' }], [{ upstream: 'a' }]],
  ] as const)
    it(what, () => assert.deepEqual(imported(fileWith(component, exported), 'parameters'), [expected]));

  it('do not differ from the operator policy that was exported', () => {
    const [entity] = definedEntities(JSON.stringify(fileWith('operator_policy', exportedPolicy)));
    const { parameters } = fileWith('operator_policy', policy);
    assert.deepEqual(entity?.differences({ ...EMPTY, parameters }), []);
  });
});
