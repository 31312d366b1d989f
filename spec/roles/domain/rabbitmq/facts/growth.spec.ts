import assert from 'node:assert/strict';
import {
  type Growth,
  leadsTooLittle,
  listed,
  parseGrowth,
  type Share,
  synchronised,
} from '../../../../../roles/domain/rabbitmq/facts/growth.ts';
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
const newcomer = { member: false, ready: false, waits: false };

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

  it('need a rebalance when another node leads too many queues that this node could lead', () => {
    const three = ['1', '2', '3'].map((name) => share({ name }));
    assert.equal(leadsTooLittle(growth(three)), true);
    const without = growth(three.map((queue) => ({ ...queue, ...newcomer })));
    assert.equal(leadsTooLittle(without), false, 'the node has no members');
    assert.equal(leadsTooLittle(without, ['1', '2', '3']), true, 'the node will have them');
    assert.equal(leadsTooLittle(without, ['1']), false, 'a rebalance may move only others');
    const manual = three.map((queue) => ({ ...queue, ...newcomer, type: 'mirrored' as const }));
    assert.equal(leadsTooLittle(growth(manual)), false, 'the node can have none of them');
    assert.equal(leadsTooLittle(growth([...three, share({ leader: 'd' })])), false, 'the node leads one');
    assert.equal(leadsTooLittle(growth([share(), share({ leader: 'b' })])), false, 'no node leads too many');
    assert.equal(leadsTooLittle(growth([])), false);
    const streams = three.map((queue) => ({ ...queue, type: 'stream' as const }));
    assert.equal(leadsTooLittle(growth(streams)), false, 'a rebalance moves no stream');
  });

  it('are listed with the first five names', () => {
    const many = ['1', '2', '3', '4', '5', '6', '7'].map((name) => share({ name }));
    assert.equal(listed(many), '1, 2, 3, 4, 5 and 2 more');
  });
});
