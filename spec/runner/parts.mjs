// @ts-check
// Which parts of the tests the words after `npm test --` select, and at which tier they run.
import { specName } from './files.mjs';
import { HOST_ROWS } from './host-rows.mjs';
import { hasTestsIn, TIER_NAMES } from './tiers.mjs';

/** @import { Tier } from './tiers.mjs' */

const ALL = ['checks', 'coverage', 'hosts'];
/** The words that stand for other parts. `checks` selects every check of the tier. @type {Readonly<Record<string, readonly string[]>>} */
const GROUPS = {
  quick: ['quick', 'checks', 'specs'],
  ci: ['ci', 'checks', 'specs', 'hosts'],
  full: ['full', ...ALL, 'long'],
  all: ALL,
  core: ['specs'],
};
/** The words that set the tier. @type {Readonly<Record<Tier, readonly string[]>>} */
const TIER_WORDS = { quick: ['quick', 'core'], ci: ['ci', 'sample'], full: ['full', 'all'] };
const OTHERS = ['lint', 'types', 'scripts', 'package', 'api', 'newest-ansible', 'node', 'rare', 'sample'];

/**
 * @param {readonly string[]} words
 * @returns {readonly string[]}
 * @throws Error for a word that is no part
 */
export function partsOf(words) {
  const known = new Set([
    ...Object.entries(GROUPS).flat(2),
    ...OTHERS,
    ...HOST_ROWS.map(({ key }) => specName(key)),
  ]);
  const parts = words.flatMap((word) => GROUPS[word] ?? [word]);
  const isOption = (/** @type {string} */ word) =>
    (words.includes('node') && /^\d+$/.test(word)) || (parts.includes('full') && word === 'afresh');
  const unknown = words.filter((word) => !known.has(word) && !isOption(word));
  if (unknown.length > 0)
    throw new Error(
      `there is no part ${unknown.join(', ')}\ngive the path of a .spec.ts file, or: ${[...known].join(', ')}\nspec/README.md explains the tiers quick, ci and full, and the other parts`,
    );
  return parts;
}

/**
 * The tier that the words name, or else the tier in `TS_PLAY_TEST_TIER`, or else `full`.
 * @param {readonly string[]} words
 * @returns {Tier}
 */
export function chosenTier(words) {
  const variable = process.env['TS_PLAY_TEST_TIER'] || 'full';
  const tier =
    TIER_NAMES.findLast((name) => TIER_WORDS[name].some((word) => words.includes(word))) ??
    TIER_NAMES.find((name) => name === variable);
  if (!tier) throw new Error(`TS_PLAY_TEST_TIER is "${variable}": set it to one of ${TIER_NAMES.join(', ')}`);
  return tier;
}

/**
 * The specs on real hosts that the parts select, in the order in which they start.
 * @param {readonly string[]} parts
 * @param {readonly Tier[]} tiers
 */
export function chosenHostSpecs(parts, tiers) {
  return HOST_ROWS.filter(({ key, isLong }) => {
    const isRare = parts.includes('rare') && !isLong && !hasTestsIn(key, ['ci']);
    const isInGroup = parts.includes(isLong ? 'long' : 'hosts') && hasTestsIn(key, tiers);
    return isInGroup || parts.includes(specName(key)) || isRare;
  }).map(({ key }) => key);
}
