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
  ]);

  refuses([
    ['[] | max', /the max item of an empty list is not defined/],
    ['users | selectattr() | list', /selectattr and rejectattr need the name of an attribute/],
    ['words | map() | list', /"map" needs the name of a filter or test/],
    ['users | sort(attribute="nope")', /the attribute "nope" is not defined/],
  ]);
});
