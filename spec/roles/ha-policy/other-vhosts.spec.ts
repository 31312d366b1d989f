import assert from 'node:assert/strict';
import type { Live } from '../../../roles/domain/rabbitmq/facts/snapshot.ts';
import type { Vars } from '../../../roles/domain/settings/rabbitmq/policy.ts';
import { compile } from '../../../roles/ha-policy/definition.ts';
import { withOtherVhosts } from '../../../roles/ha-policy/other-vhosts.ts';
import { withExistingLimit } from '../../../roles/ha-policy/steps.ts';
import { context, known, live } from '../domain/rabbitmq/nodes.ts';
import { packed } from '../domain/rabbitmq/packed.ts';
import { given } from './given.ts';

async function run(vars: Partial<Vars>, state: Partial<Live> = {}, inventory = {}) {
  const vhosts = ['/', 'new', 'old'];
  const listed = { rabbit_entities_vhosts: vhosts.map((name) => ({ name })), ...inventory };
  const host = { ...known('a', 'a', listed), vars: given(vars) };
  const made = context(
    [host, host, host],
    {},
    {
      query: async (_, { parse }) =>
        new Map([['a', parse(packed({ used: ['old'], unreplicated: ['old'] }))]]),
    },
  );
  const tasks = await withOtherVhosts(
    made.context,
    host,
    live('a', { vhosts: [...vhosts, 'foreign'], ...state }),
    [],
  );
  return { titles: tasks.map(({ title }) => title), warnings: made.warnings };
}

describe('the other virtual hosts of the inventory', () => {
  const NEW = 'policy ha-all-fallback on new';

  it('get the policy while they have no queues, and otherwise a warning with the setting', async () => {
    const { titles, warnings } = await run({});
    assert.deepEqual(titles, [NEW]);
    assert.match(warnings.join(), /virtual hosts old\. Set ha_policy_other_vhosts: all/);
    assert.deepEqual(await run({ ha_policy_other_vhosts: 'all' }), {
      titles: [NEW, 'policy ha-all-fallback on old'],
      warnings: [],
    });
    assert.deepEqual(await run({ ha_policy_other_vhosts: 'none' }), { titles: [], warnings: [] });
  });

  it('get a deleted policy back despite their queues, if this inventory has created it', async () => {
    const entries = ['{"name":"ha-all-fallback","vhost":"old","what":"policy"}'];
    const titles = async (key: string) => (await run({}, { made: { format: 1, [key]: entries } })).titles;
    assert.deepEqual(await titles('things'), [NEW, 'policy ha-all-fallback on old']);
    assert.deepEqual(await titles('things of another'), [NEW]);
  });

  it('get a policy for dead letters where the replication policy does not reach quorum queues', async () => {
    const vhosts = async (version: string) =>
      (await run({ ha_policy_dead_letter_strategy: 'at-least-once' }, { version })).titles.flatMap(
        (title) => /^policy ha-all-dead-letters on (.*)/.exec(title)?.[1] ?? [],
      );
    assert.deepEqual(await vhosts('3.9.13'), []);
    assert.deepEqual(await vhosts('3.10.8'), ['/', 'new', 'old']);
    assert.deepEqual(await vhosts('4.3.6'), ['old']);
  });

  it('get quorum queues by default on 4.0, unless the inventory needs classic ones', async () => {
    const modern = { version: '4.0.5' };
    assert.deepEqual((await run({}, modern)).titles, [NEW, 'default queue type quorum on new']);
    const queues = [{ name: 'q', vhost: 'new', arguments: { 'x-max-priority': 5 } }];
    assert.deepEqual((await run({}, modern, { rabbit_entities_queues: queues })).titles, [NEW]);
  });
});

describe('a length limit in ha_policy_definition', () => {
  const limit = { ha_policy_definition: { 'max-length': 20 } };
  const modern = { version: '4.3.6' };
  const typed = (type: string) => ({ rabbit_entities_vhosts: [{ name: 'new', default_queue_type: type }] });

  it('warns about a classic virtual host until the advised policy is added', async () => {
    const [warning = ''] = (await run(limit, modern, typed('classic'))).warnings;
    assert.match(warning, /virtual hosts new use classic queues/);
    const advised = JSON.parse(warning.slice(warning.indexOf('{')));
    assert.deepEqual(advised.definition, { 'max-length': 20, overflow: 'reject-publish' });
    assert.equal(advised.priority, -101, 'one below the fallback policy');
    const inventory = { ...typed('classic'), rabbit_entities_policies: [advised] };
    assert.deepEqual((await run(limit, modern, inventory)).warnings, []);
  });

  it('needs no warning with quorum queues, with mirrored queues or without a limit', async () => {
    assert.deepEqual((await run(limit, modern, typed('quorum'))).warnings, []);
    assert.deepEqual((await run(limit, {}, typed('classic'))).warnings, []);
    assert.deepEqual((await run({}, modern, typed('classic'))).warnings, []);
  });
});

describe('the delivery limit of an earlier release on 3.x', () => {
  it('stays with a warning until the inventory decides', () => {
    const quorum = (limit: Partial<Vars>) => given({ ha_policy_replication: 'quorum', ...limit });
    const state = live('a', {
      policies: [compile(quorum({ ha_policy_delivery_limit: 20 }), 3, '3.10.8').policy],
    });
    const { context: step, warnings } = context<Vars>([], {});
    const limit = (vars: Vars, now: Live) =>
      compile(withExistingLimit(vars, now, step), 3, '3.10.8').policy.definition['delivery-limit'];
    assert.equal(limit(quorum({}), live('a')), undefined);
    assert.equal(limit(quorum({ ha_policy_delivery_limit: -1 }), state), undefined);
    assert.equal(warnings.length, 0);
    assert.equal(limit(quorum({}), state), 20);
    assert.match(warnings.join(), /set ha_policy_delivery_limit to -1/);
  });
});
