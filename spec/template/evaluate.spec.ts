import { evaluates, refuses } from './support.ts';

describe('expressions of templates', () => {
  evaluates([
    ['0 and name', 0],
    ['0 or 1', 1],
    ['name or port', 'web01'],
    ['name[-3:]', 'b01'],
    ['name[10:]', ''],
    ['name[3:0:-1]', '0be'],
    ['numbers[5::-1]', [2, 1, 3]],
    ['numbers[none:1]', [3]],
    ['1 < 2 == true', false],
    ['"a" in db.tags', false],
    ['1 not in [2]', true],
    ['true in [1]', true],
    ['{"a": 1} == {"a": 1.0}', true],
    ['{"a": 1} == {"b": 1}', false],
    ['{"a": 1} == {"a": 1, "b": 1}', false],
    ['[1] < [1, 3]', true],
    ['[1, 3] > [1]', true],
    ['[1, 2] < [1, 3]', true],
    ['[1, 2] <= [1, 2]', true],
    ['()', []],
    // In Python it would be -4.
    ['-2 ** 2', 4],
    ['not not on', true],
    // Python's bool().
    ['[{}, 0, 0.0, none, "", []] | select | list', []],
    ['[{"a": 1}, 1, 0.5, "x", [0]] | select | list | length', 5],
  ]);

  refuses([
    ['port[0:1]', /only a list or a string can be sliced/],
    ['name[::0]', /the step of a slice is 0/],
    ['db[name].x', /"db\[name\]" is not defined/],
    ['db["no-pe"]', /"db\["no-pe"\]" is not defined/],
    ['1 in "abc"', /can't look for a number in a string/],
    ['1 in port', /expected a list, not a number/],
    ['none < 1', /can't compare none with a number/],
    ['name[]', /expected an index, found "\]"/],
    ['name.', /expected a name or a number, found the end/],
    ['name is', /expected a name, found the end/],
    ['name "x"', /expected the end, found a string/],
  ]);
});

describe('values as text in templates', () => {
  evaluates([
    ['[none, true, false, 1.0, 1.5] ~ ""', '[None, True, False, 1.0, 1.5]'],
    [`["it's"] ~ ""`, `["it's"]`],
    [`['say "x"'] ~ ""`, `['say "x"']`],
    ['{"a": [1.0]} | string', "{'a': [1.0]}"],
    ['1e20 | string', '1e+20'],
    ['[1, none, true, 1.5, 1.0] | to_json', '[1, null, true, 1.5, 1.0]'],
    ['{"b": 1, "a": 2} | to_json(sort_keys=true)', '{"a": 2, "b": 1}'],
    ['{"b": 1, "a": 2} | to_json(indent=2)', '{\n  "b": 1,\n  "a": 2\n}'],
    ['"é" | to_json(ensure_ascii=false)', '"é"'],
    ['"é😀\x7f" | to_json', '"\\u00e9\\ud83d\\ude00\x7f"'],
    ['{"é": 1} | to_json', '{"\\u00e9": 1}'],
  ]);
});
