import assert from 'node:assert/strict';
import { parseInventory } from '../../../lib/inventory/load.ts';
import { yamlMistakes } from '../../../lib/inventory/yaml/yaml-mistakes.ts';
import { formatError, PlayError } from '../../../lib/util/errors.ts';
import { makeInventory, seeded } from '../generator.ts';
import { makeMistake, mistakes } from '../mistakes.ts';

const SEEDS = 20;
const base = `all:
  vars:
    a: 1
    b: two
  hosts:
    web1:
      port: 22
    web2:
`;

describe('mistakes in YAML', () => {
  const cases: [from: string, to: string, place: string, what: RegExp, next: RegExp][] = [
    ['web1:', 'web1', '6:9', /a colon is missing at the end of the line/, /"name:"/],
    ['a: 1', 'a 1', '3:6', /a colon is missing after the name/, /name: value/],
    ['a: 1', 'a:1', '3:7', /a space is missing after the colon/, /name: value/],
    ['b: two', 'b=two', '4:6', /found = instead of a colon/, /name: value/],
    ['b: two', 'b: "two', '4:8', /the " is never closed/, /write " where/],
    ['b: two', 'b: "two \\" three', '4:8', /the " is never closed/, /write " where/],
    ['a: 1', 'a: [1 # one', '3:8', /the \[ is never closed/, /write \]/],
    ['b: two', 'b: "two" three', '4:13', /text follows the closing quote/, /whole value in quotes/],
    ['b: two', 'b: "two"#x', '4:13', /a space is missing before the #/, /a space before #/],
    ['b: two', 'b: "\\d"', '4:9', /unknown escape sequence/, /single quotes/],
    ['b: two', 'b: two: three', '4:11', /a second colon/, /in quotes/],
    ['a: 1', 'a: {{ x }}/bin', '3:8', /begins with \{\{ is not in quotes/, /"\{\{ … \}\}"/],
    ['a: 1', 'a: @home', '3:8', /begins with @ is not in quotes/, /"@…"/],
    ['a: 1', 'a: %x', '3:8', /begins with % is not in quotes/, /"%…"/],
    ['a: 1', 'a: [1, 2', '3:8', /the \[ is never closed/, /write \]/],
    ['a: 1', 'a: {x: 1 y: 2}', '3:8', /in brackets is malformed/, /with commas/],
    ['a: 1', 'a: [x] y', '3:11', /text follows the closing bracket/, /in quotes/],
    ['a: 1', 'a: - 1', '3:8', /a list begins on the line of its key/, /on its own line/],
    ['    b: two', '    - b: two', '4:5', /a list item appears among the keys of a map/, /remove the "- "/],
    ['    b: two', '     b: two', '4:6', /indented below line 3, which has a value/, /with 4 spaces/],
    ['  hosts:', '   hosts:', '5:4', /matches no line above/, /with 2 spaces, like line 2/],
    ['  vars:', '\tvars:', '2:1', /found a tab/, /two spaces/],
    ['web1:', ': web1', '6:5', /begins with a colon/, /a name before the colon/],
  ];
  for (const [from, to, place, what, next] of cases) {
    it(`explain ${JSON.stringify(to)}`, () => {
      const [mistake, ...others] = yamlMistakes(base.replace(from, to), 'f');
      assert.ok(mistake);
      assert.deepEqual(others, []);
      assert.match(mistake.what, what);
      assert.match(mistake.next ?? '', next);
      assert.equal(`${mistake.where.line}:${mistake.where.column}`, place);
    });
  }

  it('count the lines that begin with tabs', () => {
    const [mistake, ...others] = yamlMistakes(base.replaceAll(/^ {4}/gm, '\t'), 'f');
    assert.match(mistake?.why ?? '', /^5 lines of the file begin with tabs$/);
    assert.deepEqual(others, []);
  });

  it('are reported once each', () => {
    const text = base.replace('a: 1', 'a:1').replace('port: 22', 'port: "22').replace('web2:', 'web2');
    assert.deepEqual(
      yamlMistakes(text, 'f').map(({ where }) => where.line),
      [3, 7, 8],
    );
  });

  for (const mistake of Object.keys(mistakes)) {
    it(`give one message with advice for ${mistake} anywhere`, () => {
      let refused = 0;
      for (let seed = 0; seed < SEEDS; seed += 1) {
        const random = seeded(seed);
        const made = makeMistake(mistake, makeInventory(random).text, random);
        if (made === undefined) continue;
        const error = errorOf(made.text);
        // Some mistakes give another correct text, such as an only child with less indentation.
        if (error === undefined) continue;
        refused += 1;
        const shown = `${formatError(error)}\nline ${made.line} of\n${made.text}`;
        assert.ok(error.next, shown);
        assert.equal(error.others, undefined, shown);
        assert.ok(Math.abs((error.where.line ?? 0) - made.line) <= 1, shown);
      }
      assert.ok(refused > SEEDS / 2);
    });
  }
});

function errorOf(text: string): PlayError | undefined {
  try {
    parseInventory(text, 'f');
    return undefined;
  } catch (error) {
    assert.ok(error instanceof PlayError);
    return error;
  }
}
