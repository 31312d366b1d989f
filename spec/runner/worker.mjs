// @ts-check
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync, readFileSync } from 'node:fs';
import { makeResult } from './results.mjs';

/** @import { Tier } from '../tiers.mjs' */
/** @import { Result } from './results.mjs' */

/** A process that runs one spec file after another. */
export class Worker {
  #child;
  #exit;
  #log;
  #printedBytes = 0;

  /**
   * @param {NodeJS.ProcessEnv} env additional variables
   * @param {string} [log] receives the output, which is printed after each spec file instead of at once
   */
  constructor(env, log) {
    const output = log === undefined ? 'inherit' : openSync(log, 'w');
    this.#log = log;
    this.#child = fork(new URL('./mocha.mjs', import.meta.url), {
      env: { ...process.env, ...env },
      stdio: ['ignore', output, output, 'ipc'],
    });
    this.#exit = once(this.#child, 'exit');
    if (output !== 'inherit') closeSync(output);
  }

  /**
   * Runs those tests of a file whose first tier is one of `tiers`.
   * @param {string} file
   * @param {readonly Tier[]} tiers
   * @returns {Promise<Result>}
   */
  async run(file, tiers) {
    // Sending fails only if the process has ended, which the result reports.
    this.#child.send({ file, tiers }, () => {});
    const result = await Promise.race([
      once(this.#child, 'message').then(([message]) => message),
      this.#exit.then(([code, signal]) =>
        makeResult(file, { failures: [`ended without a result (${signal ?? `exit code ${code}`})`] }),
      ),
    ]);
    if (this.#log !== undefined) {
      const output = readFileSync(this.#log);
      console.log(output.subarray(this.#printedBytes).toString().trimEnd());
      this.#printedBytes = output.length;
    }
    return result;
  }

  async end() {
    if (this.#child.connected) this.#child.disconnect();
    await this.#exit;
  }
}
