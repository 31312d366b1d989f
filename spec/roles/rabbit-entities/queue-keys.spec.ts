import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { listedBy } from '../../../roles/domain/ownership/listed.ts';
import { entryOf } from '../../../roles/domain/ownership/recording.ts';
import type { Live, Policy } from '../../../roles/domain/rabbitmq/facts/snapshot.ts';
import { entitiesSettings, type Vars } from '../../../roles/domain/settings/rabbitmq/entities.ts';
import { varsOf } from '../../../roles/domain/vars-of.ts';
import { withInheritedKeys } from '../../../roles/rabbit-entities/queue-keys.ts';
import { known, live, running } from '../domain/rabbitmq/nodes.ts';

const RETRY = { vhost: '/', name: 'retry', pattern: '^r', priority: 5, definition: { 'message-ttl': 9 } };
const CONFIRMS = { ha_policy_dead_letter_strategy: 'at-least-once' };
const INHERITS = { ha_policy_inherit: true, ha_policy_delivery_limit: -1 };

interface Setting {
  readonly vars?: object;
  readonly versions?: readonly string[];
  readonly state?: Partial<Live>;
}

const hostWith = (listed: readonly object[], vars: object) =>
  known('a', 'a', { ...vars, rabbit_entities_policies: listed.map((each) => ({ ...RETRY, ...each })) });

/** The result on five brokers. */
function resolved(
  listed: readonly object[],
  existing: readonly Partial<Policy>[] = [],
  { vars = { ...CONFIRMS, ha_policy_survive: 1 }, versions = ['4.3.6'], state }: Setting = {},
) {
  const host = hostWith(listed, vars);
  const warnings: string[] = [];
  const policies = existing.map((each) => ({ ...RETRY, applyTo: 'queues', ...each }));
  const lives = versions.map((version) => live('a', { version, policies, ...state }));
  const result = withInheritedKeys(
    { warn: (text) => void warnings.push(text), playHosts: Array(5).fill(host) },
    {
      host,
      live: lives[0],
      nodes: new Map(lives.map((each, at) => [`${at}`, running('a', each)])),
    },
    varsOf<Vars>(host, entitiesSettings),
  );
  return { ...result, warnings };
}

function outcome(...args: Parameters<typeof resolved>) {
  const result = resolved(...args);
  return [
    ...result.rabbit_entities_policies.map(
      ({ name, priority, definition }) => `${name} ${priority}: ${Object.values(definition)}`,
    ),
    ...result.rabbit_entities_policies_absent.map(({ name }) => `${name} absent`),
    ...result.warnings,
  ];
}

describe('at-least-once dead-lettering in rabbit_entities_policies', () => {
  const companion = { name: 'retry-dead-letters', priority: 6 };

  it('extends a policy for quorum queues', () =>
    assert.deepEqual(outcome([{ apply_to: 'quorum_queues' }]), ['retry 5: 9,at-least-once,reject-publish']));

  it('adds a companion to a policy that classic queues need too, and keeps the order of priorities', () =>
    assert.deepEqual(outcome([{}, { name: 'next', priority: 6 }], [companion]), [
      'retry-dead-letters 6: 9,at-least-once,reject-publish',
      'retry 5: 9',
      'next-dead-letters 7: 9,at-least-once,reject-publish',
      'next 6: 9',
    ]));

  it('warns instead of tying with another policy', () => {
    const rival = { name: 'rival', priority: 6, definition: { 'max-length': 1 } };
    for (const lines of [outcome([{}], [rival]), outcome([{}, rival])])
      assert.match(lines.join(), /^retry 5: 9,.*needs the priority 6, which rival has/);
  });

  it('removes the companion of a policy that no longer qualifies', () => {
    for (const change of [
      { apply_to: 'exchanges' },
      { definition: { 'max-length': 9 } },
      { definition: { 'max-age': 9 } },
    ])
      assert.deepEqual(outcome([change], [companion]), ['retry 5: 9', 'retry-dead-letters absent']);
  });
});

