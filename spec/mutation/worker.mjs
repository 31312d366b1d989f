// @ts-check
// Runs one spec per request. The product is loaded only once, because loading it takes longer than most specs.
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import Mocha from 'mocha';
import { root } from '../runner/files.mjs';
import { tierOf } from '../runner/tiers.mjs';

/** @typedef {{ spec: string, titles?: readonly string[] | undefined, mutant?: string }} Request */
/**
 * Hits are the ids of the mutants whose code was executed.
 * @typedef {object} Report
 * @property {'passed' | 'failed' | 'aborted'} status a timeout or the death of the process is `aborted`
 * @property {string} reason
 * @property {number} ms
 * @property {{ title: string, ms: number, hits: string[] }[]} tests
 * @property {string[]} sharedHits from the spec's declarations and its `before` hooks
 * @property {string[]} staticHits from loading other modules
 */

/** A mutant throws an error after this many executions, which ends an endless loop without a clock. */
const HIT_LIMIT = 1_000_000;

/** Specs may replace the global clock. */
const now = performance.now.bind(performance);

/** The instrumented code reads and writes this object. */
const stryker = {
  activeMutant: '',
  hitCount: 0,
  hitLimit: HIT_LIMIT,
  mutantCoverage: { static: /** @type {Record<string, number>} */ ({}) },
  /** Marks the hits as static until the returned function is called. */
  beginModule() {
    const earlier = takeHits();
    return () => {
      moduleHits.push(...Object.keys(takeHits()));
      stryker.mutantCoverage.static = earlier;
    };
  },
};
Object.assign(globalThis, { __stryker__: stryker });
process.setSourceMapsEnabled(true);
// Its imports may have mutants, which need the object above.
await import('../support/setup-process.ts');
/** @type {string[]} */
const moduleHits = [];
const loaded = new Set();
let loadCount = 0;

process.on('message', async (/** @type {Request} */ request) => {
  /** @type {Report} */
  const report = { status: 'passed', reason: '', ms: 0, tests: [], sharedHits: [], staticHits: [] };
  Object.assign(stryker, { activeMutant: request.mutant ?? '', hitCount: 0 });
  await run(request, report).catch((error) =>
    Object.assign(report, { status: 'failed', reason: String(error) }),
  );
  process.send?.(report);
});
process.on('disconnect', () => process.exit());

/**
 * @param {Request} request
 * @param {Report} report is filled in
 */
async function run({ spec, titles }, report) {
  const path = resolve(root, spec);
  // Only the first load evaluates the imported modules, so its additional hits are static.
  if (!loaded.has(path)) await load(path);
  loaded.add(path);
  const first = takeHits();
  const start = now();
  const mocha = await load(path);
  const second = takeHits();
  report.staticHits = Object.keys(first).filter((id) => first[id] !== second[id]);
  report.sharedHits = Object.keys(second);
  keepTests(mocha.suite, (title) => titles?.includes(title) ?? tierOf(title) !== 'full');
  let testStart = start;
  await new Promise((done) =>
    mocha
      .run(done)
      .on('test', () => {
        report.sharedHits.push(...Object.keys(takeHits()));
        testStart = now();
      })
      .on('pass', (test) => {
        report.tests.push({
          title: test.fullTitle(),
          ms: now() - testStart,
          hits: Object.keys(takeHits()),
        });
      })
      .once('fail', (test, error) => {
        report.status = error.code === 'ERR_MOCHA_TIMEOUT' ? 'aborted' : 'failed';
        report.reason = `${test.fullTitle()}: ${error.message}`;
      }),
  );
  report.sharedHits.push(...Object.keys(takeHits()));
  report.staticHits.push(...moduleHits.splice(0));
  report.ms = now() - start;
  mocha.dispose();
}

/**
 * Evaluates a spec under a new URL, so that it has no state from an earlier request.
 * @param {string} path
 */
async function load(path) {
  const mocha = new Mocha({ timeout: 0, bail: true, reporter: Mocha.reporters.Base });
  mocha.suite.emit('pre-require', globalThis, path, mocha);
  await import(`${pathToFileURL(path)}?${loadCount++}`);
  return mocha;
}

/**
 * @param {Mocha.Suite} suite
 * @param {(title: string) => boolean} isKept
 */
function keepTests(suite, isKept) {
  suite.tests = suite.tests.filter((test) => isKept(test.fullTitle()));
  for (const child of suite.suites) keepTests(child, isKept);
}

/** Returns how often the code of each mutant was executed since the last call. @returns {Record<string, number>} */
function takeHits() {
  const hits = stryker.mutantCoverage.static;
  stryker.mutantCoverage.static = {};
  return hits;
}
