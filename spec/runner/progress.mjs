// @ts-check
// Remembers what `npm test -- rest` has passed, so that an interrupted or failed run can continue.
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';

/** @import { Result } from './results.mjs' */

const VERSION = 1;

export class Progress {
  #path;

  /** @param {string} path the file with the progress */
  constructor(path) {
    this.#path = path;
  }

  /** @returns {Result[]} what has passed so far */
  read() {
    if (!existsSync(this.#path)) return [];
    const { version, results } = JSON.parse(readFileSync(this.#path, 'utf8'));
    return version === VERSION ? results : [];
  }

  /**
   * Stores a result if it has passed.
   * @param {Result} result
   * @param {string} commit the code that was tested
   */
  add(result, commit) {
    if (result.failures.length > 0 || result.passed === 0) return;
    const results = [...this.read(), { ...result, note: `earlier run, at ${commit}` }];
    mkdirSync(dirname(this.#path), { recursive: true });
    writeFileSync(`${this.#path}.new`, JSON.stringify({ version: VERSION, results }));
    renameSync(`${this.#path}.new`, this.#path);
  }

  clear() {
    rmSync(this.#path, { force: true });
  }
}
