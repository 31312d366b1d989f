// @ts-check
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, existsSync, openSync, readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { temporaryDirectory } from './files.mjs';
import { makeResult } from './results.mjs';
import { grepPattern } from './tiers.mjs';

/** @import { Result } from './results.mjs' */

const MOCHA = [
  'node_modules/mocha/bin/mocha.js',
  ...['--no-config', '--exit', '--forbid-only', '--timeout=300000'],
  ...['--require=./spec/runner/hooks.mjs', '--reporter=./spec/runner/reporter.cjs'],
];
/** One worker more than there are cores, because specs wait for timers and other processes. */
const PARALLEL = ['--parallel', `--jobs=${availableParallelism() + 1}`];

/** The name of the result for a failure that belongs to no file. */
export const NO_FILE = 'Mocha';

const directory = temporaryDirectory();
let runs = 0;

/**
 * Runs the tests whose first tier is one of `tiers`. Several files run in parallel.
 * @param {readonly string[]} files
 * @param {readonly import('./tiers.mjs').Tier[]} tiers
 * @param {NodeJS.ProcessEnv} [env] additional variables
 * @param {string} [log] receives the output, which is then printed at the end
 * @returns {Promise<Result[]>} one for each file, and one for any failures that belong to no file
 */
export async function runMocha(files, tiers, env = {}, log = undefined) {
  const path = join(directory, `${++runs}.json`);
  const output = log === undefined ? 'inherit' : openSync(log, 'w');
  const options = [`--grep=${grepPattern(tiers)}`, `--reporter-option=output=${path}`];
  const child = spawn(
    process.execPath,
    [...MOCHA, ...options, ...(files.length > 1 ? PARALLEL : []), ...files],
    { env: { ...process.env, ...env }, stdio: ['ignore', output, output] },
  );
  const interrupt = () => child.kill('SIGINT');
  process.on('exit', interrupt);
  const [code, signal] = await once(child, 'exit');
  process.off('exit', interrupt);
  if (output !== 'inherit') closeSync(output);
  if (log !== undefined) console.log(readFileSync(log, 'utf8').trimEnd());

  /** @type {Result[]} */
  const results = existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')) : [];
  for (const file of files.filter((each) => !results.some(({ name }) => name === each))) {
    const reason = `it has crashed, or declares no test for ${tiers.join(' or ')}`;
    results.push(makeResult(file, { failures: [`ended without a result: ${reason}`] }));
  }
  if (code !== 0 && results.every(({ failures }) => failures.length === 0))
    results.push(makeResult(NO_FILE, { failures: [signal ?? `exit code ${code}`] }));
  return results;
}
