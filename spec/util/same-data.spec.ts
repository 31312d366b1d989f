import assert from 'node:assert/strict';
import { isSameData } from '../../lib/util/same-data.ts';
import { secret } from '../../lib/util/secrets/secret.ts';
import { sh } from '../../lib/util/sh.ts';

const samples = () => [
  ...[undefined, null, 0, '0', [], {}, new Map(), new Set(), [1], [1, 2], [2, 1], ['a', 1]],
  ...[{ a: 1 }, { b: 1 }, { a: [1] }, new Map([['a', 1]]), new Map([['a', 2]]), new Set([1])],
];

describe('isSameData', () => {
  it('finds each value equal to its copy, and to no other value', () => {
    for (const [i, one] of samples().entries())
      for (const [j, other] of samples().entries())
        assert.equal(isSameData(one, other), i === j, `${i}, ${j}`);
  });

  it('tells objects with private fields apart', () => {
    assert.deepEqual([isSameData(secret('one1'), secret('two2')), isSameData(sh`a`, sh`b`)], [false, false]);
  });

  it('ends for data that contains itself', () => {
    const cyclic = () => {
      const list: unknown[] = [];
      list.push(list);
      return list;
    };
    assert.equal(isSameData(cyclic(), cyclic()), false);
  });
});
