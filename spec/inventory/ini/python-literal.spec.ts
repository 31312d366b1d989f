import assert from 'node:assert/strict';
import { pythonLiteral } from '../../../lib/inventory/ini/python-literal.ts';

describe('pythonLiteral', () => {
  // The values that ast.literal_eval of Python 3.11 returns.
  const literals: readonly (readonly [string, unknown])[] = [
    ['5', 5],
    ['-5', -5],
    ['+ 5', 5],
    ['1_000', 1000],
    ['0x1f', 31],
    ['0o17', 15],
    ['0b101', 5],
    ['00', 0],
    ['3.10', 3.1],
    ['.5', 0.5],
    ['1.', 1],
    ['1e3', 1000],
    ['08.5', 8.5],
    ['True', true],
    ['False', false],
    ['None', null],
    ['5 # a comment', 5],
    [' 5 ', 5],
    [`'a b'`, 'a b'],
    [`"it's"`, "it's"],
    [`'a' "b"`, 'ab'],
    [`'''a'b'''`, "a'b"],
    [`r'a\\n'`, 'a\\n'],
    [`'a\\tb\\x41\\101\\u00e9\\q\\\\'`, 'a\tbAA\u00e9\\q\\'],
    [`''`, ''],
    ['[]', []],
    [`[1, 'a', [None],]`, [1, 'a', [null]]],
    ['(1, 2)', [1, 2]],
    ['(1)', 1],
    ['()', []],
    ['1, 2', [1, 2]],
    ['1,', [1]],
    [`{'a': 1, 2: {'b': []}, }`, { 2: { b: [] }, a: 1 }],
    ['{}', {}],
  ];
  for (const [text, value] of literals) {
    it(`reads ${text}`, () => assert.deepEqual(pythonLiteral(text), value));
  }

  const others = [
    ...['', 'yes', 'true', 'none', 'web1', '/usr/bin/sh', '10.0.0.1', '2024-01-01', '0777', '5abc', '1__0'],
    ...['--5', '-True', '1 2', '1 + 1', '[1', '[1,,2]', '(,)', '{1, 2}', `{'a'}`, `{'a': }`, '1e999', '3j'],
    ...[`'a`, `'a' b`, `'\\xg1'`, `'\\N{DASH}'`, '{{ port }}', 'a=b', 'foo # a comment', '[port]', '*'],
  ];
  for (const text of others) {
    it(`leaves ${JSON.stringify(text)} as text`, () => assert.equal(pythonLiteral(text), undefined));
  }

  it('refuses a whole number that JavaScript would round', () => {
    assert.equal(pythonLiteral('9007199254740991'), 9007199254740991);
    assert.throws(() => pythonLiteral('9007199254740993'), /too large to be represented exactly/);
  });
});
