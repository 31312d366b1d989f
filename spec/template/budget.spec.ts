import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { Workplace } from '../cli/command.ts';
import { resultOf } from './support.ts';

const nested = (levels: number) => `${'['.repeat(levels)}1${']'.repeat(levels)}`;
const yaml = (vars: object) => JSON.stringify({ all: { hosts: { h: vars } } });
const chain = (length: number, value: (next: string) => unknown) =>
  Object.fromEntries(
    Array.from({ length }, (_, i) => [`v${i}`, i < length - 1 ? value(`{{ v${i + 1} }}`) : 'x']),
  );

/** `s` is a text of a million characters. */
const EXPRESSIONS = [
  'range(10000) | product(range(10000))',
  "'a' | center(10**9)",
  "'1'.zfill(4 * 10**8)",
  "'%400000000s' % 'a'",
  "'%.999f' % 1",
  '[1] | batch(10**9, 0)',
  'range(400) | join(s)',
  's.join(range(400))',
  "s | replace('a', 'b' * 400)",
  "s | regex_replace('a', 'b' * 400)",
  "(s ~ s ~ s ~ s) | regex_findall('(.)()')",
  "'a' | indent(4 * 10**8, true)",
  "'a' | comment(prefix_count=2 * 10**8)",
  'range(400) | to_json(indent=10**6)',
  '([s] * 400) | string',
  '([[[1] * 1000] * 1000] * 1000) | flatten',
  "range(400) | map('center', 10**6)",
  "('[' * 5000 ~ ']' * 5000) | from_json",
  nested(201),
  `1${' + 1'.repeat(20_000)}`,
  `${'not '.repeat(20_000)}1`,
];
const TEMPLATES = [
  ...EXPRESSIONS.map((each) => `{{ ${each} }}`),
  '{% set s = s ~ s %}'.repeat(40),
  '{% set s = [s] %}'.repeat(300),
  '{% for a in range(400) %}{{ s }}{% endfor %}',
  '{% set r = range(10**6) %}{% for a in r %}{% for b in r %}x{% endfor %}{% endfor %}',
  `${'{% if 1 %}'.repeat(5000)}${'{% endif %}'.repeat(5000)}`,
  '{{ 1 }}'.repeat(150_000),
];
const FILES: Readonly<Record<string, string>> = {
  ...Object.fromEntries(
    TEMPLATES.map((v0, i) => [`${i}.yml`, yaml({ v0: `{% set s = 'a' * 10**6 %}${v0}` })]),
  ),
  'chain.yml': yaml(chain(2000, (next) => next)),
  'doubled.yml': yaml(chain(60, (next) => [next, next])),
  'deep.yml': `all: { hosts: { h: { v0: ${nested(300)} } } }`,
  'deep.ini': `h v0=${nested(10_000)}`,
};

describe('the limits of templates and values @full', () => {
  it('give an error with a place, in a heap of 256 MB', function () {
    this.timeout(180_000);
    const place = new Workplace();
    const program = `import { loadInventory } from '${new URL('../../dist/lib/index.js', import.meta.url)}';
for (const file of process.argv.slice(2)) {
  const read = loadInventory(file).then(({ hosts }) => hosts.get('h').vars.v0);
  console.log(await read.then(() => file, (error) => [file, error.kind, error.where?.line, error.message].join(' ')));
}`;
    try {
      place.write({ ...FILES, 'read.mjs': program });
      const args = ['--max-old-space-size=256', 'read.mjs', ...Object.keys(FILES)];
      const lines = execFileSync(process.execPath, args, { cwd: place.folder, encoding: 'utf8' })
        .trim()
        .split('\n');
      assert.equal(lines.length, Object.keys(FILES).length);
      const refusal = /^\S+ input 1 .*(more than \d|too deeply|out of range)/;
      assert.deepEqual(
        lines.filter((line) => !refusal.test(line)),
        [],
      );
    } finally {
      place.dispose();
    }
  });

  it('accept what is within them', () => {
    assert.equal(resultOf('{{ range(10**6) | list | length }}'), 1e6);
    assert.deepEqual(resultOf(`{{ ${nested(200)} | flatten }}`), [1]);
    const hosts = '{% set all = range(10000) %}{% for h in all %}{{ all | list | length }}{% endfor %}';
    assert.equal(resultOf(hosts), '10000'.repeat(10_000));
  });
});
