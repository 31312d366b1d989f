import assert from 'node:assert/strict';
import { formatError, PlayError, type Report, type RoleHost, type StepContext } from '../../../lib/index.ts';
import type { Live, Policy, Snapshot } from '../../../roles/domain/rabbitmq/node/snapshot.ts';
import type { Vars } from '../../../roles/domain/settings/rabbitmq/policy.ts';
import { haPolicy } from '../../../roles/ha-policy/index.ts';
import { context, defaultsOf, down, known, running } from '../domain/rabbitmq/nodes.ts';
import { packed } from '../domain/rabbitmq/packed.ts';

const { definition } = haPolicy;
const COMPANION = 'policy ha-all-dead-letters on /';
const host = (name: string, vars: Partial<Vars> = {}): RoleHost<Vars> => ({
  ...known(name, '192.0.2.11'),
  vars: {
    ...(defaultsOf(definition.vars.properties) as unknown as Vars),
    ha_policy_replication: 'mirrored',
    ...vars,
  },
});
const members = { members: ['rabbit@a', 'rabbit@b'], up: ['rabbit@a', 'rabbit@b'] };
const both = { a: running('a', members), b: running('b', members) };

async function run(
  nodes: Readonly<Record<string, Snapshot>>,
  vars: Partial<Vars> = {},
  rest: Partial<StepContext<Vars>> = {},
) {
  const hosts = [host('a', vars), host('b', vars)];
  const made = context(hosts, nodes, rest);
  const layout = await definition.steps[0]?.(made.context);
  assert.ok(layout);
  return { titles: hosts.map((each) => layout(each).map(({ title }) => title)), warnings: made.warnings };
}

