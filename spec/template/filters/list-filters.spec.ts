import assert from 'node:assert/strict';
import { listFilters } from '../../../lib/template/filters/list-filters.ts';
import { evaluates, refuses } from '../support.ts';

describe('filters for lists', () => {
  evaluates([
    ['["a"] | map("extract", {"a": {"x": 1}}, "x") | list', [1]],
    ['["a"] | map("extract", {"a": {"x": {"y": 1}}}, ["x", "y"]) | list', [1]],
    ['none_value | map("upper") | list', []],
    ['users | groupby("nope", default="x") | map("first") | list', ['x']],
    ['["B", "a", "b"] | groupby(0) | map("last") | map("length") | list', [1, 2]],
    ['[{"a": 1}, {"a": 1}, {"a": 2}] | unique', [{ a: 1 }, { a: 2 }]],
    ['["a", "A"] | unique(case_sensitive=true)', ['a', 'A']],
    ['[[1], [2]] | sum(start=[])', [1, 2]],
    ['users | max(attribute="uid")', { name: 'bob', uid: 1002, admin: false }],
    ['[["a", 1], ["b", 2]] | map(attribute=1) | list', [1, 2]],
    ['[["a", 1], ["b", 2]] | map(attribute="1") | list', [1, 2]],
    ['[1, none] | flatten(skip_nulls=false)', [1, null]],
    ['[1, true, 1.0, "1", none, "null", [1], [true], ["1"]] | unique', [1, '1', null, 'null', [1], ['1']]],
    [
      '[{"a": 1, "b": [2]}, {"a": 2}, ["a", 2]] | difference([{"b": [2.0], "a": true}])',
      [{ a: 2 }, ['a', 2]],
    ],
    ['[["a,b"], ["a", "b"], [], {}] | intersect([["a", "b"], {}])', [['a', 'b'], {}]],
    ['[[1], 2] is subset([2.0, [true], 3])', true],
    ['[[1], 2] is superset([[2]])', false],
  ]);

  for (const name of ['unique', 'union', 'intersect', 'difference', 'symmetric_difference'])
    it(`${name} reads each item a fixed number of times`, () => {
      const readsFor = (length: number) => {
        let reads = 0;
        const list = (from: number) =>
          Array.from({ length }, (_, n) => ({
            get id() {
              reads += 1;
              return from + n;
            },
          }));
        listFilters[name]?.[1](list(0), name === 'unique' ? false : list(length / 2));
        return reads;
      };
      assert.equal(readsFor(200) / readsFor(20), 10);
    });

  refuses([
    ['[] | max', /the max item of an empty list is not defined/],
    ['users | selectattr() | list', /selectattr and rejectattr need the name of an attribute/],
    ['words | map() | list', /"map" needs the name of a filter or test/],
    ['users | sort(attribute="nope")', /the attribute "nope" is not defined/],
  ]);
});
