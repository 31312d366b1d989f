// @ts-check
// The stored results of `npm run bench`, and the tables that the README and the manual show of them.
import { readFileSync, writeFileSync } from 'node:fs';
import { table } from './task-reference.mjs';

const FILE = new URL('../../spec/bench/results.json', import.meta.url);
const FORMAT = 1;
/** How the rows of a benchmark with `--baseline` or `--commit` name the other version or commit. */
const BASELINE = /(^|, (compared )?with )([0-9a-f]{8,}|\d+\.\d+\.\d+[\w.-]*)(:|$)/;
const RERUN = 'Converged rerun against Ansible';
/** The rows of the first table, by `what`, with their titles there. */
const MAIN_ROWS = new Map([
  ['First run on fresh hosts', 'Build the cluster, with two programs compiled from source'],
  ['First run with cached builds', 'Build the cluster with cached builds'],
  [RERUN, 'Rerun on the cluster, without changes'],
  ['Converged rerun with 2,000 queues', 'Rerun on a cluster with 2,000 queues'],
  ['20 converged tasks on 10 hosts', '20 tasks without changes on 10 hosts'],
  ['20 converged tasks on 500 hosts', '20 tasks without changes on 500 hosts'],
  ['200 `file` tasks that all change, 0 ms latency', 'Change 200 files on one host'],
  ['`webapp` template: new release, excluding the build', 'Deploy a release of the `webapp` template'],
  ['`webapp` template: rerun without changes', 'Rerun the `webapp` template, without changes'],
  ['Converged Ansible playbook through `ts-play site.yml`, 0 ms latency', 'Rerun an Ansible playbook'],
]);
/** The rows that repeat the job of another row on one side. They show no times, so that each job has one. */
const REPEATED = /against the floor|with undo records|500 hosts, through Temporal/;
/** The comparison that repeats the job of the headline. */
const REPEATED_COMPARISON = /^without queues/;
/** A time, a size or a count, at the start of a cell or after the name of a comparison. */
const QUANTITY = /(?:^|: )(\d+(?:\.\d+)?)(?: (ms|s|MB)\b|$)/;

/**
 * Both sides of a row are from the same rounds.
 * @typedef {{ what: string, measured: string, against: string, figure: string, rounds: number }} Row
 * @typedef {{ name?: string, version: string, machine: string, rows: Row[] }} Part
 */

/** @returns {Record<string, Part>} the latest result of each part */
function readResults() {
  const { format, parts } = JSON.parse(readFileSync(FILE, 'utf8'));
  if (format !== FORMAT) throw new Error(`spec/bench/results.json has format ${format}, not ${FORMAT}`);
  return parts;
}

/** @returns {Part[]} the stored results, without the figures of a `--baseline` version */
export function publishedResults() {
  return Object.entries(readResults()).map(([name, part]) => {
    /** @type {Row[]} */
    const rows = [];
    for (const row of part.rows.filter(({ what }) => !BASELINE.test(what))) {
      const last = rows.at(-1);
      if (BASELINE.test(row.against)) rows.push({ ...row, against: '', figure: '' });
      else if (last?.against && row.against && last.measured === row.measured) {
        last.against += `<br>${row.against}`;
        last.figure += `<br>${row.figure}`;
      } else rows.push(row);
    }
    return { ...part, name, rows };
  });
}

/** Replaces all rows of one part. @param {string} name @param {Part} part */
export function saveResult(name, part) {
  const parts = { ...readResults(), [name]: part };
  writeFileSync(FILE, `${JSON.stringify({ format: FORMAT, parts }, null, 2)}\n`);
}

/** The main rows, the other comparisons, the remaining rows, and their versions and machines. @param {Part[]} parts */
export function benchmarkTable(parts) {
  const lines = parts.flatMap(({ name, rows }) =>
    rows.map(({ what, measured, against, rounds }) => {
      const method = `\`${name}\`, ${rounds} ${rounds === 1 ? 'round' : 'rounds'}`;
      const isRepeated = REPEATED.test(what);
      const other = isRepeated || REPEATED_COMPARISON.test(against) ? against.split(': ')[0] : against;
      const comparison = against ? [other ?? '', `**${ratios(measured, against)}**`] : [];
      return { what, against, cells: [isRepeated ? '–' : measured, ...comparison, method] };
    }),
  );
  const compared = lines.filter(({ against }) => against);
  const main = [...MAIN_ROWS].flatMap(([key, title]) =>
    compared.filter(({ what }) => what === key).map(({ cells }) => [title, ...cells.map(withoutDetails)]),
  );
  const [others = [], single = []] = [
    compared.filter(({ what }) => !MAIN_ROWS.has(what)),
    lines.filter(({ against }) => !against),
  ].map((some) => some.map(({ what, cells }) => [what, ...cells]));
  const titles = ['job', 'ts-play', 'compared with', 'ratio', 'benchmark'];
  return [
    "Each ratio is ts-play's figure divided by the compared figure, so lower is better: 0.10 means a tenth of the time.",
    table(titles, main),
    '### Other comparisons',
    table(titles, others),
    '### Figures without a comparison',
    table(['job', 'ts-play', 'benchmark'], single),
    '### Versions and machines',
    versionTable(parts),
  ].join('\n\n');
}

/** The ratio for each comparison of a row. It is computed from the cells, so that all have one direction. @param {string} measured @param {string} against */
function ratios(measured, against) {
  const all = against.split('<br>').map((other) => quantityOf(measured) / quantityOf(other));
  return all.map((ratio) => (ratio < 0.1 ? ratio.toPrecision(2) : ratio.toFixed(2))).join('<br>');
}

/** @param {string} cell */
function quantityOf(cell) {
  const [, number, unit] = QUANTITY.exec(cell) ?? [];
  if (number === undefined) throw new Error(`the benchmark result "${cell}" has no time, size or count`);
  return Number(number) * (unit === 's' ? 1000 : 1);
}

/** @param {Part[]} parts */
function versionTable(parts) {
  const groups = Map.groupBy(parts, ({ version, machine }) => `${version}\n${machine}`);
  const rows = [...groups].map(([key, some]) => [
    some.map(({ name }) => `\`${name}\``).join(', '),
    ...key.split('\n'),
  ]);
  return table(['benchmarks', 'version', 'machine'], rows);
}

/** The README's sentence about speed. @param {Part[]} parts */
export function speedSentence(parts) {
  for (const { version, rows } of parts)
    for (const { measured, against, figure } of rows.filter(({ what }) => what === RERUN)) {
      const [ansible, mitogen] = against.split('<br>').map((cell) => cell.split(':')[0]);
      const [first, second] = figure.split('<br>');
      return `With compiled proxies, a rerun without changes takes ${withoutDetails(measured)}, which is **${first}** than ${ansible}, and ${second} than Ansible with ${mitogen} ([measured](docs/measurements.md#speed) with ${version}, all hosts on one machine).`;
    }
  throw new Error(`spec/bench/results.json has no row "${RERUN}"`);
}

/** Removes the ranges of times, and the phases of a run. @param {string} cell */
function withoutDetails(cell) {
  return cell.replaceAll(/ \([^()]* – [^()]*\)(: loading .*)?/g, '');
}
