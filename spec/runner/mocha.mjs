// @ts-check
// Runs spec files with Mocha, and measures each file.
import { join } from 'node:path';
import { getAnsible } from './get-ansible.mjs';
import { getChromium } from './get-chromium.mjs';
import { getErlang } from './get-erlang.mjs';
import { getPrometheus } from './get-prometheus.mjs';
import { getShellcheck } from './get-shellcheck.mjs';
import { getShells } from './get-shells.mjs';
import { getSshd } from './get-sshd.mjs';
import { getSudo } from './get-sudo.mjs';
import './source-maps.mjs';
import { compiledPath, needsHosts, root, sourcePath, specName } from './files.mjs';
import { makeResult, recordSkip, timeLine } from './results.mjs';

/** @import { Result } from './results.mjs' */

const MAX_REASON_LENGTH = 500;

/**
 * With several jobs, each file shows its output when it has ended.
 * @param {readonly string[]} files
 * @param {{ jobs?: number }} options
 * @returns {Promise<Result[]>}
 */
export async function runMocha(files, { jobs = 1 } = {}) {
  getPrograms(files);
  // A fresh clone has no packages yet when this module is loaded.
  const { default: Mocha } = await import('mocha');
  const parallel = jobs > 1 && files.length > 1;
  const require = ['source-maps.mjs', 'root-hooks.mjs'].map((name) => join(root, 'spec/runner', name));
  const mocha = new Mocha({ timeout: 300_000, reporter: 'spec', forbidOnly: true, parallel, jobs, require });
  for (const file of files) mocha.addFile(compiledPath(file));
  if (!parallel) await mocha.loadFilesAsync();
  /** @type {Map<string, Result>} */
  const results = new Map();
  await new Promise((resolve) => collect(mocha.run(resolve), results));
  for (const result of results.values()) console.log(timeLine(result));
  return [...results.values()];
}

/**
 * @param {Mocha.Runner} runner
 * @param {Map<string, Result>} results by file
 */
function collect(runner, results) {
  const resultOf = (/** @type {Mocha.Runnable} */ { file }) => {
    const name = file ? sourcePath(file) : 'outside of a test';
    const result = results.get(name) ?? makeResult(name);
    results.set(name, result);
    return result;
  };
  const secondsOf = (/** @type {Mocha.Runnable} */ { duration }) => (duration ?? 0) / 1000;
  runner.on('pass', (test) => {
    resultOf(test).passed += 1;
    resultOf(test).seconds += secondsOf(test);
  });
  runner.on('fail', (test, error) => {
    // The lines after the first one have the actual and the expected value.
    const reason = String(error?.message ?? error)
      .replaceAll(/\s+/g, ' ')
      .slice(0, MAX_REASON_LENGTH);
    resultOf(test).failures.push(`${test.fullTitle()}: ${reason}`);
    resultOf(test).seconds += secondsOf(test);
  });
  runner.on('pending', (test) => recordSkip(resultOf(test), test.fullTitle()));
  runner.on('hook end', (hook) => {
    resultOf(hook).seconds += secondsOf(hook);
    resultOf(hook).setupSeconds += secondsOf(hook);
  });
}

/**
 * Provides the programs that the specs need and that this machine may lack.
 * @param {readonly string[]} files
 */
export function getPrograms(files) {
  const names = files.map(specName);
  if (names.includes('browser')) getChromium(root);
  if (names.includes('alerts') || names.includes('fronts')) getPrometheus(root);
  // Labs install system packages anyway. The specs without hosts are skipped instead, which only CI forbids.
  if (names.includes('task-types') || process.env['CI']) getAnsible();
  if (files.every(needsHosts)) return;
  for (const get of [getSshd, getSudo, getShells, getShellcheck, getErlang]) get(root);
}
