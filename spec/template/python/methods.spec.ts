import { evaluates, refuses } from '../support.ts';

describe('methods in templates', () => {
  evaluates([
    ['name.startswith(["x", "web"])', true],
    ['name.endswith(["x", "y"])', false],
    ['"xxabxx".strip("x")', 'ab'],
    ['"xxabxx".lstrip("x")', 'abxx'],
    ['"xxabxx".rstrip("x")', 'xxab'],
    ['"   ".strip()', ''],
    ['"aaa".replace("a", "b", 2)', 'bba'],
    ['"abc".replace("", "-", 2)', '-a-bc'],
    ['"abc".replace("", "-", 9)', '-a-b-c-'],
    ['"a b c d".split(none, 2)', ['a', 'b', 'c d']],
    ['"a b".split(none, 5)', ['a', 'b']],
    ['"-5".zfill(4)', '-005'],
    ['"a".isdigit()', false],
    ['words.index("a")', 1],
    ['words.count("a")', 2],
    ['name.find("z")', -1],
    ['name.count("0")', 1],
    ['"{!s:3}|{:4}|".format(1, "ab")', '1  |ab  |'],
    ['"{:f} {:%}".format(1, 0.5)', '1.000000 50.000000%'],
  ]);

  refuses([
    ['words.index("z")', /the item is not in the list/],
    ['words.push("z")', /the method "push" of a list is not supported\n.*\n.*index, count/],
    ['db.take("host")', /the method "take" of a map is not supported\n.*\n.*: items, keys/],
    [
      'port.bit_length()',
      /the method "bit_length" of a number is not supported\nin \{\{ port\.bit_length\(\) \}\}$/,
    ],
    ['"{:.2d}".format(1)', /the format ".2d" is not supported/],
    ['"{:x}".format(1.5)', /the format "x" is not supported/],
    ['"a b".split("")', /the separator of "split" is empty/],
  ]);
});
