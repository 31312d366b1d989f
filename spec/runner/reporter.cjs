// @ts-check
// Mocha's spec reporter, which also writes the result of each file to the path in its option `output`.
const { writeFileSync } = require('node:fs');
const { reporters } = require('mocha');
const { sourcePath } = require('./files.mjs');
const { makeResult, recordSkip } = require('./results.mjs');

const MAX_REASON_LENGTH = 500;

module.exports = class extends reporters.Spec {
  /** @param {Mocha.Runner} runner @param {Mocha.MochaOptions} options */
  constructor(runner, options) {
    super(runner, options);
    const outside = makeResult('outside of a test');
    /** @type {Record<string, typeof outside>} */
    const results = {};
    let current = outside;
    // The events of a file are consecutive. Root hooks name no file.
    const resultFor = (/** @type {{ file?: string | undefined }} */ { file }) => {
      if (!file) return current;
      current = results[file] ?? makeResult(sourcePath(file));
      results[file] = current;
      return current;
    };
    runner.on('suite end', ({ root }) => {
      if (root) current = outside;
    });
    runner.on('pass', (test) => {
      resultFor(test).passed += 1;
    });
    runner.on('pending', (test) => recordSkip(resultFor(test), test.fullTitle()));
    runner.on('fail', (test, error) => {
      // The later lines of a message have the actual and the expected value.
      const reason = String(error.message).replaceAll(/\s+/g, ' ').slice(0, MAX_REASON_LENGTH);
      resultFor(test).failures.push(`${test.fullTitle()}: ${reason}`);
    });
    runner.on('test end', (test) => {
      resultFor(test).seconds += (test.duration ?? 0) / 1000;
    });
    runner.on('hook end', (hook) => {
      resultFor(hook).seconds += (hook.duration ?? 0) / 1000;
      current.setupSeconds += (hook.duration ?? 0) / 1000;
    });
    runner.on('end', () => {
      const all = [...Object.values(results), ...(outside.failures.length > 0 ? [outside] : [])];
      writeFileSync(options.reporterOptions.output, JSON.stringify(all));
    });
  }
};
