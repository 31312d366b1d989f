// @ts-check
// The results of checks and spec files, and the summary that ends a run.

/**
 * @typedef {object} Result
 * @property {string} name the path of a spec file, or the name of a check
 * @property {number} passed
 * @property {number} skipped
 * @property {string[]} failures one line for each failure
 * @property {number} seconds including the set-up
 * @property {number} setupSeconds the time in hooks, such as `before` and `after`
 * @property {string[]} [figures] what a spec on real hosts has measured
 * @property {string} [commit] on which it has passed in `full`
 * @property {string} [note] shown in the last column of the table
 */

/** Passed results that are faster than this share one row of the table. */
const FAST_SECONDS = 5;

/**
 * @param {string} name
 * @param {Partial<Result>} fields
 * @returns {Result}
 */
export function makeResult(name, fields = {}) {
  return { name, passed: 0, skipped: 0, failures: [], seconds: 0, setupSeconds: 0, ...fields };
}

/**
 * Adds up results.
 * @param {string} name
 * @param {readonly Result[]} results
 * @returns {Result}
 */
export function total(name, results) {
  const sum = makeResult(name);
  for (const result of results) {
    sum.passed += result.passed;
    sum.skipped += result.skipped;
    sum.seconds += result.seconds;
    sum.setupSeconds += result.setupSeconds;
    if (result.note) sum.note = result.note;
    sum.failures.push(...result.failures);
  }
  return sum;
}

/** Adds up the results of a file whose tests ran in different phases. @param {readonly Result[]} results */
export function mergeByName(results) {
  const resultsOf = (/** @type {string} */ name) => results.filter((result) => result.name === name);
  return [...new Set(results.map(({ name }) => name))].map((name) => total(name, resultsOf(name)));
}

/**
 * Records a test that could not run. In CI, that is a failure.
 * @param {Result} result
 * @param {string} title
 */
export function recordSkip(result, title) {
  if (process.env['CI']) result.failures.push(`skipped, which counts as failed in CI: ${title}`);
  else result.skipped += 1;
}

/**
 * A table with the slowest results first, then each failure, and the totals in the last line.
 * @param {readonly Result[]} results
 * @param {number} seconds the duration of the run
 * @param {readonly string[]} notes the lines below the table
 */
export function summary(results, seconds, notes) {
  const { passed, failures, skipped } = total('', results);
  return [
    results.length > 1 ? `${table(results)}\n\nThe run took ${minutes(seconds)} min.` : '',
    notes.join('\n'),
    results.flatMap((each) => each.failures.map((failure) => `FAILED: ${each.name}: ${failure}`)).join('\n'),
    `${passed} passed, ${failures.length} failed${skipped > 0 ? `, ${skipped} skipped` : ''}`,
  ]
    .filter(Boolean)
    .join('\n\n');
}

/** @param {readonly Result[]} results */
function table(results) {
  const fast = results.filter((each) => each.seconds < FAST_SECONDS && each.failures.length === 0);
  const rows = results.filter((each) => !fast.includes(each)).sort((a, b) => b.seconds - a.seconds);
  if (fast.length > 0) rows.push(total(`${fast.length} under ${FAST_SECONDS} s each`, fast));
  const header = 'spec or check';
  const width = Math.max(header.length, ...rows.map(({ name }) => name.length));
  /** @type {(name: string, cells: readonly (string | number)[], note?: string) => string} */
  const line = (name, cells, note = '') =>
    `${name.padEnd(width)}${cells.map((cell) => String(cell).padStart(8)).join('')}  ${note}`.trimEnd();
  return [
    line(header, ['passed', 'failed', 'time', 'set-up']),
    ...rows.map(({ name, passed, failures, seconds, setupSeconds, note }) =>
      line(name, [passed, failures.length, minutes(seconds), minutes(setupSeconds)], note),
    ),
  ].join('\n');
}

/** @param {number} seconds */
export function minutes(seconds) {
  const whole = Math.round(seconds);
  return `${Math.floor(whole / 60)}:${String(whole % 60).padStart(2, '0')}`;
}
