// @ts-check
// The stored results of `npm run bench`, and the tables that the README and the manual show of them.
import { readFileSync, writeFileSync } from 'node:fs';

const FILE = new URL('../../spec/bench/results.json', import.meta.url);
const FORMAT = 1;
/** How the rows of a benchmark with `--baseline` name the other version. */
const BASELINE_COMMIT = /(^|, with )[0-9a-f]{8,}(:|$)/;

/**
 * Both sides of a row are from the same rounds. A row with a `headline` also appears in the README.
 * @typedef {{ what: string, headline?: string | undefined, measured: string, against: string, figure: string, rounds: number }} Row
 * @typedef {{ version: string, machine: string, rows: Row[] }} Part
 */

/** @returns {Record<string, Part>} the latest result of each part */
function readResults() {
  const { format, parts } = JSON.parse(readFileSync(FILE, 'utf8'));
  if (format !== FORMAT) throw new Error(`spec/bench/results.json has format ${format}, not ${FORMAT}`);
  return parts;
}

/** @returns {Part[]} the stored results, without the figures of a `--baseline` version */
export function publishedResults() {
  return Object.values(readResults()).map((part) => ({
    ...part,
    rows: part.rows
      .filter(({ what }) => !BASELINE_COMMIT.test(what))
      .map((row) =>
        BASELINE_COMMIT.test(row.against)
          ? { ...row, against: '', figure: row.measured.replace(/ \(.*/, '') }
          : row,
      ),
  }));
}

/** Replaces all rows of one part. @param {string} name @param {Part} part */
export function saveResult(name, part) {
  const parts = { ...readResults(), [name]: part };
  writeFileSync(FILE, `${JSON.stringify({ format: FORMAT, parts }, null, 2)}\n`);
}

/** All rows, and the machines that they were measured on. @param {Part[]} parts */
export function benchmarkTable(parts) {
  const all = parts.flatMap(({ machine, rows }) => (rows.length > 0 ? machine : []));
  // The benchmark installs Ansible and Mitogen when a part first needs them, so one machine can have several descriptions.
  const fullest = (/** @type {string} */ machine) =>
    all
      .filter((other) => other.startsWith(machine.replace(/no Ansible$/, '')))
      .sort((a, b) => b.length - a.length)[0];
  const machines = [...new Set(all.map(fullest))];
  const numbered = parts.map((part) => ({
    ...part,
    version: `${part.version}, machine ${machines.indexOf(fullest(part.machine)) + 1}`,
  }));
  const legend = machines.map((machine, index) => `- Machine ${index + 1}: ${machine}`);
  return `${table(numbered, ({ what }) => what)}\n\n${legend.join('\n')}`;
}

/** The headline rows, without the ranges of their times. @param {Part[]} parts */
export function speedTable(parts) {
  return table(parts, ({ headline }) => headline).replaceAll(/ \([^()]* – [^()]*\)/g, '');
}

/** @param {Part[]} parts @param {(row: Row) => string | undefined} titleOf */
function table(parts, titleOf) {
  const titles = ['job', 'ts-play', 'compared with', 'result', 'rounds', 'version'];
  const cells = parts.flatMap(({ version, rows }) =>
    rows
      .filter(titleOf)
      .map((row) => [titleOf(row), row.measured, row.against, `**${row.figure}**`, row.rounds, version]),
  );
  return [titles, titles.map(() => '---'), ...cells].map((line) => `| ${line.join(' | ')} |`).join('\n');
}
