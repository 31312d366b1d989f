import assert from 'node:assert/strict';
import { secret } from '../../../lib/index.ts';
import { shown } from '../../../roles/domain/rabbitmq/entities/compare.ts';
import type { Entities } from '../../../roles/domain/rabbitmq/entities/entities.ts';
import { askEntities, type Entity, entityTask } from '../../../roles/domain/rabbitmq/entities/entity.ts';
import {
  globalParameter,
  parameter,
  parameterAbsent,
  vhostLimits,
} from '../../../roles/domain/rabbitmq/entities/parameter.ts';
import {
  permission,
  permissionAbsent,
  topicPermission,
} from '../../../roles/domain/rabbitmq/entities/permission.ts';
import {
  binding,
  bindingAbsent,
  exchange,
  queue,
  queueAbsent,
} from '../../../roles/domain/rabbitmq/entities/topology.ts';
import { user, userAbsent } from '../../../roles/domain/rabbitmq/entities/user.ts';
import { vhost, vhostAbsent } from '../../../roles/domain/rabbitmq/entities/vhost.ts';
import { writer } from '../../../roles/domain/rabbitmq/erlang/writer.ts';
import { featureFlags } from '../../../roles/rabbit-entities/feature-flags.ts';
import { resourcesOf, statesOf } from '../../resources.ts';
import { whats } from '../../support/sandbox.ts';
import { callsIn } from '../domain/rabbitmq/calls.ts';
import { entities } from '../domain/rabbitmq/entity-state.ts';
import { user as stored } from '../domain/rabbitmq/nodes.ts';
import { packed } from '../domain/rabbitmq/packed.ts';

const differs = (entity: Entity, state: Partial<Entities> = {}) => entity.differences(entities(state));
const editsOf = (entity: Entity, state: Partial<Entities> = {}) => {
  const all = entities(state);
  return entity.edits(all, entity.differences(all));
};

describe('a virtual host', () => {
  const now = { name: 'v', description: 'old', tags: ['b', 'a'], defaultQueueType: 'rabbit_quorum_queue' };

  it('is created if it is missing', () => {
    assert.deepEqual(differs(vhost({ name: 'v' })), [
      { what: 'virtual host', from: 'absent', to: 'present' },
    ]);
    assert.deepEqual(differs(vhost({ name: 'v' }), { vhosts: [now] }), []);
    const same = vhost({ name: 'v', description: 'old', tags: ['a', 'b'], default_queue_type: 'quorum' });
    assert.deepEqual(differs(same, { vhosts: [now] }), []);
  });

  it('keeps omitted properties when others change', () => {
    assert.deepEqual(editsOf(vhost({ name: 'v', description: 'new' }), { vhosts: [now] }), [
      {
        do: 'import',
        definitions: {
          vhosts: [
            {
              name: 'v',
              description: 'new',
              tags: ['a', 'b'],
              metadata: { description: 'new', tags: ['a', 'b'], default_queue_type: 'quorum' },
            },
          ],
        },
      },
    ]);
  });

  it('gets other tags', () => {
    assert.deepEqual(differs(vhost({ name: 'v', tags: ['c'] }), { vhosts: [now] }), [
      { what: 'tags', from: 'b a', to: 'c' },
    ]);
    const [edit] = editsOf(vhost({ name: 'new' }));
    const metadata = { description: '', tags: [] };
    assert.deepEqual(edit, {
      do: 'import',
      definitions: { vhosts: [{ name: 'new', ...metadata, metadata }] },
    });
  });

  it('is classic by default', () => {
    const want = vhost({ name: 'v', default_queue_type: 'quorum' });
    const vhosts = [{ ...now, defaultQueueType: null }];
    assert.deepEqual(differs(want, { vhosts, can: ['queueTypeOfVhost'] }), [
      { what: 'default queue type', from: 'classic', to: 'quorum' },
    ]);
  });

  it('refuses another queue type on a version that can’t change it', () => {
    const want = vhost({ name: 'v', default_queue_type: 'stream' });
    assert.match(
      want.refusal?.(entities({ vhosts: [now] })) ?? '',
      /3\.10\.8 can't change.*has quorum.*delete_vhost 'v'/,
    );
    assert.equal(want.refusal?.(entities({ vhosts: [now], can: ['queueTypeOfVhost'] })), undefined);
    assert.equal(want.refusal?.(entities()), undefined);
    assert.match(want.refusal?.(entities({ can: [] })) ?? '', /has no default queue type/);
  });

  it('keeps its default queue type while clients could not declare its queues again with another one', () => {
    const can = ['queueTypeOfVhost'];
    const classic = { ...now, defaultQueueType: 'classic' };
    const held = [{ vhost: 'v', now: 'classic', total: 1, names: ['old'] }];
    const want = vhost({ name: 'v', description: 'new', default_queue_type: 'quorum' });
    assert.deepEqual(want.lookups, { defaultTypes: [{ vhost: 'v', type: 'quorum' }] });
    const free = { can, vhosts: [classic], held: [{ vhost: 'v', now: 'classic', total: 0, names: [] }] };
    assert.deepEqual(whats(differs(want, free)), ['description', 'default queue type']);
    assert.deepEqual(want.kept?.(entities(free)), []);
    const keeping = { can, vhosts: [classic], held };
    assert.deepEqual(whats(differs(want, keeping)), ['description']);
    assert.match(JSON.stringify(editsOf(want, keeping)), /"default_queue_type":"classic"/);
    assert.match(
      want.kept?.(entities(keeping))[0] ?? '',
      /host v stays classic instead of quorum.*\("old"\)/,
    );
    assert.deepEqual(want.kept?.(entities({ can, held })), [], 'a new virtual host has no queues');
    assert.deepEqual(want.kept?.(entities({ can, vhosts: [now], held })), [], 'the type is already right');
    assert.deepEqual(vhost({ name: 'v' }).kept?.(entities(keeping)), []);
  });

  it('can be deleted', () => {
    assert.deepEqual(differs(vhostAbsent('v')), []);
    assert.deepEqual(whats(differs(vhostAbsent('v'), { vhosts: [now] })), ['virtual host']);
  });
});

