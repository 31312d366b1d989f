// @ts-check
// Lists what must run before a release, and fails unless the list is empty.
import { COVERAGE, checksOf } from './runner/checks.mjs';
import { needsHosts, specFiles, specName } from './runner/files.mjs';
import { HOST_ROWS, tableMistakes } from './runner/host-rows.mjs';
import { byUrgency, whyStale } from './runner/last-runs.mjs';
import { toRepeat } from './runner/progress.mjs';
import { LOCAL } from './runner/subjects.mjs';
import { TIER_NAMES } from './runner/tiers.mjs';

const files = specFiles();
const mistakes = tableMistakes(files.filter(needsHosts));
if (mistakes.length > 0) {
  console.error(mistakes.join('\n'));
  process.exit(1);
}

const repeated = toRepeat().map((name) => (files.includes(name) && !needsHosts(name) ? LOCAL : name));
/** @param {string} name */
const reasonOf = (name) =>
  whyStale(name) ??
  (repeated.includes(name) ? 'has failed since its record, or `afresh` has not repeated it yet' : undefined);

const checks = [...checksOf(['checks'], TIER_NAMES), COVERAGE].map(({ name }) => name);
const names = [...byUrgency(HOST_ROWS.map(({ key }) => key)), LOCAL, ...checks];
const stale = names.map((name) => ({ name, reason: reasonOf(name) })).filter(({ reason }) => reason);
for (const { name, reason } of stale) console.log(`${specName(name)} ${reason}`);
console.log(
  `${stale.length} of ${names.length} records are stale${stale.length > 0 ? ': run `npm test -- full --minutes=60` until none is' : ''}`,
);
process.exitCode = stale.length > 0 ? 1 : 0;
