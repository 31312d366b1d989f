// @ts-check
// The main module of a worker process. It runs each spec file that worker.mjs sends, and replies with the result.
import { pathToFileURL } from 'node:url';
import Mocha from 'mocha';
import { takeCpuSeconds } from './cpu-time.mjs';
import { compiledPath, needsHosts } from './files.mjs';
import { makeResult, recordSkip, timeLine } from './results.mjs';
import { fragmentsOf, tierOf, unmatchedFragments } from './table.mjs';

/** @import { Tier } from '../tiers.mjs' */
/** @import { Result } from './results.mjs' */

const MAX_REASON_LENGTH = 500;

process.setSourceMapsEnabled(true);
// Workers and separate test runs change this machine side by side, so each process has its own leases.
process.env['TS_PLAY_APPLY_NAME'] = `tsp${process.pid}`;
// Programs that specs start run the bundle, which would count as a whole. The library needs the variable to exist.
if (process.env['NODE_V8_COVERAGE']) process.env['NODE_V8_COVERAGE'] = '';

/** The rejections that nothing has handled so far, which Mocha ignores. @type {Map<Promise<unknown>, unknown>} */
const rejections = new Map();
process.on('unhandledRejection', (reason, promise) => rejections.set(promise, reason));
process.on('rejectionHandled', (promise) => rejections.delete(promise));

// Exit explicitly, so that a leftover handle can't keep the process alive.
process.on('disconnect', () => process.exit(0));
process.on('message', (/** @type {{ file: string, tiers: Tier[] }} */ { file, tiers }) => {
  runFile(file, tiers).then(
    (result) => process.send?.(result),
    (error) => {
      console.error(error);
      process.send?.(makeResult(file, { failures: [reasonOf(error)] }));
    },
  );
});

/** @type {(file: string, tiers: readonly Tier[]) => Promise<Result>} */
async function runFile(file, tiers) {
  const started = performance.now();
  const mocha = new Mocha({ timeout: 300_000, reporter: 'spec', forbidOnly: true });
  await mocha.addFile(compiledPath(file)).loadFilesAsync();
  const titles = selectTests(mocha.suite, (title) => tiers.includes(tierOf(file, title)));
  const matched = fragmentsOf(file).filter(({ text }) => titles.some((title) => title.includes(text)));
  const result = makeResult(file, { matched, failures: unmatchedFragments((key) => key === file, matched) });
  if (titles.length === 0 && !needsHosts(file))
    result.failures.push('the file declares no test: call `it` synchronously inside `describe`');
  await new Promise((resolve) => collect(mocha.run(resolve), result));
  mocha.dispose();
  // A spec on real hosts may abandon the clients of a host that it has stopped.
  if (!needsHosts(file))
    for (const reason of rejections.values())
      result.failures.push(`unhandled rejection: ${reasonOf(reason)}`);
  rejections.clear();
  const { resetProcess } = await import(pathToFileURL(compiledPath('spec/support/reset-process.ts')).href);
  await resetProcess();
  result.seconds = (performance.now() - started) / 1000;
  result.cpuSeconds = takeCpuSeconds();
  console.log(timeLine(result));
  return result;
}

/**
 * Removes the tests that are not selected. Mocha runs no hook of a suite that has no tests.
 * @param {Mocha.Suite} suite
 * @param {(title: string) => boolean} isSelected
 * @returns {string[]} the full titles of all tests, including the removed tests
 */
function selectTests(suite, isSelected) {
  const titles = suite.tests.map((test) => test.fullTitle());
  suite.tests = suite.tests.filter((test) => isSelected(test.fullTitle()));
  return [...titles, ...suite.suites.flatMap((inner) => selectTests(inner, isSelected))];
}

/** @type {(runner: Mocha.Runner, result: Result) => void} */
function collect(runner, result) {
  runner.on('pass', () => {
    result.passed += 1;
  });
  runner.on('fail', (test, error) => result.failures.push(`${test.fullTitle()}: ${reasonOf(error)}`));
  runner.on('pending', (test) => recordSkip(result, test.fullTitle()));
  runner.on('hook end', ({ duration = 0 }) => {
    result.setupSeconds += duration / 1000;
  });
}

/** Joins the lines of a message, because the later lines have the actual and the expected value. @param {unknown} error */
function reasonOf(error) {
  return String(error instanceof Error ? error.message : error)
    .replaceAll(/\s+/g, ' ')
    .slice(0, MAX_REASON_LENGTH);
}