describe('a user', () => {
  const app = { ...stored('app', 'right', ['monitoring']), limits: { 'max-channels': 5 } };
  const users = [app];

  it('is not changed while password and tags are right', () => {
    assert.deepEqual(
      differs(user({ name: 'app', password: secret('right'), tags: ['monitoring'] }), { users }),
      [],
    );
    assert.deepEqual(differs(user({ name: 'app' }), { users }), []);
  });

  it('gets the wanted password and keeps its tags', () => {
    const want = user({ name: 'app', password: secret('other') });
    assert.deepEqual(differs(want, { users }), [{ what: 'password' }]);
    const definitions = { users: [{ name: 'app', tags: 'monitoring', password: 'other' }] };
    const script = writer.edit(editsOf(want, { users }));
    assert.deepEqual(callsIn(script), [['edits:make', [{ do: 'import', definitions }]]]);
    assert.ok(script.secrets.some((each) => each.reveal() === 'other'));
  });

  it('gets tags and limits without a new password', () => {
    const want = user({ name: 'app', tags: [], limits: { 'max-connections': 3, 'max-channels': 5 } });
    assert.deepEqual(differs(want, { users }), [
      { what: 'tags', from: 'monitoring', to: '' },
      { what: 'max-connections', from: 'none', to: '3' },
    ]);
    assert.deepEqual(editsOf(want, { users }), [
      { do: 'tags', user: 'app', tags: [] },
      { do: 'limits', user: 'app', limits: { 'max-connections': 3 } },
    ]);
  });

  it('can’t log in with a password if it was created without one', () => {
    assert.deepEqual(editsOf(user({ name: 'new' })), [
      {
        do: 'import',
        definitions: {
          users: [
            { name: 'new', tags: '', password_hash: '', hashing_algorithm: 'rabbit_password_hashing_sha256' },
          ],
        },
      },
    ]);
  });

  it('gets another limit', () => {
    const want = user({ name: 'app', limits: { 'max-channels': 6 } });
    assert.deepEqual(differs(want, { users }), [{ what: 'max-channels', from: '5', to: '6' }]);
  });

  it('is not compared while the broker is stopped', () => {
    const task = entityTask({ entity: user({ name: 'app' }), held: () => askEntities([]) });
    assert.throws(() => task.assess(packed(entities({ running: false })), []), /the broker is not running/);
  });

  it('is never shown with its password', () => {
    const entity = user({ name: 'app', password: secret('t0p-secret') });
    const held = askEntities([]);
    const task = entityTask({ entity, held: () => held });
    const assessed = task.assess(packed(entities({ users })), []);
    const shownText = JSON.stringify([
      task.title,
      statesOf(task),
      String(task.probe.script),
      assessed.changes,
    ]);
    assert.ok(!`${shownText}${assessed.apply().script}`.includes('t0p-secret'));
    assert.ok(!task.probe.script.reveal().includes('t0p-secret'));
  });

  it('is deleted only if it is named', () => {
    assert.deepEqual(whats(differs(userAbsent('guest'))), ['user']);
    assert.deepEqual(differs(userAbsent('nobody')), []);
  });
});

