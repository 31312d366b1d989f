import assert from 'node:assert/strict';
import { BROKERS } from './cluster.ts';
import { on, type Played, site, troubles } from './lab.ts';
import { assertAsPredicted } from './outcomes.ts';
import { erlang } from './sabotages.ts';

const MORE = {
  erlang_cookie_root: true,
  ha_policy_name: 'renamed',
  ha_policy_definition: { 'max-length': 100000, overflow: 'reject-publish' },
  ha_policy_operator: { expires: 86400000 },
  rabbit_entities_plugins: [
    'rabbitmq_shovel_management',
    'rabbitmq_consistent_hash_exchange',
    'rabbitmq_random_exchange',
  ],
  rabbit_entities_vhosts: [
    { name: 'left', description: 'left', tags: ['left'], limits: { 'max-queues': 50 } },
    { name: '/', description: 'other', tags: ['ü'], limits: { 'max-connections': 500, 'max-queues': 500 } },
  ],
  rabbit_entities_users: [
    { name: 'left', password: 'left-word', tags: ['monitoring'], limits: { 'max-channels': 5 } },
  ],
  rabbit_entities_permissions: [{ user: 'left' }],
  rabbit_entities_topic_permissions: [{ user: 'left', exchange: 'amq.topic' }],
  rabbit_entities_global_parameters: [{ name: 'left', value: { a: 1 } }],
  rabbit_entities_policies: ['left', 'theirs'].map((name) => ({
    name,
    pattern: `^${name}`,
    priority: 5,
    definition: { 'max-length': 5, overflow: 'drop-head' },
  })),
  rabbit_entities_exchanges: [
    { name: 'left' },
    { name: 'gone', type: 'x-random' },
    { name: 'shared', type: 'x-consistent-hash' },
    { name: 'dead' },
  ],
  rabbit_entities_queues: [{ name: 'left', arguments: { 'x-dead-letter-exchange': 'dead' } }],
  rabbit_entities_bindings: [
    { source: 'left', destination: 'left' },
    { source: 'gone', destination: 'dead', destination_type: 'exchange', arguments: { b: 1, a: 'ü' } },
  ],
};

const ABSENT = {
  rabbit_entities_users_absent: ['left'],
  rabbit_entities_vhosts_absent: ['left'],
  rabbit_entities_queues_absent: [{ name: 'left' }],
  rabbit_entities_exchanges_absent: [{ name: 'shared' }],
  rabbit_entities_policies_absent: [{ name: 'theirs' }],
};

const evaluate = async (code: string) => assert.equal(await on('hadoop001', erlang(code)), '{ok, ok}');

/** Each entity as the broker exports it, and the plugins and cookies of each host. */
async function configuration(): Promise<readonly string[]> {
  const exported: Record<string, unknown> = JSON.parse(
    await on('hadoop001', 'rabbitmqctl -q export_definitions -'),
  );
  const script = 'cat /etc/rabbitmq/enabled_plugins; ls /root/.erlang.cookie 2>/dev/null || :';
  return [
    ...Object.entries(exported).flatMap(([kind, items]) =>
      Array.isArray(items)
        ? items.filter(({ name }) => name !== 'ts-play-made').map((item) => `${kind} ${JSON.stringify(item)}`)
        : [],
    ),
    ...(await Promise.all(BROKERS.map(async (host) => `${host} ${await on(host, script)}`))),
  ].sort();
}

async function succeeds(vars: object, ...args: readonly string[]): Promise<Played> {
  const played = await site(['-e', JSON.stringify(vars), ...args]);
  assert.equal(played.code, 0, troubles(played));
  return played;
}

/** Adds tests of variables that are removed again, for a lab on which site.ts has built the cluster. */
export function describeLeftovers(): void {
  describe('after variables were removed', () => {
    let before: readonly string[];

    it('removes what it made as predicted, keeps what others made, and names what stays', async () => {
      before = await configuration();
      await evaluate(
        'rabbit_policy:parse_set(<<"/">>, <<"theirs">>, <<"^t">>, <<"{\\"expires\\":9}">>, <<"1">>, <<"all">>, <<>>)',
      );
      await succeeds(MORE);
      await evaluate(`rabbit_binding:add({binding, rabbit_misc:r(<<"/">>, exchange, <<"shared">>), <<"1">>,
        rabbit_misc:r(<<"/">>, queue, <<"left">>), []}, <<>>)`);
      const predicted = await succeeds({}, '--check');
      const played = await succeeds({});
      assertAsPredicted(played, predicted);
      for (const list of ['users', 'vhosts', 'queues', 'exchanges'])
        assert.match(
          played.stdout,
          new RegExp(`(left|shared).{0,120} add them to rabbit_entities_${list}_absent`),
        );
      const now = await configuration();
      const added = now.filter((row) => !before.includes(row));
      assert.deepEqual(
        added.map((row) => row.split(' ')[0]).filter((kind) => kind !== 'permissions'),
        [
          'bindings',
          'bindings',
          'exchanges',
          'exchanges',
          'exchanges',
          ...BROKERS,
          // The virtual host that stays gets the replication policy and the one for dead letters.
          'policies',
          'policies',
          'policies',
          'queues',
          'users',
          'vhosts',
        ],
        added.join('\n'),
      );
      assert.match(added.join('\n'), /^exchanges .*"dead"/m);
      assert.match(played.stdout, /rabbitmq_consistent_hash_exchange stays enabled.* the exchange shared/);
      assert.match(added.join('\n'), /^bindings .*"source":"left"/m);
      assert.doesNotMatch(added.join('\n'), /shovel|random|"gone"/);
      const policies = added.flatMap((row) =>
        row.startsWith('policies ') ? [JSON.parse(row.slice(9))] : [],
      );
      assert.deepEqual(policies.map(({ vhost, name }) => `${vhost} ${name}`).sort(), [
        '/ theirs',
        'left ha-all-dead-letters',
        'left ha-all-fallback',
      ]);
      assert.doesNotMatch(added.join('\n'), /monitoring|max-channels|max-queues|"user":"left"/);
    });

    it('is as before after the lists that the warnings name, and forgets all of it', async () => {
      await succeeds(ABSENT);
      assert.deepEqual(await configuration(), before);
      assert.doesNotMatch(
        await on('hadoop001', 'rabbitmqctl -q list_global_parameters'),
        /left|shared|renamed/,
      );
    });
  });
}
