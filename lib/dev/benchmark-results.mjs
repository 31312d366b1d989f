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
/** These rows time a job of the first table again, so the manual shows only their ratio for that job. */
const REPEATED = {
  measured: /^Converged rerun against the floor, 0 ms/,
  against: /^First run with cached builds$|floor, 0 ms|rerun with 2,000 queues$|through Temporal and two/,
};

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

/** @returns {Part[]} the stored results, with each job's time once, and without the figures of a `--baseline` version */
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
    for (const row of rows) {
      if (REPEATED.measured.test(row.what)) row.measured = '';
      if (REPEATED.against.test(row.what)) row.against = row.against.replace(/: \d.*/, '');
    }
    return { ...part, name, rows };
  });
}

/** Replaces all rows of one part. @param {string} name @param {Part} part */
export function saveResult(name, part) {
  const parts = { ...readResults(), [name]: part };
  writeFileSync(FILE, `${JSON.stringify({ format: FORMAT, parts }, null, 2)}\n`);
}

/** The main rows, the other rows, and the machines that they were measured on. @param {Part[]} parts */
export function benchmarkTable(parts) {
  const machines = [...new Set(parts.flatMap(({ machine, rows }) => (rows.length > 0 ? machine : [])))];
  const lines = parts.flatMap(({ name, version, machine, rows }) =>
    rows.map(({ what, measured, against, figure, rounds }) => {
      const method = `\`${name}\`, ${rounds}×, machine ${machines.indexOf(machine) + 1}`;
      return { what, cells: [measured, against, figure && `**${figure}**`, version, method] };
    }),
  );
  const main = [...MAIN_ROWS].flatMap(([key, title]) =>
    lines.filter(({ what }) => what === key).map(({ cells }) => [title, ...cells.map(withoutDetails)]),
  );
  const others = lines.filter(({ what }) => !MAIN_ROWS.has(what)).map(({ what, cells }) => [what, ...cells]);
  const titles = ['job', 'ts-play', 'compared with', 'result', 'version', 'benchmark'];
  const legend = machines.map((machine, index) => `- Machine ${index + 1}: ${machine}`).join('\n');
  return [table(titles, main), '### Other benchmarks', table(titles, others), legend].join('\n\n');
}

/** The README's sentence about speed. @param {Part[]} parts */
export function speedSentence(parts) {
  for (const { version, rows } of parts)
    for (const { measured, against, figure } of rows.filter(({ what }) => what === RERUN))
      return `A rerun without changes on that cluster takes ${withoutDetails(measured)}, which is **${figure.split('<br>')[0]}** than ${against.split(':')[0]} ([measured](docs/measurements.md#speed) with ${version}, all hosts on one machine).`;
  throw new Error(`spec/bench/results.json has no row "${RERUN}"`);
}

/** Removes the ranges of times, and the phases of a run. @param {string} cell */
function withoutDetails(cell) {
  return cell.replaceAll(/ \([^()]* – [^()]*\)(: loading .*)?/g, '');
}
