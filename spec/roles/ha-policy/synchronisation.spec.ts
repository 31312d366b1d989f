import assert from 'node:assert/strict';
import { compile } from '../../../roles/ha-policy/definition.ts';
import {
  startsToSynchronise,
  synchronisation,
  synchronisationWarning,
} from '../../../roles/ha-policy/steps.ts';
import { packed } from '../domain/rabbitmq/packed.ts';
import { given } from './given.ts';

describe('a policy for mirrored queues', () => {
  const mirrors = compile(given(), 3, '3.10.8').policy;

  it('copies messages if it is new or changed, with automatic synchronisation only', () => {
    assert.equal(startsToSynchronise(mirrors, []), true);
    assert.equal(startsToSynchronise(mirrors, [{ ...mirrors, pattern: '^x' }]), true);
    assert.equal(startsToSynchronise(mirrors, [mirrors]), false);
    assert.equal(
      startsToSynchronise(compile(given({ ha_policy_sync_mode: 'manual' }), 3, '3.10.8').policy, []),
      false,
    );
    assert.equal(startsToSynchronise(compile(given(), 3, '4.0.5').policy, []), false);
  });

  it('warns how much is copied, and about nothing if there is nothing to copy', () => {
    const found = synchronisation(mirrors).parse(packed({ queues: 2, messages: 30_000, bytes: 61_440_000 }));
    assert.match(
      synchronisationWarning(mirrors, found) ?? '',
      /ha-all on \/ makes the brokers copy 2 queues with 30000 messages \(61\.4 MB\).*ha_policy_sync_mode: manual/,
    );
    assert.equal(synchronisationWarning(mirrors, { queues: 0, messages: 0, bytes: 0 }), undefined);
    assert.equal(synchronisationWarning(mirrors, undefined), undefined);
  });
});
