import assert from 'node:assert/strict';
import { pathToFileURL } from 'node:url';

interface Results {
  publishedResults(): readonly object[];
  benchmarkTable(parts: readonly object[]): string;
}

const rowsOf = (tables: string) =>
  tables.split('\n').flatMap((line) => (/^\| (?!---)/.test(line) ? [line.slice(2, -2).split(' | ')] : []));

describe('the tables of the benchmarks @ci', () => {
  let results: Results;
  before(async () => {
    results = await import(pathToFileURL('lib/dev/benchmark-results.mjs').href);
  });

  it('have no cell that is empty or repeats its neighbor', () => {
    const rows = rowsOf(results.benchmarkTable(results.publishedResults()));
    assert.ok(rows.length > 10);
    for (const row of rows) {
      const cells = row.map((cell) => cell.replaceAll('*', ''));
      for (const [at, cell] of cells.entries())
        assert.ok(cell !== '' && !`${cells[at + 1]} `.startsWith(`${cell} `), row.join(' | '));
    }
  });

  for (const [measured, against, figure, ratio] of [
    [
      '2.00 s (1.90 s – 3.00 s)',
      'Ansible 2.22: 80.0 s<br>Mitogen 0.3: 1.00 s',
      '40× faster',
      '0.025<br>2.00',
    ],
    ['500 ms; round trips: 3', '24 at a time: 2.00 s', '0.25×', '0.25'],
    ['3.00 s: loading 1.00 s', '300: 600 ms', '2.4 s more', '5.00'],
    ['400 MB', 'limit: 500 MB', '400 MB', '0.80'],
    ['3', '0.2.1: 2', '3 round trips', '1.50'],
  ])
    it(`divide ts-play's figure by the compared figure for a result of ${figure}`, () => {
      const rows = [{ what: '20 converged tasks on 10 hosts', measured, against, figure, rounds: 1 }];
      const tables = results.benchmarkTable([{ name: 'part', version: '1', machine: 'm', rows }]);
      assert.equal(rowsOf(tables)[1]?.[3], `**${ratio}**`);
    });
});
