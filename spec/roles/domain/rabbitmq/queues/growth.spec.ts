import assert from 'node:assert/strict';
import {
  type Growth,
  listed,
  parseGrowth,
  type Share,
  synchronised,
} from '../../../../../roles/domain/rabbitmq/queues/growth.ts';
import { packed } from '../packed.ts';

const share = (over: Partial<Share> = {}): Share => ({
  vhost: '/',
  name: 'q',
  type: 'quorum',
  leader: 'a',
  member: true,
  ready: true,
  waits: true,
  ...over,
});
const growth = (queues: readonly Share[]): Growth => ({ node: 'd', up: ['a', 'b', 'd'], queues });

describe('the replicas of a new node', () => {
  it('are parsed from the answer of a broker, which is required', () => {
    const reply = packed(growth([share()]));
    assert.deepEqual(parseGrowth(reply), growth([share()]));
    assert.throws(() => parseGrowth({ ...reply, stdout: '' }), /did not report its queues/);
  });

  it('are in sync when every replica that synchronises by itself is', () => {
    assert.equal(synchronised(growth([share(), share({ ready: false, waits: false })])), true);
    assert.equal(
      synchronised(growth([share(), share({ name: 'late', ready: false })])),
      'd is not in sync yet for late',
    );
  });

  it('are listed with the first five names', () => {
    const many = ['1', '2', '3', '4', '5', '6', '7'].map((name) => share({ name }));
    assert.equal(listed(many), '1, 2, 3, 4, 5 and 2 more');
  });
});
