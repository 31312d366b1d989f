import { evaluates, refuses } from '../support.ts';

describe('arithmetic in templates', () => {
  evaluates([
    // Large numbers are no repeated text.
    ['2 * 1024 * 1024 * 1024', 2147483648],
    ['[1, 2] * 2', [1, 2, 1, 2]],
    ['2 * "ab"', 'abab'],
    ['"=" * (8 / 2)', '===='],
    ['"a" * -1', ''],
    ['7 % -4', -1],
    ['7 % 2.5', 2],
    ['2 ** -1', 0.5],
    ['true + 1', 2],
    ['+port', 80],
    // The result of a float is a float, also as text.
    ['1.5 * 2 ~ ""', '3.0'],
    ['7 // 2 ~ ""', '3'],
    ['1e16 * 10 ~ ""', '1e+17'],
  ]);

  refuses([
    ['"a" * 2000000', /the result of a template is too large/],
    ['none + 1', /^"\+" does not work with none and a number\nin \{\{ none \+ 1 \}\}$/],
    ['db + db', /"\+" does not work with a map and a map/],
    ['on - words', /"-" does not work with a boolean and a list/],
    ['5 // 0', /division by zero/],
    [
      '-"a"',
      /"-" does not work with a number and a string\n.*\n.*convert a string to a number with the filter int/,
    ],
    ['-db', /"-" does not work with a number and a map/],
  ]);
});

describe('formats in templates', () => {
  evaluates([
    ['"%5d|%-5d|%05d" % (1, 2, -3)', '    1|2    |-0003'],
    ['"<%+d>" % 3', '<+3>'],
    ['"<%+d>" % -3', '<-3>'],
    ['"<%i>" % 3.9', '<3>'],
    ['"<%f %.2f>" % (1.5, 3.14159)', '<1.500000 3.14>'],
    ['"%x %X %o" % (255, 255, 8)', 'ff FF 10'],
    ['"%.3s" % "abcdef"', 'abc'],
    ['"%(host)s:%(port)d" % db', 'db1:5432'],
    ['"100%% %s" % "sure"', '100% sure'],
  ]);

  refuses([
    ['"%s %s" % "a"', /no value for "%s" in the format/],
    ['"%s" % ("a", "b")', /the format has fewer placeholders than values/],
    ['"%(nope)s" % db', /no value for "%\(nope\)s" in the format/],
    ['"%(name)s" % "a"', /no value for "%\(name\)s" in the format/],
    ['"%q" % 1', /the format "%q" is not supported/],
  ]);
});