describe('permissions', () => {
  const now = { user: 'u', vhost: '/', configure: '.*', write: '.*', read: '.*' };

  it('announce that a change closes connections, on the versions that do so', () => {
    const closes = (entity: Entity, version: string, permissions = [now]) =>
      differs(entity, { version, permissions }).some(({ to }) => to === 'closed');
    const changed = permission({ ...now, write: '^a' });
    const versions = ['4.3.8', '4.3.9', '4.4.1', '4.4.2', '4.5.0'];
    assert.deepEqual(
      versions.filter((version) => closes(changed, version)),
      ['4.3.9', '4.4.2', '4.5.0'],
    );
    assert.ok(
      closes(topicPermission({ user: 'u', vhost: '/', exchange: 'x', write: 'a', read: 'b' }), '4.4.2'),
    );
    assert.ok(!closes(permission(now), '4.4.2'));
    assert.ok(!closes(changed, '4.4.2', []));
  });

  it('are compared one by one', () => {
    assert.deepEqual(differs(permission(now), { permissions: [now] }), []);
    assert.deepEqual(differs(permission({ ...now, write: '^a' }), { permissions: [now] }), [
      { what: 'write', from: '.*', to: '^a' },
    ]);
    assert.deepEqual(whats(differs(permission(now), { permissions: [{ ...now, vhost: 'v' }] })), [
      'permissions',
    ]);
    assert.deepEqual(whats(differs(permissionAbsent(now), { permissions: [now] })), ['permissions']);
    const topic = { user: 'u', vhost: '/', exchange: 'x', write: 'a', read: 'b' };
    assert.deepEqual(differs(topicPermission(topic), { topicPermissions: [topic] }), []);
    assert.deepEqual(
      whats(differs(topicPermission({ ...topic, exchange: 'y' }), { topicPermissions: [topic] })),
      ['topic permissions'],
    );
  });
});

describe('parameters', () => {
  const shovel = {
    vhost: '/',
    component: 'shovel',
    name: 's',
    value: { 'src-uri': 'amqp://u:pw@h', list: {} },
  };

  it('are compared by value and shown without passwords', () => {
    assert.deepEqual(
      differs(parameter(shovel), {
        parameters: [{ ...shovel, value: { list: [], 'src-uri': 'amqp://u:pw@h' } }],
      }),
      [],
    );
    const [change] = differs(parameter(shovel), {
      parameters: [{ ...shovel, value: { 'src-uri': 'amqp://u:old@h' } }],
    });
    assert.match(change?.to ?? '', /amqp:\/\/u:\*\*\*@h/);
    assert.ok(!JSON.stringify([change, statesOf(parameter(shovel))]).includes('pw'));
    assert.equal(
      shown({ password: 'x', a: [{ api_token: 'y' }] }),
      '{"password":"***","a":[{"api_token":"***"}]}',
    );
    assert.deepEqual(differs(parameterAbsent(shovel)), []);
    assert.deepEqual(differs(parameter({ ...shovel, value: 5 })), [
      { what: 'parameter', from: 'absent', to: '5' },
    ]);
    assert.deepEqual(
      differs(globalParameter({ name: 'a', value: 1 }), { globalParameters: [{ name: 'a', value: 1 }] }),
      [],
    );
  });

  it('for limits of a virtual host keep the other limits', () => {
    const limits = {
      vhost: 'v',
      component: 'vhost-limits',
      name: 'limits',
      value: { 'max-queues': 1, 'max-connections': 2 },
    };
    const want = vhostLimits('v', { 'max-queues': 5 });
    assert.deepEqual(differs(want, { parameters: [limits] }), [{ what: 'max-queues', from: '1', to: '5' }]);
    assert.deepEqual(editsOf(want, { parameters: [limits] }), [
      {
        do: 'import',
        definitions: { parameters: [{ ...limits, value: { 'max-queues': 5, 'max-connections': 2 } }] },
      },
    ]);
    assert.deepEqual(whats(differs(want)), ['max-queues']);
    assert.deepEqual(differs(vhostLimits('v', { 'max-queues': 1 }), { parameters: [limits] }), []);
  });
});

