import assert from 'node:assert/strict';
import { isAlias, isCollection, isPair, parseDocument, stringify } from 'yaml';
import { readYaml } from '../../lib/inventory/yaml/yaml-file.ts';
import { fromYaml } from '../../lib/template/python/yaml.ts';
import { MAX_VALUES, measureYaml } from '../../lib/util/yaml-limits.ts';

/** The counts according to the parser. */
function parsedSize(text: string): { values: number; depth: number } {
  const doc = parseDocument(text);
  assert.deepEqual(doc.errors, []);
  const itemsOf = (node: unknown): readonly unknown[] =>
    isCollection(node) ? node.items.map((item) => (isPair(item) ? item.value : item)) : [];
  const values = (node: unknown): number =>
    (isAlias(node) ? [node.resolve(doc)] : itemsOf(node)).map(values).reduce((a, b) => a + b, 1);
  const depth = (node: unknown): number =>
    isCollection(node) ? 1 + Math.max(0, ...itemsOf(node).map(depth)) : 0;
  return { values: values(doc.contents), depth: depth(doc.contents) };
}

const STRINGS = [
  '[[',
  "it's [",
  '"{',
  'a: b',
  '- - x',
  'a #[',
  '*a',
  'x\n  - [\n\n"y: {\n',
  '\\',
  'a [ '.repeat(40),
];
const shared = { list: [1, [2, {}], []], strings: STRINGS };
const DATA = { shared, again: [shared, { shared }], keys: Object.fromEntries(STRINGS.map((s) => [s, s])) };
const WRITTEN = [
  '\ufeff%YAML 1.2\n---\n# [ "\na: 1 # [\nb:\n- c\n-\n  - d: |+ # [\n      [ "\n\n    e: !!str >\n     {\nf:\n',
  'a: &a\n- 1\n- &b {x: [1, 2,], "y":"]", z}\nb: *a\nc: [*b, &c 1, *c, it\n \'s, # [\n  ::1]\n',
  '- &k key: plain\n    [ continued "\n  other: http://a/#[\n- *k\n- ? x\n  : - 1\n',
];

describe('the limits of YAML', () => {
  it('count the same values and levels as the parser', () => {
    const styles = (
      ['PLAIN', 'QUOTE_SINGLE', 'QUOTE_DOUBLE', 'BLOCK_LITERAL', 'BLOCK_FOLDED'] as const
    ).flatMap((defaultStringType) => [
      { defaultStringType, indentSeq: false },
      { defaultStringType, collectionStyle: 'flow' as const },
    ]);
    const texts = [...WRITTEN, JSON.stringify(DATA), ...styles.map((style) => stringify(DATA, style))];
    for (const text of [...texts, ...texts.map((each) => each.replaceAll('\n', '\r\n'))]) {
      const { values, depth } = measureYaml(text);
      assert.deepEqual({ values, depth }, parsedSize(text), text);
    }
  });

  it('accept 200 levels', () => {
    assert.deepEqual(readYaml(`${'['.repeat(200)}${']'.repeat(200)}`, 'f').mistakes, []);
  });

  it('apply before the parser finds a syntax error, in files and in from_yaml', () => {
    const aliases = Array.from({ length: 7 }, (_, i) => `v${i + 1}: &v${i + 1}\n${`- *v${i}\n`.repeat(10)}`);
    const oversized = [
      [`x: ${'['.repeat(100_000)}`, /too deeply/],
      [`x: ${'{\n'.repeat(100_000)}`, /too deeply/],
      ['- '.repeat(100_000), /too deeply/],
      ['a: '.repeat(100_000), /too deeply/],
      [`[${'1,'.repeat(MAX_VALUES)}`, /more than 1000000 values/],
      ['-\n'.repeat(MAX_VALUES), /more than 1000000 values/],
      [`v0: &v0 x\n${aliases.join('')}`, /more than 1000000 values/],
    ] as const;
    for (const [text, error] of oversized) {
      assert.throws(() => readYaml(`${text}\n"`, 'f'), error);
      assert.throws(() => fromYaml(`${text}\n"`), error);
    }
  });
});
