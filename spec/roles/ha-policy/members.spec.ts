import assert from 'node:assert/strict';
import type { RoleHost } from '../../../lib/index.ts';
import type { Health } from '../../../roles/domain/rabbitmq/health/health.ts';
import type { Snapshot } from '../../../roles/domain/rabbitmq/node/snapshot.ts';
import type { Vars } from '../../../roles/domain/settings/rabbitmq/policy.ts';
import { haPolicy } from '../../../roles/ha-policy/index.ts';
import { resizedPolicies } from '../../../roles/ha-policy/inheriting.ts';
import { context, down, known, running } from '../domain/rabbitmq/nodes.ts';
import { packed } from '../domain/rabbitmq/packed.ts';
import { a, b, c, health, queue } from '../domain/rabbitmq/views.ts';
import { given } from './given.ts';

const cluster = { members: [a, b, c], up: [a, b, c], version: '4.0.5' };
const nodes = { a: running('a', cluster), b: running('b', cluster), c: running('c', cluster) };
const own = { name: 'own', vhost: '/', pattern: '', priority: 1, definition: { 'max-length': 9 } };
const INVENTORY = { rabbit_entities_policies: [own] };
const thin = queue({ members: [a, b], online: [a, b] });

/** The titles of the first host's tasks, and the changes that the first one predicts. */
async function resultOf(
  view: Health,
  vars: Partial<Vars> = {},
  state: Readonly<Record<string, Snapshot>> = nodes,
  check = false,
) {
  const hosts = ['a', 'b', 'c'].map(
    (name): RoleHost<Vars> => ({ ...known(name, name, INVENTORY), vars: given(vars) }),
  );
  const { context: plain } = context(hosts, state, { check });
  const layout = await haPolicy.definition.steps[1]?.({
    ...plain,
    query: async (of, fact) =>
      fact.name === "the cluster's health"
        ? new Map(of.map(({ name }) => [name, fact.parse(packed(view))]))
        : plain.query(of, fact),
  });
  assert.ok(layout);
  const [own = [], ...others] = hosts.map((host) => layout(host));
  assert.deepEqual(others, [[], []], 'one member does it');
  return {
    titles: own.map(({ title }) => title),
    changes: own[0]?.assess(packed(view), []).changes.map(({ what, to }) => `${what}: ${to}`) ?? [],
  };
}

describe('the missing members of queues', () => {
  it('are added by one broker, which waits until they are in sync', async () => {
    assert.deepEqual(await resultOf(health({ queues: [thin] })), {
      titles: [
        'quorum queues and streams have their members',
        'wait until all queue members on rabbit@c are in sync',
      ],
      changes: ['q: a member on rabbit@c'],
    });
  });

  it('cost no task if there are none', async () => {
    assert.deepEqual((await resultOf(health({ queues: [queue()] }))).titles, []);
    assert.deepEqual((await resultOf(health({ queues: null }))).titles, []);
  });

  it('are added although the policies stay as they are', async () => {
    const kept = { ha_policy_mode: 'keep' } as const;
    assert.deepEqual((await resultOf(health({ queues: [thin] }), kept)).changes, ['q: a member on rabbit@c']);
    assert.equal((await resultOf(health({ queues: [thin] }), kept, nodes, true)).changes.length, 1);
    assert.deepEqual((await resultOf(health({ queues: [queue()] }), kept)).titles, []);
  });

  it('are predicted for a node that lost its disk, but not for one that is only stopped', async () => {
    const two = { members: [a, b, c], up: [a, b], version: '4.0.5' };
    const rest = { a: running('a', two), b: running('b', two) };
    const view = health({ up: [a, b], queues: [queue({ online: [a, b] })] });
    const lost = await resultOf(view, {}, { ...rest, c: down('c', [], 0, false) }, true);
    assert.deepEqual(lost, {
      titles: ['quorum queues and streams have their members'],
      changes: ['q: a member on rabbit@c'],
    });
    assert.deepEqual((await resultOf(view, {}, { ...rest, c: down('c', [a, b, c]) }, true)).titles, []);
  });

  it('are added before a policy of the inventory has inherited the group size', async () => {
    const added = async (policy: string) => {
      const view = health({ queues: [queue({ members: [a], online: [a], policy, target: 1 })] });
      return (await resultOf(view)).changes.length;
    };
    assert.deepEqual([await added('own'), await added('own-dead-letters')], [2, 2]);
    assert.equal(await added('foreign'), 0);
  });

  it('are predicted for a larger cluster, whose policy has a larger target', async () => {
    const view = health({ queues: [queue({ members: [a], online: [a], policy: 'ha-all', target: 1 })] });
    assert.equal((await resultOf(view)).titles.length, 0);
    assert.equal((await resultOf(view, {}, nodes, true)).changes.length, 2);
  });
});

describe('the inherited group size', () => {
  it('is updated in a playbook without rabbit-entities, in the policies that have it', () => {
    const host = { ...known('a', 'a', INVENTORY), vars: given() };
    const base = { ...own, applyTo: 'queues' };
    const policies = [base, { ...base, name: 'own-dead-letters', definition: { 'target-group-size': 5 } }];
    const titles = (brokers: number) =>
      resizedPolicies(host, running('a', { ...cluster, policies }).live, brokers).map(({ title }) => title);
    assert.deepEqual([titles(4), titles(5)], [['policy own-dead-letters on /'], []]);
  });
});
