import assert from 'node:assert/strict';
import { haPolicy } from '../../roles/ha-policy/index.ts';
import { rabbitConfig } from '../../roles/rabbit-config/index.ts';
import { rabbitEntities } from '../../roles/rabbit-entities/index.ts';
import { lintPlays } from '../lint/support.ts';

const SAFE = { 'dead-letter-strategy': 'at-least-once', overflow: 'reject-publish' };
const DEAD = { 'dead-letter-exchange': 'dead' };
const UNCONFIRMED = ['hint dead-letters-unconfirmed'];

async function rules(vars: object, hosts: object = { a: {}, b: {}, c: {} }) {
  const inventory = { brokers: { vars: { ha_policy_replication: 'quorum', ...vars }, hosts } };
  const plays = [{ name: 'all', hosts: 'brokers', roles: [rabbitConfig(), haPolicy(), rabbitEntities()] }];
  const findings = await lintPlays(plays, JSON.stringify(inventory), { ports: true });
  return [...new Set(findings.map(({ severity, rule }) => `${severity} ${rule}`))];
}

const policy = (definition: object, pattern = '^jobs$') => ({
  rabbit_entities_policies: [{ name: 'p', pattern, definition }],
});
const queue = (type: string, given: object = {}) => ({
  rabbit_entities_queues: [{ name: 'jobs', type, arguments: { 'x-dead-letter-exchange': 'dead', ...given } }],
});

describe('the linter’s check of what RabbitMQ cannot promise', () => {
  it('names mirrored queues, unless the version has none', async () => {
    assert.deepEqual(await rules({}), []);
    assert.deepEqual(await rules({ ha_policy_replication: 'auto' }), ['hint mirrored-queues']);
    assert.deepEqual(await rules(policy({ 'ha-mode': 'all' })), ['hint mirrored-queues']);
    assert.deepEqual(await rules({ ha_policy_replication: 'auto', rabbit_version: '4.1.2' }), []);
    assert.deepEqual(await rules({ ha_policy_replication: 'auto', ha_policy_mode: 'keep' }), []);
  });

  it('names policies and queues that dead-letter at most once', async () => {
    const safeArguments = { 'x-dead-letter-strategy': 'at-least-once', 'x-overflow': 'reject-publish' };
    for (const vars of [
      { ha_policy_definition: DEAD },
      policy({ ...DEAD, 'dead-letter-strategy': 'at-least-once' }),
      queue('quorum'),
      queue('classic', safeArguments),
      { ...queue('quorum'), ...policy(SAFE, '^mail$') },
    ])
      assert.deepEqual(
        await rules({ ...vars, ha_policy_dead_letter_strategy: 'at-most-once' }),
        UNCONFIRMED,
        JSON.stringify(vars),
      );
    assert.deepEqual(await rules(queue('classic')), UNCONFIRMED);
    for (const vars of [
      { ha_policy_definition: { ...DEAD, ...SAFE } },
      policy({ ...DEAD, ...SAFE }),
      policy(DEAD),
      queue('quorum'),
      queue('quorum', safeArguments),
      { ...queue('quorum'), ...policy(SAFE) },
    ])
      assert.deepEqual(await rules(vars), [], JSON.stringify(vars));
  });

  it('names a partition handling with which a broker that was left out goes on confirming', async () => {
    const handling = (value: string) => ({ rabbit_config_partition_handling: value });
    assert.deepEqual(await rules(handling('autoheal')), ['warning left-out-unguarded']);
    assert.deepEqual(await rules({ ...handling('keep'), rabbit_failover: 'standard' }), [
      'hint left-out-unguarded',
    ]);
    assert.deepEqual(await rules({ ...handling('keep'), rabbit_failover: 'fast' }), []);
    assert.deepEqual(await rules(handling('keep'), { a: {}, b: {} }), []);
    assert.deepEqual(await rules(handling('pause_minority')), []);
  });
});
