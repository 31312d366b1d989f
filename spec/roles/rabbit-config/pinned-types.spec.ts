import assert from 'node:assert/strict';
import { pinnedTypesType } from '../../../roles/rabbit-config/pinned-types.ts';
import { callsIn } from '../domain/rabbitmq/calls.ts';

const held = (vhost: string, total: number) => ({
  vhost,
  now: 'classic',
  total,
  names: ['q'].slice(0, total),
});

describe('default queue types before rabbitmq.conf changes', () => {
  const { diff, apply } = pinnedTypesType;
  const want = { type: 'quorum' } as const;

  it('are pinned for virtual hosts with queues that depend on them', () => {
    const state = [held('/', 2), held('empty', 0)];
    const changes = diff(state, want, []);
    assert.deepEqual(changes, [{ what: 'default queue type of /', from: 'not set', to: 'classic' }]);
    const script = apply(want, changes, state).toString();
    assert.deepEqual(callsIn(script), [['edits:set_default_queue_type', '/', 'classic']]);
  });

  it('stay if no broker runs, or if nothing depends on them', () => {
    assert.deepEqual(diff(undefined, want, []), []);
    assert.deepEqual(diff([], want, []), []);
  });
});