describe('ha_policy_inherit', () => {
  const inherited = (policy: object, vars: object = {}, ...versions: readonly string[]) =>
    outcome([policy], [], { vars: { ...INHERITS, ...vars }, ...(versions.length > 0 && { versions }) });

  it('gives quorum queues the keys that their policy does not set', () => {
    assert.deepEqual(inherited({}, CONFIRMS), [
      'retry-dead-letters 6: 9,at-least-once,reject-publish,-1,5',
      'retry 5: 9',
    ]);
    const only = (definition: object) => inherited({ apply_to: 'quorum_queues', definition }, CONFIRMS);
    assert.deepEqual(only({ 'max-length': 9 }), ['retry 5: 9,-1,5']);
    assert.deepEqual(only({ 'max-length': 9, 'delivery-limit': 3, 'target-group-size': 1 }), [
      'retry 5: 9,3,1',
    ]);
  });

  it('leaves policies that reach no quorum queue, and all with ha_policy_mode: keep', () => {
    for (const apply_to of ['exchanges', 'classic_queues', 'streams'])
      assert.deepEqual(inherited({ apply_to }), ['retry 5: 9']);
    assert.deepEqual(inherited({ definition: { 'max-age': 9 } }), ['retry 5: 9']);
    assert.deepEqual(inherited({}, { ha_policy_mode: 'keep' }), ['retry 5: 9']);
  });

  it('writes the keys of the oldest broker, and none that the replication policy lacks', () => {
    const first = (vars: object, ...versions: readonly string[]) => inherited({}, vars, ...versions)[0];
    const [quorum, five] = [{ ha_policy_replication: 'quorum' }, { ha_policy_delivery_limit: 5 }];
    assert.equal(
      first({ ha_policy_unlimited_workaround: true }, '4.0.5'),
      'retry-dead-letters 6: 9,1000000000,5',
    );
    assert.equal(first(quorum, '4.0.5', '3.13.7'), 'retry-dead-letters 6: 9,5');
    assert.equal(first(quorum, '3.10.8'), 'retry 5: 9');
    assert.equal(first({ ...quorum, ...five }, '3.10.8'), 'retry-dead-letters 6: 9,5');
    assert.equal(first(five, '3.10.8'), 'retry 5: 9');
  });

  it('applies to a migrated virtual host before RabbitMQ 4.0', () => {
    const vars = { ...INHERITS, ha_policy_delivery_limit: 4 };
    const [first] = outcome([{}], [], { vars, versions: ['3.10.8'], state: { migrated: ['/'] } });
    assert.equal(first, 'retry-dead-letters 6: 9,4');
  });

  it('limits the copy to quorum queues where RabbitMQ can, which the defaults of 0.4 do not', () => {
    const scope = (vars: object, version: string) =>
      resolved([{}], [], { vars: { ...CONFIRMS, ...vars }, versions: [version] }).rabbit_entities_policies[0]
        ?.apply_to;
    assert.deepEqual(
      [scope(INHERITS, '4.0.5'), scope(INHERITS, '3.10.8'), scope({}, '4.0.5')],
      ['quorum_queues', 'queues', 'queues'],
    );
  });

  it('leaves its queues to a policy with the priority of the copy, unless the run removes that policy', () => {
    const rival = { name: 'rival', priority: 6, pattern: 'x$|^rr' };
    const matches = (listed: readonly object[], existing: readonly Partial<Policy>[], state = {}) => {
      const [copy] = resolved([{}, ...listed], existing, { vars: INHERITS, state }).rabbit_entities_policies;
      return ['r1', 'rx', 'rr', 'ar'].filter((name) => new RegExp(copy?.pattern ?? '').test(name));
    };
    assert.deepEqual(matches([rival], []), ['r1']);
    assert.deepEqual(matches([], [rival]), ['r1']);
    const made = { format: 1, things: [entryOf({ what: 'policy', vhost: '/', name: 'rival' })] };
    assert.deepEqual(matches([], [rival], { made }), ['r1', 'rx', 'rr']);
    assert.deepEqual(matches([{ ...rival, vhost: 'other' }], [{ name: 'retry-dead-letters', priority: 6 }]), [
      'r1',
      'rx',
      'rr',
    ]);
  });

  it('gives the copy another name if the inventory uses the usual one', () =>
    assert.deepEqual(
      outcome([{}, { name: 'retry-dead-letters', apply_to: 'streams', pattern: '^s' }], [], {
        vars: INHERITS,
      }),
      ['retry-ts-play 6: 9,-1,5', 'retry 5: 9', 'retry-dead-letters 5: 9'],
    ));

  it('lists a copy for the cleanup and for status.ts only while a run would set it', () => {
    const copy = entryOf({ what: 'policy', vhost: '/', name: 'retry-dead-letters' });
    const isListed = (vars: object) =>
      listedBy(hostWith([{ definition: { 'max-length': 9 } }], vars), live('a', { version: '4.3.6' })).has(
        copy,
      );
    assert.deepEqual([INHERITS, CONFIRMS, {}].map(isListed), [true, false, false]);
  });

  it('warns about two policies that tie for a queue of the inventory, or have the same pattern', () => {
    const warned = (other: object, name = 'r.vip') =>
      resolved([{}, { name: 'vip', pattern: 'vip', ...other }], [], {
        vars: { ...INHERITS, rabbit_entities_queues: [{ name }] },
      }).warnings.join();
    assert.match(warned({}), /^the policies retry and vip match the queue r.vip .* only one applies$/);
    assert.match(warned({ pattern: '^r' }, 'x'), /match the same queues/);
    for (const other of [{ priority: 7 }, { vhost: 'shop' }, { apply_to: 'exchanges' }])
      assert.equal(warned(other), '');
    assert.equal(warned({}, 'x.vip'), '');
  });

  it('leaves the policies of a definitions file as they are, and warns about those that cancel a key', () => {
    const path = join(mkdtempSync(join(tmpdir(), 'ts-play-')), 'definitions.json');
    const policies = [
      { ...RETRY, name: 'length' },
      { ...RETRY, name: 'limited', definition: { 'delivery-limit': 3 } },
      { ...RETRY, name: 'classic', 'apply-to': 'classic_queues' },
      RETRY,
    ];
    writeFileSync(path, JSON.stringify({ policies }));
    const vars = { ...INHERITS, ha_policy_survive: 1, rabbit_entities_definitions: [path] };
    const { warnings } = resolved([{}], [], { vars });
    rmSync(dirname(path), { recursive: true });
    assert.match(
      warnings.join('\n'),
      /^quorum queues with the policies length on \/ lack .* to rabbit_entities_policies, or add delivery-limit: -1 .*$/,
    );
  });

  it('is named by a warning with the keys to add, if it is off and the queues differ for that reason', () => {
    const off = { ha_policy_inherit: false };
    const [policy, limit, size, ...more] = inherited(
      {},
      { ...off, ha_policy_unlimited_workaround: true },
      '4.0.5',
    );
    assert.deepEqual([policy, more], ['retry 5: 9', []]);
    assert.match(limit ?? '', /retry on \/ .* after 20 .* add delivery-limit: 1000000000 /);
    assert.match(size ?? '', /add target-group-size: 5 /);
    assert.deepEqual(inherited({}, { ...off, ha_policy_delivery_limit: 20, ha_policy_survive: 1 }), [
      'retry 5: 9',
    ]);
  });
});
