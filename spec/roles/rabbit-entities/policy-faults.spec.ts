import assert from 'node:assert/strict';
import { entitiesSettings, type Vars } from '../../../roles/domain/settings/rabbitmq/entities.ts';
import { refuse, refuseIgnoredPolicies } from '../../../roles/ha-policy/refuse.ts';
import { validate as validatePolicy } from '../../../roles/ha-policy/validate.ts';
import { validate } from '../../../roles/rabbit-entities/validate.ts';
import { given } from '../ha-policy/given.ts';
import { hostsWith } from '../scene.ts';

const TTL = { name: 'p', pattern: '^jobs', definition: { 'message-ttl': 9 } };

function refusal(policies: readonly object[], vars: object = {}): string {
  const rabbit_entities_policies = policies.map((each) => ({ ...TTL, ...each }));
  try {
    validate(hostsWith<Vars>(entitiesSettings, [{ rabbit_entities_policies, ...vars }]));
    return '';
  } catch (error) {
    return String(error);
  }
}

describe('a policy with keys that its targets do not have', () => {
  it('is refused', () => {
    assert.match(refusal([{ apply_to: 'exchanges' }]), /no effect, because an exchange has no message-ttl/);
    for (const apply_to of ['quorum_queues', 'classic_queues'])
      assert.match(refusal([{ apply_to, definition: { 'max-age': '1D' } }]), /only a stream has max-age/);
  });

  it('is accepted if it may reach a target that has them', () => {
    assert.equal(refusal([{ apply_to: 'exchanges', definition: { 'alternate-exchange': 'x' } }]), '');
    assert.equal(refusal([{ apply_to: 'queues', definition: { 'max-age': '1D' } }]), '');
  });
});

describe('a policy with a length limit', () => {
  it('is refused unless it says what a full queue does', () => {
    for (const definition of [{ 'max-length': 3 }, { 'max-length-bytes': 3, 'dead-letter-exchange': 'x' }]) {
      assert.match(refusal([{ definition }]), /policy p on \/ .* no overflow: add overflow: reject-publish/);
      for (const name of ['ha_policy_definition', 'ha_policy_operator'])
        assert.throws(
          () => validatePolicy(given({ [name]: definition }), 3),
          new RegExp(`${name} has a length limit`),
        );
    }
  });

  it('is refused with an overflow mode that quorum queues lack', () => {
    const definition = { 'max-length': 3, overflow: 'reject-publish-dlx' };
    assert.match(refusal([{ definition }]), /a quorum queue drops its oldest messages: write reject-publish/);
    for (const classic of [{ apply_to: 'classic_queues' }, { mirror: true }])
      assert.equal(refusal([{ definition, ...classic }]), '');
    const main = given({ ha_policy_definition: definition });
    assert.throws(() => refuse(main, 3, '4.0.5'), /ha_policy_definition has overflow: reject-publish-dlx/);
    refuse(main, 3, '3.10.8');
  });

  it('is refused on RabbitMQ 4 beside a key for classic queues', () => {
    const check =
      (version: string, more = {}) =>
      () => {
        const definition = { 'max-length': 3, overflow: 'drop-head', 'queue-mode': 'lazy' };
        const rabbit_entities_policies = [{ ...TTL, definition, ...more }];
        for (const host of hostsWith<Vars>(entitiesSettings, [{ rabbit_entities_policies }]))
          refuseIgnoredPolicies(host, Object({ version }));
      };
    assert.throws(check('4.0.5'), /the policy p on \/ would have no effect on quorum queues/);
    assert.doesNotThrow(check('3.10.8'));
    assert.doesNotThrow(check('4.0.5', { apply_to: 'classic_queues' }));
  });

  it('is accepted with an overflow mode, and for streams', () => {
    for (const more of [{ overflow: 'drop-head' }, { 'max-age': '1D' }])
      assert.equal(refusal([{ definition: { 'max-length-bytes': 3, ...more } }]), '');
    assert.equal(refusal([{ apply_to: 'streams', definition: { 'max-length-bytes': 3 } }]), '');
    validatePolicy(
      given({ ha_policy_operator: { 'max-length': 3 }, ha_policy_definition: { overflow: 'drop-head' } }),
      3,
    );
  });
});

describe('a policy that another one replaces for all its queues', () => {
  it('is refused below the replication policy or its copy', () => {
    for (const pattern of ['^jobs', 'jobs$', '.*', '^(a|b)'])
      assert.match(refusal([{ priority: -5, pattern }]), /no effect, because ha-all .* from -5 to 1/);
    assert.match(refusal([{}], { ha_policy_priority: 3 }), /from 0 to 4/);
    assert.match(refusal([{ vhost: 'v', priority: -101 }]), /because ha-all-fallback/);
  });

  it('is refused below a wider policy of the inventory', () =>
    assert.match(refusal([{}, { name: 'wide', pattern: '.*', priority: 2 }]), /policy p .* because wide/));

  it('is refused below a wider policy with other keys, unless streams are left to it', () => {
    const wide = {
      name: 'wide',
      pattern: '.*',
      priority: 2,
      definition: { 'max-length': 9, overflow: 'drop-head' },
    };
    assert.match(refusal([{}, wide]), /policy p .* because wide/);
    assert.equal(refusal([{ definition: { 'max-age': '1D' } }, wide]), '');
  });

  it('is accepted where the other one leaves it something', () => {
    for (const change of [
      { vhost: 'v' },
      { apply_to: 'streams' },
      { apply_to: 'classic_queues' },
      { pattern: '^amq\\.gen' },
      { definition: { 'max-age': '1D' } },
      { definition: { 'alternate-exchange': 'x' } },
    ])
      assert.equal(refusal([{ priority: -5, ...change }]), '', JSON.stringify(change));
    assert.equal(refusal([{ priority: -5 }], { ha_policy_mode: 'keep' }), '');
    assert.equal(refusal([{ priority: -5 }], { ha_policy_pattern: '^ha\\.' }), '');
    const wide = { name: 'wide', pattern: '.*', priority: 2 };
    for (const change of [{ apply_to: 'quorum_queues' }, { definition: { 'delivery-limit': 3 } }])
      assert.equal(refusal([{}, { ...wide, ...change }]), '');
  });
});
