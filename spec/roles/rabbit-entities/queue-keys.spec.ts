import assert from 'node:assert/strict';
import { listedBy } from '../../../roles/domain/ownership/listed.ts';
import { entryOf } from '../../../roles/domain/ownership/recording.ts';
import type { Live, Policy } from '../../../roles/domain/rabbitmq/node/snapshot.ts';
import type { Protection } from '../../../roles/domain/rabbitmq/policies/protection.ts';
import { entitiesSettings, type Vars } from '../../../roles/domain/settings/rabbitmq/entities.ts';
import { varsOf } from '../../../roles/domain/vars-of.ts';
import { withInheritedKeys } from '../../../roles/rabbit-entities/queue-keys.ts';
import { context, known, live, running } from '../domain/rabbitmq/nodes.ts';
import { packed } from '../domain/rabbitmq/packed.ts';

const RETRY = { vhost: '/', name: 'retry', pattern: '^r', priority: 5, definition: { 'message-ttl': 9 } };
const AT_MOST_ONCE = { ha_policy_dead_letter_strategy: 'at-most-once' };
const UNLIMITED = { ...AT_MOST_ONCE, ha_policy_delivery_limit: -1 };
/** The values that a policy gets by default on five brokers. */
const ADDED = '5,20,ts-play.dead-letters,at-least-once,reject-publish';

interface Setting {
  readonly vars?: object;
  readonly versions?: readonly string[];
  readonly state?: Partial<Live>;
  readonly found?: Partial<Protection>;
}

const hostWith = (listed: readonly object[], vars: object) =>
  known('a', 'a', { ...vars, rabbit_entities_policies: listed.map((each) => ({ ...RETRY, ...each })) });

/** The result on five brokers. */
async function resolved(
  listed: readonly object[],
  existing: readonly Partial<Policy>[] = [],
  { vars = {}, versions = ['4.3.6'], state, found }: Setting = {},
) {
  const host = hostWith(listed, vars);
  const answer = packed({ parking: ['/'], used: [], limited: [], queues: [], ...found });
  const made = context(
    Array(5).fill(host),
    {},
    { query: async (_, { parse }) => new Map([['a', parse(answer)]]) },
  );
  const policies = existing.map((each) => ({ ...RETRY, applyTo: 'queues', ...each }));
  const lives = versions.map((version) => live('a', { version, policies, ...state }));
  const result = await withInheritedKeys(
    made.context,
    {
      host,
      live: lives[0],
      nodes: new Map(lives.map((each, at) => [`${at}`, running('a', each)])),
    },
    varsOf<Vars>(host, entitiesSettings),
  );
  return { ...result, warnings: made.warnings };
}

async function outcome(...args: Parameters<typeof resolved>) {
  const result = await resolved(...args);
  return [
    ...result.rabbit_entities_policies.map(
      ({ name, priority, definition }) => `${name} ${priority}: ${Object.values(definition)}`,
    ),
    ...result.rabbit_entities_policies_absent.map(({ name }) => `${name} absent`),
    ...result.warnings,
  ];
}

