// @ts-check
// Which parts of the tests the words after `npm test --` select.
import { readFileSync } from 'node:fs';
import { specName } from './files.mjs';

/**
 * @typedef {object} HostSpec
 * @property {'ci' | 'rare' | 'long'} part `long` specs take very long, or need packages that change, such as Debian testing
 * @property {boolean} [isSampled] CI runs a sample of its tests, and `rest` runs them all
 * @property {readonly string[]} [playbooks] shipped playbooks that the spec runs to a successful end; the runner verifies this
 */

/**
 * The specs on real hosts by name, in the order in which they start. `site` compiles the proxies, and `demo` saves the
 * cluster, for later specs. Short specs come last, so that both labs end at about the same time.
 * @type {Readonly<Record<string, HostSpec>>}
 */
export const HOST_SPECS = JSON.parse(readFileSync(new URL('../host-specs.json', import.meta.url), 'utf8'));

/** What plain `npm test` runs. It must fit into ten minutes on a new machine with two cores. */
const DEFAULT = ['lint', 'types', 'core', 'site', 'sample'];
const CI = [...DEFAULT, 'scripts', 'package', 'coverage', 'ci'];
/** The words that stand for several parts. @type {Readonly<Record<string, readonly string[]>>} */
const GROUPS = {
  ci: CI,
  all: [...CI.filter((part) => part !== 'sample'), 'api', 'newest-ansible', 'rare'],
  rest: ['rest', 'api', 'newest-ansible', 'repetitions', 'rare', 'long', 'node', 'record'],
  e2e: ['hosts'],
  life: ['hosts'],
};
const OTHERS = ['specs', 'quick', ...Object.keys(GROUPS)];

/**
 * @param {readonly string[]} words
 * @returns {readonly string[]}
 * @throws Error for a word that is no part
 */
export function partsOf(words) {
  const known = new Set([...Object.values(GROUPS).flat(), ...OTHERS, ...Object.keys(HOST_SPECS)]);
  const isOption = (/** @type {string} */ word) =>
    (words.includes('node') && /^\d+$/.test(word)) || (words.includes('rest') && word === 'afresh');
  const unknown = words.filter((word) => !known.has(word) && !isOption(word));
  if (unknown.length > 0)
    throw new Error(
      `there is no part ${unknown.join(', ')}\ngive the path of a .spec.ts file, or: ${[...known].join(', ')}`,
    );
  return words.length === 0 ? DEFAULT : words.flatMap((word) => GROUPS[word] ?? [word]);
}

/**
 * The specs on real hosts that the parts select, in the order in which they start.
 * @param {readonly string[]} parts
 * @param {readonly string[]} files all specs on real hosts
 */
export function chosenHostSpecs(parts, files) {
  return Object.entries(HOST_SPECS).flatMap(([name, { part, isSampled }]) => {
    const words = [name, part, part !== 'long' && 'hosts', isSampled && 'repetitions'];
    return parts.some((word) => words.includes(word)) ? files.filter((file) => specName(file) === name) : [];
  });
}

/**
 * The specs of the engine, the task types and the roles, without the slowest specs, which `npm test -- ci` runs.
 * @param {string} file
 */
export function isCore(file) {
  const isSlow = /^spec\/(roles\/domain\/(build|shared-settings)|tasks\/(git|transfers)|run\/support)\//.test(
    file,
  );
  return !isSlow && /^spec\/(util|template|inventory|model|journal|lint|run|runner|tasks|roles)\//.test(file);
}

/**
 * Excludes specs that start the whole program many times, or compile.
 * @param {string} file
 */
export function isQuick(file) {
  return !/^spec\/(cli\/main|extras\/(html-report\/browser|lab|temporal)|launch|dev|docs|roles\/domain\/build)\b/.test(
    file,
  );
}
