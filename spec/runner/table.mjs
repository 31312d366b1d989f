// @ts-check
// Looks up spec files and tests in spec/tiers.mjs, and finds rows that match nothing.
import { TIERS } from '../tiers.mjs';
import { needsHosts } from './files.mjs';

/** @import { Row, Tier } from '../tiers.mjs' */

/** Each tier includes the tiers before it. @type {readonly Tier[]} */
export const TIER_NAMES = ['quick', 'ci', 'full'];
const PROPERTIES = ['tier', ...TIER_NAMES, 'playbooks', 'isLong'];

/** @type {readonly (Row & { key: string })[]} */
const ROWS = Object.entries(TIERS).map(([key, row]) => ({
  key,
  ...(typeof row === 'string' ? { tier: row } : row),
}));

/** The rows of the specs on real hosts, in the order in which they start. */
export const HOST_ROWS = ROWS.filter(({ key }) => needsHosts(key));

/** @param {Tier} tier */
export const tiersUpTo = (tier) => TIER_NAMES.slice(0, TIER_NAMES.indexOf(tier) + 1);

/** @type {(key: string, name: string) => boolean} */
const isCovering = (key, name) => (key.endsWith('/') ? name.startsWith(key) : name === key);

/** The rows that apply to a file or check, with the longest key last. @param {string} name */
const rowsOf = (name) =>
  ROWS.filter(({ key }) => isCovering(key, name)).sort((a, b) => a.key.length - b.key.length);

/** @param {Row & { key: string }} row */
const fragmentsIn = (row) =>
  TIER_NAMES.flatMap((tier) => (row[tier] ?? []).map((text) => ({ key: row.key, text, tier })));

/** The title fragments that apply to a file. A longer key overrides the same fragment of a shorter key. @param {string} file */
export function fragmentsOf(file) {
  const all = rowsOf(file).flatMap(fragmentsIn);
  return [...new Map(all.map((fragment) => [fragment.text, fragment])).values()];
}

/**
 * The first tier of a check, a file, or a test in a file.
 * @param {string} name
 * @param {string} title the full title of a test
 * @returns {Tier}
 */
export function tierOf(name, title = '') {
  const named = fragmentsOf(name).flatMap(({ text, tier }) => (title.includes(text) ? [tier] : []));
  return TIER_NAMES.findLast((tier) => named.includes(tier)) ?? rowsOf(name).at(-1)?.tier ?? 'full';
}

/** Whether a file may have tests in one of the tiers. @type {(file: string, tiers: readonly Tier[]) => boolean} */
export const hasTestsIn = (file, tiers) =>
  tiers.includes(tierOf(file)) || fragmentsOf(file).some(({ tier }) => tiers.includes(tier));

/**
 * Describes invalid and missing rows. A spec on real hosts needs a row for its position.
 * @param {readonly string[]} names all spec files and checks
 */
export function tableMistakes(names) {
  const hasRow = (/** @type {string} */ name) => (needsHosts(name) ? name in TIERS : rowsOf(name).length > 0);
  return [
    ...ROWS.filter(({ key }) => !names.some((name) => isCovering(key, name))).map(
      ({ key }) => `the row "${key}" matches no spec or check: correct it in spec/tiers.mjs`,
    ),
    ...ROWS.filter(({ tier }) => !TIER_NAMES.includes(tier)).map(
      ({ key, tier }) => `the row "${key}" has the unknown tier "${tier}": correct it in spec/tiers.mjs`,
    ),
    ...ROWS.flatMap(({ key, ...row }) =>
      Object.keys(row)
        .filter((name) => !PROPERTIES.includes(name))
        .map((name) => `the row "${key}" has the unknown property "${name}": correct it in spec/tiers.mjs`),
    ),
    ...names.filter((name) => !hasRow(name)).map((name) => `${name} has no row: add one to spec/tiers.mjs`),
  ];
}

/**
 * Describes the title fragments that no test has.
 * @param {(key: string) => boolean} isVerified selects the rows
 * @param {readonly { key: string, text: string }[]} matched
 */
export function unmatchedFragments(isVerified, matched) {
  return ROWS.filter(({ key }) => isVerified(key))
    .flatMap(fragmentsIn)
    .filter(({ key, text }) => !matched.some((each) => each.key === key && each.text === text))
    .map(({ key, text }) => `no test of ${key} has "${text}" in its title: correct it in spec/tiers.mjs`);
}
