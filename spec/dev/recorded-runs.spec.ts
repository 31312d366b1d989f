import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { packageRoot } from '../../lib/util/package.ts';

const { withRecordedFigures, withRecordedRuns } = await import(
  join(packageRoot, 'lib/dev/recorded-runs.mjs')
);
const { checksOf } = await import(join(packageRoot, 'spec/runner/checks.mjs'));
const { chosenHostSpecs, partsOf } = await import(join(packageRoot, 'spec/runner/parts.mjs'));

describe('the support matrix @ci', () => {
  const row = (status: string) => `| 4.3 | <!-- runs: one, two -->${status}<!-- /runs --> |`;

  for (const [status, runs] of [
    ['tested outside CI with ts-play 0.2.9', { one: {}, two: {} }],
    ['no recorded run', { one: {} }],
  ] as const)
    it(`says "${status}" for such runs`, () =>
      assert.equal(withRecordedRuns(row('tested'), { release: '0.2.9', runs }), row(status)));

  const page = readFileSync(join(packageRoot, 'docs/reference/support.md'), 'utf8');

  it('refers only to specs that `full` records', () => {
    const recorded = [
      ...checksOf(partsOf(['full']), ['full']).map(({ name }: { name: string }) => name),
      ...chosenHostSpecs(partsOf(['full']), ['full']).map((file: string) => basename(file, '.spec.ts')),
    ];
    const named = [...page.matchAll(/<!-- runs: (.+?) -->/g)].flatMap(([, names = '']) => names.split(', '));
    assert.ok(named.length > 0);
    assert.deepEqual(
      named.filter((name) => !recorded.includes(name)),
      [],
    );
  });

  it('claims no test outside CI by hand', () => {
    assert.doesNotMatch(page.replaceAll(/<!-- runs:.*?\/runs -->/g, ''), /^\|.*outside CI/m);
  });
});

describe('the figures of long specs @ci', () => {
  it('replace the earlier figures only if the last run has some', () => {
    const section = (name: string, text: string) => `<!-- figures: ${name} -->\n${text}\n<!-- /figures -->\n`;
    const runs = { a: { figures: ['$& s', '0 lost'] }, b: {} };
    assert.equal(
      withRecordedFigures(section('a', 'old') + section('b', 'old'), { release: '2', runs }),
      section('a', 'Measured with 2:\n\n- $& s\n- 0 lost') + section('b', 'old'),
    );
  });
});
