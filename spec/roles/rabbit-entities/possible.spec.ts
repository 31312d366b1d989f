import assert from 'node:assert/strict';
import type { Entities } from '../../../roles/domain/rabbitmq/entities/entities.ts';
import type { Snapshot } from '../../../roles/domain/rabbitmq/node/snapshot.ts';
import { possibleEntities } from '../../../roles/rabbit-entities/possible.ts';
import { entities } from '../domain/rabbitmq/entity-state.ts';
import { answer, context, down, known, running } from '../domain/rabbitmq/nodes.ts';
import { packed } from '../domain/rabbitmq/packed.ts';

interface Case {
  readonly nodes?: Readonly<Record<string, Snapshot>>;
  readonly state?: Partial<Entities>;
  readonly roles?: readonly string[];
}

async function reasons(vars: object, { nodes = { a: running('a') }, state, roles = [] }: Case = {}) {
  const hosts = Object.keys(nodes).map((name) => ({ ...known(name, name, vars), vars: {} }));
  const { context: made } = context(hosts, nodes, {
    query: async (asked, { name: question, parse }) =>
      new Map(
        asked.flatMap(({ name }) => {
          const node = nodes[name];
          if (node === undefined) return [];
          const reply = question === 'entities of the cluster' ? packed(entities(state)) : answer(node);
          return [[name, parse(reply)] as const];
        }),
      ),
  });
  return possibleEntities.check({ ...made, moment: 'preflight', roles, next: hosts });
}

const permission = (user: string, vhost = '/') => ({ rabbit_entities_permissions: [{ user, vhost }] });

describe('the preflight of rabbit-entities', () => {
  it('refuses what is impossible in the running cluster, before anything is changed on any host', async () => {
    assert.deepEqual(possibleEntities.at, ['preflight']);
    assert.deepEqual(await reasons(permission('guest')), []);
    assert.deepEqual(await reasons(permission('guest', 'v')), [
      'a permission of guest needs the virtual host v, which does not exist',
    ]);
  });

  it('leaves it to the role when no broker runs', async () => {
    assert.deepEqual(await reasons(permission('ghost'), { nodes: { a: down('a') } }), []);
    assert.deepEqual(await reasons({}), []);
  });

  it('accepts what the run itself adds: the administrator, and feature flags of plugins', async () => {
    const app = { ...permission('boss'), rabbit_admin_user: 'boss' };
    assert.equal((await reasons(app)).length, 1);
    assert.deepEqual(await reasons(app, { roles: ['rabbit-join', 'rabbit-entities'] }), []);
    const flags = { rabbit_entities_feature_flags: ['new'], rabbit_plugins: [] };
    assert.match((await reasons(flags)).join(), /no feature flag new$/);
    assert.deepEqual(await reasons({ ...flags, rabbit_entities_plugins: ['rabbitmq_x'] }), []);
  });
});
