import assert from 'node:assert/strict';
import type { Play } from '../../../../lib/index.ts';
import type { ClusterState } from '../../../../roles/domain/migration/report/cluster-state.ts';
import { evaluate } from '../../../../roles/domain/migration/report/evaluate.ts';
import { leftovers } from '../../../../roles/operations/rabbit-blue-green/leftovers.ts';
import { pausePlay } from '../../../../roles/operations/rabbit-blue-green/pause.ts';
import { definitionsCopied, prepared } from '../../../../roles/operations/rabbit-blue-green/prepare.ts';
import { queue } from '../../domain/migration/surveyed.ts';
import { entities } from '../../domain/rabbitmq/entity-state.ts';
import { clusterStateWith, simulation } from './clusters.ts';

const params = { accept: [], classic: [], shortest_pause: false, back: false };
const copy: Play = { name: 'copy', hosts: 'all', roles: [definitionsCopied(params)] };
const cap = {
  vhost: '/',
  name: 'my cap',
  pattern: '^q$',
  applyTo: 'queues',
  priority: 9,
  definition: { 'max-length': 5 },
};
const unknown = { queues: [queue('late', { arguments: { 'x-what': 1 } })] };
const target = {
  ...clusterStateWith(),
  version: '4.0.5',
  vhosts: undefined,
  way: 'blue-green',
  classic: [],
  accept: [],
} as const;

describe('what changes on the old cluster during blue-green.ts', () => {
  const copies = (old: Partial<ClusterState>, fresh: Partial<ClusterState>) =>
    simulation({
      details: { stage: 'preparing' },
      surveys: { old, new: { version: '4.0.5', ...fresh } },
    }).run([copy]);

  function pauses(copied: Partial<ClusterState>, now: Partial<ClusterState>) {
    const made = simulation({ details: { stage: 'preparing' }, surveys: { old: now } });
    const clusterState = clusterStateWith(copied);
    const old = { clusterState, entities: entities(), terms: [], evaluation: evaluate(clusterState, target) };
    made.context.handOff(prepared, { old, target, defined: [], copied: [] });
    return made.run([pausePlay(params)]);
  }

  it('stops the run for a policy that only the new cluster still has', async () => {
    const why = "rabbitmqctl clear_policy -p / 'my cap'";
    await assert.rejects(copies({}, { policies: [cap] }), { why });
    await assert.rejects(pauses({ policies: [cap] }, {}), { why });
    await assert.rejects(copies({}, { operatorPolicies: [cap] }), { why: /clear_operator_policy/ });
  });

  it('goes on with the policies of both, and with one that only places queues', async () => {
    const placing = { ...cap, name: 'spread', definition: { 'target-group-size': 3 } };
    assert.match(
      String(await copies({ policies: [cap] }, { policies: [cap, placing] })),
      /definitions of the old/,
    );
    assert.match(String(await pauses({ policies: [cap] }, { policies: [cap] })), /what has changed/);
  });

  it('stops the run for a queue that blocks, at the copy and before the pause', async () => {
    await assert.rejects(copies(unknown, {}), { why: /x-what/ });
    await assert.rejects(pauses({}, unknown), { why: /x-what/ });
  });

  it('names a permission that was revoked', () => {
    const permissions = [{ user: 'app', vhost: '/', configure: '', write: '', read: '.*' }];
    const old = { clusterState: clusterStateWith(), entities: entities() };
    assert.deepEqual(leftovers({ ...old, entities: { ...old.entities, permissions } }, old), [
      'permissions of app on /',
    ]);
  });
});

describe('settings that only the new queues obey', () => {
  it('are named with their values', () => {
    const late = queue('q', {
      arguments: { 'x-consumer-timeout': 60000 },
      effective: { 'delivery-limit': 1 },
    });
    const said = JSON.stringify(evaluate(clusterStateWith({ queues: [late] }), target).verdicts);
    assert.match(said, /consumer timeout of 60 s/);
    assert.match(said, /has delivery-limit 1,/);
  });
});
