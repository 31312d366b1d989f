// @ts-check
// The last tag in a test's full title names its first tier. A test without a tag is quick.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { needsHosts, root } from './files.mjs';

/** @typedef {'quick' | 'ci' | 'full'} Tier */

/** Each tier includes the tiers before it. @type {readonly Tier[]} */
export const TIER_NAMES = ['quick', 'ci', 'full'];

/** An address such as `deploy@ci` is no tag. @param {readonly Tier[]} tiers */
const tagPattern = (tiers) => `\\B@(${tiers.join('|')})\\b`;

/** @param {string} text */
export const tagsIn = (text) =>
  [...text.matchAll(new RegExp(tagPattern(TIER_NAMES), 'g'))].map(([, tier]) => /** @type {Tier} */ (tier));

/** @param {Tier} tier */
export const tiersUpTo = (tier) => TIER_NAMES.slice(0, TIER_NAMES.indexOf(tier) + 1);

/** @param {string} fullTitle */
export const tierOf = (fullTitle) => tagsIn(fullTitle).at(-1) ?? 'quick';

/** The pattern for Mocha's `--grep` that selects the tests of these tiers. @param {readonly Tier[]} tiers */
export const grepPattern = (tiers) =>
  `(${tiers.includes('quick') ? '^|' : ''}${tagPattern(tiers)})(?![^]*${tagPattern(TIER_NAMES)})`;

/**
 * Whether a run of these tiers loads the file. The quick tier must not load the other specs, which may need root or programs.
 * @type {(file: string, tiers: readonly Tier[]) => boolean}
 */
export function hasTestsIn(file, tiers) {
  if (tiers.includes('full')) return true;
  const tags = tagsIn(readFileSync(join(root, file), 'utf8'));
  if (tags.length === 0) return tiers.includes('quick') && !needsHosts(file);
  return tags.some((tag) => tiers.includes(tag));
}
