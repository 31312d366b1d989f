import assert from 'node:assert/strict';
import { refusedBy } from '../../../../roles/operations/rabbit-upgrade/refused.ts';

const found = { frame_max: ['old client'], transient_nonexcl_queues: ['tmp on /'] };
const node = (version: string, ...permitted: string[]) => ({ version, permitted, found });

describe('clients and queues that the new version refuses', () => {
  it('are named by the upgrade that reaches that version', () => {
    assert.deepEqual(refusedBy('4.0.5', [node('3.13.7')]), []);
    assert.match(refusedBy('4.2.5', [node('3.13.7')]).join(), /frame_max below 8192: old client;/);
    assert.deepEqual(refusedBy('4.2.5', [node('4.1.3')]), []);
  });

  it('are accepted only if all nodes permit the deprecated feature', () => {
    const permits = node('4.2.5', 'transient_nonexcl_queues');
    assert.match(refusedBy('4.3.0', [permits, node('4.2.5')]).join(), /nor exclusive: tmp on \/;/);
    assert.deepEqual(refusedBy('4.3.0', [permits, permits]), []);
  });
});
