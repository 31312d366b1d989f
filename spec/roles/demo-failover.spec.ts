import assert from 'node:assert/strict';
import { verdictOf } from '../../roles/program/demo-failover.ts';

describe("the verdict on the demo's failover", () => {
  const figures = { outages: [{ from: 1000, to: 2200 }], confirmed: 250 };

  it('has the pause and the counts', () => {
    assert.equal(
      verdictOf({ ...figures, lost: 0 }),
      'Longest pause: 1.2 s. Lost messages: 0 of 250 confirmed.',
    );
  });

  it('is an error if one message was lost', () => {
    assert.throws(() => verdictOf({ ...figures, lost: 1 }), { kind: 'failed', why: /1 of 250/ });
  });
});
