// @ts-check
// The stored results of `npm run bench`, and the tables that the README and the manual show of them.
import { readFileSync, writeFileSync } from 'node:fs';
import { table } from './task-reference.mjs';

const FILE = new URL('../../spec/bench/results.json', import.meta.url);
const FORMAT = 1;
/** How the rows of a benchmark with `--baseline` name the other version. */
const BASELINE = /(^|, (compared )?with )\d+\.\d+\.\d+[\w.-]*(:|$)/;
const FIRST_RUN = "The README's first run, with packages on empty hosts";
const RERUN = 'Rerun on the cluster of `init` against Ansible';
/** The published rows, by `what`, with their titles. */
const MAIN_ROWS = new Map([
  [FIRST_RUN, 'Build the cluster of `init` on empty hosts'],
  [RERUN, 'Rerun on that cluster, without changes'],
  ['Rerun on the cluster of `init`, 0 ms latency', 'The same rerun'],
  ['20 converged tasks on 10 hosts', '20 tasks without changes on 10 hosts'],
  ['20 converged tasks on 500 hosts', '20 tasks without changes on 500 hosts'],
  ['200 `file` tasks that all change, 0 ms latency', 'Change 200 files on one host'],
  ['`webapp` template: new release, excluding the build', 'Deploy a release of the `webapp` template'],
  ['`webapp` template: rerun without changes', 'Rerun the `webapp` template, without changes'],
  ['Converged Ansible playbook through `ts-play site.yml`, 0 ms latency', 'Rerun an Ansible playbook'],
  ['Rerun with 100 PostgreSQL roles and 20 databases', 'Rerun with 100 PostgreSQL roles and 20 databases'],
  [
    'Changes with `once`, `on` and `withResult` on 10,000 simulated hosts, four Temporal workers with 50 forks each',
    'Deploy on 10,000 simulated hosts with four Temporal workers',
  ],
]);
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

/** The main rows, each with its benchmark and version. @param {Part[]} parts */
export function benchmarkTable(parts) {
  const rows = [...MAIN_ROWS].flatMap(([key, title]) =>
    rowsNamed(parts, key).map(({ measured, against, rounds, name, version }) => [
      title,
      withoutDetails(measured),
      withoutDetails(against) || 'nothing',
      against ? `**${ratios(measured, against)}**` : '–',
      `\`${name}\`, ${rounds} ${rounds === 1 ? 'round' : 'rounds'}, ${version}`,
    ]),
  );
  return [
    "Each ratio is ts-play's figure divided by the compared figure, so 0.10 means a tenth of the time.",
    table(['job', 'ts-play', 'compared with', 'ratio', 'benchmark and version'], rows),
  ].join('\n\n');
}

/** @param {Part[]} parts @param {string} what */
function rowsNamed(parts, what) {
  return parts.flatMap(({ rows, ...part }) =>
    rows.filter((row) => row.what === what).map((row) => ({ ...part, ...row })),
  );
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

/** The README's sentence about speed. @param {Part[]} parts */
export function speedSentence(parts) {
  const [first, rerun] = [FIRST_RUN, RERUN].map((what) => rowsNamed(parts, what)[0]);
  if (!first || !rerun) throw new Error(`spec/bench/results.json lacks "${FIRST_RUN}" or "${RERUN}"`);
  const peers = withoutDetails(rerun.against).replaceAll(': ', ' takes ').replace('<br>', ' and ');
  const versions = [...new Set([first.version, rerun.version])].join(' and ');
  return `From empty hosts, that takes ${withoutDetails(first.measured)}. A rerun without changes takes ${withoutDetails(rerun.measured)}, where ${peers} ([measured](docs/measurements.md#speed) with ${versions}, all hosts on one machine).`;
}

/** Removes the ranges of times, and the phases of a run. @param {string} cell */
function withoutDetails(cell) {
  return cell.replaceAll(/ \([^()]* – [^()]*\)(: loading .*)?/g, '');
}
