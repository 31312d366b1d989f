import assert from 'node:assert/strict';
import type { Term } from '../../../../roles/domain/migration/terms/terms.ts';
import {
  alteredBindings,
  changedSince,
  linksOf,
  parametersOf,
  topologyOf,
  vanished,
} from '../../../../roles/operations/rabbit-blue-green/topology.ts';
import { queue } from '../../domain/migration/surveyed.ts';
import { bindingTerm, exchangeTerm, parameterTerm, queueTerm } from '../../domain/migration/terms.ts';
import { clusterStateWith } from './clusters.ts';

const names = (terms: readonly Term[]) => terms.map(({ packed }) => packed);

describe('the definitions that blue-green.ts copies', () => {
  it('have the chosen queues as they will be, each with its bindings and its exchange of moved messages', () => {
    const queues = ['a', 'later', 'amq.gen-1'];
    const terms = queues.flatMap((name) => [
      queueTerm(name),
      exchangeTerm(`ts-play.moved.${name}`),
      bindingTerm(`ts-play.moved.${name}`, name),
    ]);
    const planned = queues.map((name) => ({
      queue: queue(name),
      converts: true,
      arguments: {},
      dropped: ['x'],
    }));
    const between = [exchangeTerm('x'), bindingTerm('amq.topic', 'x', { to: 'exchange' })];
    const copied = topologyOf(
      { terms: [...terms, ...between], evaluation: { queues: planned } },
      ({ name }) => name !== 'later',
    );
    assert.deepEqual(names(copied), [
      ...['exchange ts-play.moved.a', 'exchange x', 'queue a'],
      ...['ts-play.moved.a to a', 'amq.topic to x'],
    ]);
    assert.deepEqual(copied[2], queueTerm('a', { type: 'quorum', dropped: ['x'] }));
  });

  it('have parameters first and links last, but nothing that describes a cluster or a migration', () => {
    const terms = [
      ...['own', 'cluster_name', 'ts-play-migrated'].map((name) => parameterTerm('', name)),
      ...['vhost-limits', 'operator_policy', 'shovel'].map((name) => parameterTerm(name, name)),
      parameterTerm('shovel', 'ts-play-move-1'),
    ];
    assert.deepEqual(names(parametersOf({ terms })), ['parameter own', 'parameter vhost-limits']);
    assert.deepEqual(names(linksOf(terms)), ['parameter shovel']);
  });

  it('are sent again in the pause if they have changed or can vanish, and rings as a whole', () => {
    const before = [
      ...[
        queueTerm('same'),
        queueTerm('expires'),
        exchangeTerm('x'),
        exchangeTerm('auto', { autoDelete: true }),
      ],
      ...[bindingTerm('x', 'same'), bindingTerm('x', 'expires'), bindingTerm('auto', 'same')],
      ...[bindingTerm('ring', 'same', { place: 1 }), bindingTerm('still', 'same', { place: 1 })],
    ];
    const now = [...before, queueTerm('new'), bindingTerm('ring', 'new', { place: 2 })];
    const clusterState = clusterStateWith({
      queues: [queue('same'), queue('expires', { effective: { expires: 1 } })],
    });
    assert.deepEqual(names(changedSince(before, now, clusterState)), [
      ...['queue expires', 'exchange auto', 'x to expires', 'auto to same'],
      ...['queue new', 'ring to new', 'ring to same'],
    ]);
  });

  it('replace a binding whose arguments were changed on the way, and no other', () => {
    const fresh = [
      bindingTerm('x', 'q', { packed: 'rounded' }),
      bindingTerm('x', 'q'),
      bindingTerm('y', 'q'),
    ];
    assert.deepEqual(names(alteredBindings(fresh, [bindingTerm('x', 'q')])), ['rounded']);
  });

  it('return to the old cluster if it has lost a queue that has messages or an expiry', () => {
    const kept = [queueTerm('kept'), exchangeTerm('ring'), bindingTerm('ring', 'kept', { place: 2 })];
    const terms = [
      ...kept,
      ...['filled', 'expires', 'deleted'].map((name) => queueTerm(name, { type: 'quorum' })),
      ...['outer', 'inner', 'unused'].map((name) => exchangeTerm(name)),
      bindingTerm('outer', 'inner', { to: 'exchange' }),
      ...[bindingTerm('inner', 'filled'), bindingTerm('ring', 'filled', { place: 1 })],
      ...[bindingTerm('inner', 'deleted'), bindingTerm('ring', 'deleted', { place: 3 })],
    ];
    const queues = [
      ...['kept', 'filled'].map((name) => queue(name, { messages: 1 })),
      ...[queue('expires', { arguments: { 'x-expires': 1 } }), queue('deleted')],
    ];
    const restored = vanished({ clusterState: clusterStateWith({ queues }), terms }, kept);
    assert.deepEqual(names(restored), [
      ...['queue filled', 'queue expires', 'exchange outer', 'exchange inner'],
      ...['outer to inner', 'inner to filled', 'ring to filled', 'ring to kept'],
    ]);
    assert.deepEqual(restored[0], queueTerm('filled'));
  });
});
