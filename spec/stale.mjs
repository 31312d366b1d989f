// @ts-check
// Lists what must run before a release, and fails unless the list is empty. `ci` runs the other checks on the final source.
import { COVERAGE, checksOf } from './runner/checks.mjs';
import { specName } from './runner/files.mjs';
import { HOST_ROWS } from './runner/host-rows.mjs';
import { byUrgency, whyStale } from './runner/last-runs.mjs';
import { LOCAL } from './runner/subjects.mjs';

const checks = [...checksOf(['checks', 'node'], ['full']), COVERAGE].map(({ name }) => name);
const names = [...byUrgency(HOST_ROWS.map(({ key }) => key)), LOCAL, ...checks];
const stale = names.filter(whyStale);
for (const name of stale) console.log(`${specName(name)} ${whyStale(name)}`);
console.log(
  `${stale.length} of ${names.length} records are stale${stale.length > 0 ? ': run `npm test -- full --minutes=60` until none is' : ''}`,
);
process.exitCode = stale.length > 0 ? 1 : 0;