describe('queues, exchanges and bindings', () => {
  const q = { vhost: '/', name: 'q', durable: true, auto_delete: false, arguments: { 'x-max-length': 5 } };
  const existing = {
    ...q,
    type: 'rabbit_quorum_queue',
    arguments: { ...q.arguments, 'x-queue-type': 'quorum' },
  };

  it('are equal whether the type is an argument or not', () => {
    for (const want of [q, { ...q, type: 'quorum' }, { ...q, arguments: existing.arguments }]) {
      assert.equal(queue(want).refusal?.(entities({ queues: [existing] })), undefined);
      assert.deepEqual(differs(queue(want), { queues: [existing] }), []);
    }
  });

  it('are refused if they differ in properties that can’t be changed', () => {
    const refused = (want: Parameters<typeof queue>[0]) =>
      queue(want).refusal?.(entities({ queues: [existing] })) ?? '';
    assert.match(refused({ ...q, type: 'classic' }), /type quorum, wanted classic.*delete_queue -p '\/' 'q'/);
    assert.match(refused({ ...q, arguments: {} }), /arguments .*x-max-length/);
    assert.match(refused({ ...q, durable: false }), /durable true, wanted false/);
    const task = entityTask({ entity: queue({ ...q, durable: false }), held: () => askEntities([]) });
    assert.throws(
      () => task.assess(packed(entities({ queues: [existing] })), []),
      /durable true, wanted false/,
    );
    const x = {
      vhost: '/',
      name: 'x',
      type: 'topic',
      durable: true,
      auto_delete: false,
      internal: false,
      arguments: {},
    };
    const other = exchange({ ...x, type: 'fanout' });
    assert.match(other.refusal?.(entities({ exchanges: [x] })) ?? '', /type topic, wanted fanout/);
    assert.equal(other.refusal?.(entities()), undefined);
  });

  it('are bound by routing key and arguments', () => {
    const b = {
      vhost: '/',
      source: 'x',
      destination: 'q',
      destination_type: 'queue',
      routing_key: 'k',
      arguments: {},
    } as const;
    assert.deepEqual(differs(binding(b), { bindings: [b] }), []);
    const plain = binding({ ...b, routing_key: '' });
    assert.equal(plain.title, 'binding of queue q to x on /');
    assert.deepEqual(differs(plain), [{ what: 'binding', from: 'absent', to: 'present' }]);
    assert.deepEqual(whats(differs(binding({ ...b, routing_key: 'l' }), { bindings: [b] })), ['binding']);
    assert.deepEqual(whats(differs(binding({ ...b, arguments: { a: 1 } }), { bindings: [b] })), ['binding']);
    assert.deepEqual(editsOf(bindingAbsent(b), { bindings: [b] }), [{ ...b, do: 'remove', what: 'binding' }]);
    assert.deepEqual(whats(differs(queueAbsent(q), { queues: [existing] })), ['queue']);
  });
});

describe('feature flags', () => {
  const flag = (name: string, enabled: boolean, stability = 'stable', supported = true) => ({
    name,
    enabled,
    stability,
    supported,
  });
  const flags = [flag('old', true), flag('new', false), flag('khepri_db', false, 'experimental')];

  it('include experimental ones only by name', () => {
    assert.deepEqual(whats(differs(featureFlags(['all']), { featureFlags: flags })), ['new']);
    assert.deepEqual(editsOf(featureFlags(['khepri_db']), { featureFlags: flags }), [
      { do: 'enable', flag: 'khepri_db' },
    ]);
  });

  it('include khepri_db only by name, also when it is stable', () => {
    const stable = [flag('khepri_db', false)];
    assert.deepEqual(whats(differs(featureFlags(['all']), { featureFlags: stable })), []);
    assert.deepEqual(whats(differs(featureFlags(['khepri_db']), { featureFlags: stable })), ['khepri_db']);
  });

  it('are refused if unknown or not supported by every node', () => {
    assert.match(featureFlags(['x']).refusal?.(entities({ featureFlags: flags })) ?? '', /no feature flag x/);
    const early = entities({ featureFlags: [flag('new', false, 'stable', false)] });
    assert.match(featureFlags(['all']).refusal?.(early) ?? '', /not every node supports/);
  });

  it('are unknown while plugins that may add some are pending', () => {
    const pending = (name: string) => [
      { task: 'plugins', resources: resourcesOf({ [`rabbitmq plugin ${name}`]: 'enabled' }) },
    ];
    const state = entities({ featureFlags: flags });
    assert.throws(() => featureFlags(['all']).differences(state, pending('rabbitmq_management')), /may add/);
    assert.equal(featureFlags(['all']).differences(state, pending('rabbitmq_shovel')).length, 1);
  });
});