describe('the keys for quorum queues in rabbit_entities_policies', () => {
  const copy = { name: 'retry-dead-letters', priority: 6 };
  const only = (definition: object, setting?: Setting) =>
    outcome([{ apply_to: 'quorum_queues', definition }], [], setting);
  const unlimited = (policy: object, vars: object = {}, ...versions: readonly string[]) =>
    outcome([policy], [], {
      vars: { ...UNLIMITED, ...vars },
      found: { parking: [] },
      ...(versions.length > 0 && { versions }),
    });

  it('extend a policy for quorum queues, and replace none of its keys', async () => {
    assert.deepEqual(await only(RETRY.definition), [`retry 5: 9,${ADDED}`]);
    const own = { 'max-length': 9, 'delivery-limit': 3, 'target-group-size': 1, 'dead-letter-exchange': 'x' };
    assert.deepEqual(await only(own), ['retry 5: 9,3,1,x']);
    assert.deepEqual(await only({ overflow: 'drop-head' }), ['retry 5: drop-head,5,20,ts-play.dead-letters']);
  });

  it('have a delivery limit only if its messages have a place to go', async () => {
    const setting = { vars: AT_MOST_ONCE, found: { parking: [] } };
    assert.deepEqual(await only(RETRY.definition, setting), ['retry 5: 9,5']);
    assert.deepEqual(await only({ 'dead-letter-exchange': 'x' }, setting), ['retry 5: x,5,20']);
  });

  it('go into a copy of a policy that classic queues need too, in the order of priorities', async () =>
    assert.deepEqual(await outcome([{}, { name: 'next', priority: 6 }], [copy]), [
      `retry-dead-letters 6: 9,${ADDED}`,
      'retry 5: 9',
      `next-dead-letters 7: 9,${ADDED}`,
      'next 6: 9',
    ]));

  it('leave a queue that drops its head as it is, as long as it exists', async () => {
    const ring = {
      vhost: '/',
      name: 'ring',
      policy: null,
      arguments: { overflow: 'drop-head' },
      effective: {},
    };
    const variant = { ...copy, name: 'retry-dead-letters-drop-head' };
    assert.deepEqual(await outcome([{}], [variant], { found: { queues: [ring] } }), [
      'retry-dead-letters-drop-head 6: 9,5,20,ts-play.dead-letters',
      `retry-dead-letters 6: 9,${ADDED}`,
      'retry 5: 9',
    ]);
    assert.equal((await outcome([{}], [variant])).at(-1), 'retry-dead-letters-drop-head absent');
  });

  it('leave policies that reach no quorum queue, and remove their copies', async () => {
    const scopes = ['exchanges', 'classic_queues', 'streams'].map((apply_to) => ({ apply_to }));
    for (const change of [...scopes, { definition: { 'max-age': 9 } }])
      assert.deepEqual(await outcome([change], [copy]), ['retry 5: 9', 'retry-dead-letters absent']);
  });

  it('are not added with ha_policy_mode: keep', async () =>
    assert.deepEqual(await outcome([{}], [], { vars: { ha_policy_mode: 'keep' } }), ['retry 5: 9']));

  it('are those of the oldest broker, and none that the replication policy lacks', async () => {
    const first = async (vars: object, ...versions: readonly string[]) =>
      (await unlimited({}, vars, ...versions))[0];
    const [quorum, five] = [{ ha_policy_replication: 'quorum' }, { ha_policy_delivery_limit: 5 }];
    assert.equal(await first({}, '4.0.5'), 'retry-dead-letters 6: 9,5,1000000000');
    assert.equal(await first(quorum, '4.0.5', '3.13.7'), 'retry-dead-letters 6: 9,5');
    assert.equal(await first(quorum, '3.10.8'), 'retry 5: 9');
    assert.equal(await first({ ...quorum, ...five }, '3.10.8'), 'retry-dead-letters 6: 9,5');
    assert.equal(await first(five, '3.10.8'), 'retry 5: 9');
  });

  it('apply to a migrated virtual host before RabbitMQ 4.0', async () => {
    const vars = { ...AT_MOST_ONCE, ha_policy_delivery_limit: 4 };
    const [first] = await outcome([{}], [], { vars, versions: ['3.10.8'], state: { migrated: ['/'] } });
    assert.equal(first, 'retry-dead-letters 6: 9,4');
  });

  it('are in a copy that is limited to quorum queues where RabbitMQ can', async () => {
    const scope = async (version: string) =>
      (await resolved([{}], [], { versions: [version] })).rabbit_entities_policies[0]?.apply_to;
    assert.deepEqual([await scope('4.0.5'), await scope('3.10.8')], ['quorum_queues', 'queues']);
  });

  it('leave its queues to a policy with the priority of the copy, unless the run removes that policy', async () => {
    const rival = { name: 'rival', priority: 6, pattern: 'x$|^rr' };
    const matches = async (listed: readonly object[], existing: readonly Partial<Policy>[], state = {}) => {
      const [own] = (await resolved([{}, ...listed], existing, { state })).rabbit_entities_policies;
      return ['r1', 'rx', 'rr', 'ar'].filter((name) => new RegExp(own?.pattern ?? '').test(name));
    };
    assert.deepEqual(await matches([rival], []), ['r1']);
    assert.deepEqual(await matches([], [rival]), ['r1']);
    const made = { format: 1, things: [entryOf({ what: 'policy', vhost: '/', name: 'rival' })] };
    assert.deepEqual(await matches([], [rival], { made }), ['r1', 'rx', 'rr']);
    assert.deepEqual(await matches([{ ...rival, vhost: 'other' }], [copy]), ['r1', 'rx', 'rr']);
  });

  it('are in a copy with another name if the inventory uses the usual one', async () =>
    assert.deepEqual(
      await outcome([{}, { name: 'retry-dead-letters', apply_to: 'streams', pattern: '^s' }]),
      [`retry-ts-play 6: 9,${ADDED}`, 'retry 5: 9', 'retry-dead-letters 5: 9'],
    ));

  it('are listed for the cleanup and for status.ts only as long as their policy', () => {
    const names = [
      'retry-dead-letters',
      'retry-dead-letters-drop-head',
      'ha-all-own-limit',
      'ts-play-parking',
    ];
    const policies = names.map((name) => ({ ...RETRY, applyTo: 'queues', name }));
    const listed = (own: readonly object[]) => {
      const entries = listedBy(hostWith(own, {}), live('a', { version: '4.3.6', policies }));
      return names.filter((name) => entries.has(entryOf({ what: 'policy', vhost: '/', name })));
    };
    assert.deepEqual([listed([{}]), listed([])], [names, names.slice(2)]);
  });

  it('come with a warning about two policies that tie for a queue of the inventory, or have the same pattern', async () => {
    const warned = async (other: object, name = 'r.vip') => {
      const vars = { rabbit_entities_queues: [{ name }] };
      return (await resolved([{}, { name: 'vip', pattern: 'vip', ...other }], [], { vars })).warnings.join();
    };
    assert.match(await warned({}), /^the policies retry and vip match the queue r.vip .* only one applies$/);
    assert.match(await warned({ pattern: '^r' }, 'x'), /match the same queues/);
    for (const other of [{ priority: 7 }, { vhost: 'shop' }, { apply_to: 'exchanges' }])
      assert.equal(await warned(other), '');
    assert.equal(await warned({}, 'x.vip'), '');
  });
});