describe('the role ha-policy', () => {
  it('sets the policy through one running member, after it has removed the absent ones', async () => {
    const { titles } = await run(both, { ha_policy_absent: ['old'] });
    assert.deepEqual(titles, [[COMPANION, 'policy old on / absent', 'policy ha-all on /'], []]);
    const other = await run({ ...both, a: down('a', members.members) });
    assert.deepEqual(other.titles, [[], [COMPANION, 'policy ha-all on /']]);
  });

  it('saves the definitions before it removes a policy, and only then', async () => {
    const old = { vhost: '/', name: 'old', pattern: 'x', priority: 0, applyTo: 'all', definition: {} };
    const holding = (held: Partial<Live>) => ({ ...both, a: running('a', { ...members, ...held }) });
    const first = async (nodes: typeof both, vars: Partial<Vars>) => (await run(nodes, vars)).titles[0]?.[0];
    assert.equal(
      await first(holding({ policies: [old] }), { ha_policy_absent: ['old'] }),
      'definitions saved',
    );
    const twice = await run(holding({ policies: [old] }), { ha_policy_absent: ['old'] });
    assert.equal(twice.titles[0]?.[1], 'definitions saved', 'on a second host');
    const operator = { ha_policy_operator_absent: ['old'] };
    assert.equal(await first(holding({ operatorPolicies: [old] }), operator), 'definitions saved');
    const elsewhere = holding({ policies: [{ ...old, vhost: 'v' }] });
    assert.equal(await first(elsewhere, { ha_policy_absent: ['old'] }), COMPANION);
  });

  it('changes no policy in the mode keep, on all versions', async () => {
    // The second step restores members, in every mode.
    for (const step of definition.steps.toSpliced(1, 1)) {
      const made = context([host('a', { ha_policy_mode: 'keep' })], modern);
      const layout = await step(made.context);
      assert.deepEqual(layout(host('a')), []);
      assert.deepEqual(made.warnings, []);
    }
  });

  const modern = {
    a: running('a', { ...members, version: '4.0.5' }),
    b: running('b', { ...members, version: '4.0.5' }),
  };

  it('uses quorum queues with the same variables on a broker without mirrored queues', async () => {
    const { titles, warnings } = await run(modern, { ha_policy_operator: { expires: 9 } });
    assert.deepEqual(titles, [
      [
        'parking queue on /',
        'operator policy ha-all-no-limit on /',
        'policy ha-all on /',
        'operator policy ha-all on /',
        'default queue type quorum on /',
      ],
      [],
    ]);
    assert.deepEqual(warnings, []);
  });

  it('refuses keys for mirrors on a broker without mirrored queues, with the fix', async () => {
    const raw = { ha_policy_definition: { 'ha-mode': 'all' } };
    await assert.rejects(run(modern, raw), (error) => {
      assert.ok(error instanceof PlayError);
      assert.match(formatError(error), /RabbitMQ 4\.0\.5 has no mirrored queues.*\n.*\n.*quorum queues/);
      return true;
    });
  });

  it('changes nothing while the brokers need different policies during an upgrade', async () => {
    const { titles, warnings } = await run({ ...modern, b: running('b', members) });
    assert.deepEqual(titles, [[], []]);
    assert.match(warnings[0] ?? '', /is not changed: the brokers run 4\.0\.5 and 3\.10\.8/);
    const patched = { ...both, b: running('b', { ...members, version: '3.10.9' }) };
    assert.deepEqual((await run(patched)).titles, [[COMPANION, 'policy ha-all on /'], []]);
  });

  it('warns about a count that survives more losses than quorum queues can', async () => {
    const { warnings } = await run(modern, { ha_policy_mode: 'exactly', ha_policy_count: 2 });
    assert.match(
      warnings[0] ?? '',
      /2 mirrors would survive the loss of 1 nodes, but a quorum queue on 2 nodes survives only 0/,
    );
  });

  it('reports queues that it does not replicate, from the member that sets the policy', async () => {
    const hosts = [host('a'), host('b')];
    const reports: Report[] = [];
    const { context: plain, warnings } = context(hosts, modern);
    const queried: string[] = [];
    const stray = { name: 'old', type: 'rabbit_classic_queue', durable: true, exclusive: false };
    await definition.steps[2]?.({
      ...plain,
      async query(of, fact) {
        if (!fact.name.startsWith('queues')) return plain.query(of, fact);
        queried.push(...of.map(({ name }) => name));
        return new Map([
          ['a', fact.parse(packed({ total: 1, queues: [stray], rivals: [{ name: 'other', queue: 'q' }] }))],
        ]);
      },
      report: (report) => void reports.push(report),
    });
    assert.deepEqual(queried, ['a']);
    assert.match(reports[0]?.text ?? '', /^old: a classic queue/);
    assert.deepEqual(warnings, [
      'the policies ha-all and other match the queue q and perhaps others with the same priority: only one applies',
    ]);
  });

  it('warns about queues that prevent a change of the default queue type', async () => {
    const warned = async (nodes: Readonly<Record<string, Snapshot>>, vars: Partial<Vars> = {}) => {
      const hosts = [host('a', vars), host('b', vars)];
      const { context: plain, warnings } = context(hosts, nodes);
      await definition.steps[2]?.({
        ...plain,
        async query(of, fact) {
          if (fact.name === 'state of the broker') return plain.query(of, fact);
          const held = { vhost: '/', now: 'classic', total: 1, names: ['old'] };
          const state = { running: true, exists: true, set: null, held, total: 0, queues: [], rivals: [] };
          return new Map(of.map(({ name }) => [name, fact.parse(packed(state))]));
        },
      });
      return warnings;
    };
    assert.match((await warned(modern)).join(), /^the default queue type .* stays classic.*"old"/);
    assert.deepEqual(await warned(modern, { ha_policy_default_queue_type: 'keep' }), []);
    assert.deepEqual(await warned({ ...modern, b: running('b', members) }), [], 'the previous step warns');
    assert.deepEqual(await warned(both), []);
  });

  it('warns in check mode when no member runs, and fails in a run', async () => {
    const off = { a: down('a', members.members), b: down('b', members.members) };
    const { titles, warnings } = await run(off, {}, { check: true });
    assert.deepEqual(titles, [[], []]);
    assert.match(warnings[0] ?? '', /its policies are unknown in check mode/);
    assert.deepEqual((await run(off)).titles, [['policy ha-all on /'], []]);
  });

  const policies = (changed: Partial<Policy>): Record<string, Snapshot> => {
    const other = { vhost: '/', name: 'ha-two', pattern: '^(?!amq\\.).*', priority: 0, applyTo: 'queues' };
    return { a: running('a', { policies: [{ ...other, definition: {}, ...changed }] }) };
  };

  it('warns about a policy with the same pattern and priority', async () => {
    const competing = /policies ha-all and ha-two match the same queues with the same priority/;
    assert.match((await run(policies({}))).warnings[0] ?? '', competing);
    for (const applyTo of ['all', 'classic_queues']) {
      assert.match((await run(policies({ applyTo }))).warnings[0] ?? '', competing);
    }
    for (const changed of [
      { priority: 1 },
      { pattern: '^x' },
      { vhost: 'v' },
      { name: 'ha-all' },
      { applyTo: 'exchanges' },
    ]) {
      assert.deepEqual((await run(policies(changed))).warnings, [], JSON.stringify(changed));
    }
    assert.deepEqual((await run(policies({}), { ha_policy_absent: ['ha-two'] })).warnings, []);
  });

  it('refuses variables that contradict each other', () => {
    const validate = (vars: Partial<Vars>) =>
      definition.validate?.([host('a', vars)], { playHosts: [known('a', 'a')], group: () => [] });
    validate({});
    assert.throws(
      () => validate({ ha_policy_mode: 'exactly', ha_policy_count: 2 }),
      /ha_policy_count is 2, but there are only 1 nodes/,
    );
  });
});
