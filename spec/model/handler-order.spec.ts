import assert from 'node:assert/strict';
import { mergeOrders } from '../../lib/model/handler-order.ts';

type Names = readonly string[];
const NAMES = ['a', 'b', 'c', 'd'];
const arrangements = (length: number, names: Names = NAMES): Names[] =>
  length === 0
    ? [[]]
    : names.flatMap((name, at) =>
        arrangements(length - 1, names.toSpliced(at, 1)).map((rest) => [name, ...rest]),
      );
const satisfies = (order: Names, lists: readonly Names[]) =>
  lists.every((list) => order.filter((name) => list.includes(name)).join() === list.join());

describe('merging three notify lists, compared with a search of all orders', () => {
  const lists = [1, 2, 3].flatMap((length) => arrangements(length));
  const cases = [1, 2, 3].flatMap((length) =>
    lists.flatMap((second) => lists.map((third) => [NAMES.slice(0, length), second, third])),
  );
  const orders = arrangements(4);
  const isSolvable = (each: readonly Names[]) => orders.some((order) => satisfies(order, each));

  it('keeps every list whenever that is possible', () => {
    for (const each of cases.filter(isSolvable))
      assert.ok(satisfies(mergeOrders(each).names, each), each.join(' '));
  });

  it('reports a contradiction exactly if that is impossible', () => {
    for (const each of cases)
      assert.equal(mergeOrders(each).contradictions.length === 0, isSolvable(each), each.join(' '));
  });

  it('keeps the order of first mention if it satisfies every list', () => {
    for (const each of cases) {
      const mentioned = [...new Set(each.flat())];
      if (satisfies(mentioned, each)) assert.deepEqual(mergeOrders(each).names, mentioned);
    }
  });
});
