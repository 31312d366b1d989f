// @ts-check
// What `npm test -- full` has passed on one commit with one seed, so that it can run in parts.
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root, writeAtomically } from './files.mjs';

/** @import { Result } from './results.mjs' */

const VERSION = 4;
const FILE = join(root, '.ts-play/tests/full.json');
export const SEED = process.env['SEED'] ?? '1';

/** @param {Result} result */
export const isWholePass = ({ passed, skipped, failures }) =>
  passed > 0 && skipped === 0 && failures.length === 0;

export class Progress {
  commit = cleanCommit();
  /** @type {readonly Result[]} */
  passes = [];
  /** The queries that brokers have answered with data. @type {readonly string[]} */
  answered = [];

  /** @param {boolean} isResumed @throws Error if the checkout differs from its commit */
  constructor(isResumed) {
    const stored = isResumed && existsSync(FILE) ? JSON.parse(readFileSync(FILE, 'utf8')) : {};
    if (stored.version === VERSION && stored.commit === this.commit && stored.seed === SEED) {
      this.passes = stored.passes;
      this.answered = stored.answered;
    }
    this.#save();
  }

  /** Stores a result if all its tests have run and passed. @param {Result} result */
  add(result) {
    if (!isWholePass(result)) return;
    this.passes = [...this.passes, result];
    this.#save();
  }

  /** @param {readonly string[]} names */
  forget(names) {
    this.passes = this.passes.filter(({ name }) => !names.includes(name));
    this.#save();
  }

  /** @param {readonly string[]} ids */
  addAnswered(ids) {
    this.answered = [...new Set([...this.answered, ...ids])];
    this.#save();
  }

  #save() {
    writeAtomically(FILE, JSON.stringify({ version: VERSION, seed: SEED, ...this }));
  }
}

/** A new file at the top, such as the log of this run, is no change. */
function cleanCommit() {
  const changes = git('status', '--porcelain', '--', '.', ':!spec/last-runs.json')
    .split('\n')
    .filter((line) => !/^(\?\? [^/]+)?$/.test(line));
  if (changes.length > 0)
    throw new Error(
      `full tests a commit, but the checkout has changes: commit them, or run \`npm test -- all\`\n${changes.join('\n')}`,
    );
  return git('rev-parse', 'HEAD');
}

/** @param {string[]} args */
function git(...args) {
  const { status, stdout, stderr, error } = spawnSync('git', args, { cwd: root, encoding: 'utf8' });
  if (status !== 0)
    throw new Error(`full tests a commit, so run it in a git clone: ${error?.message ?? stderr.trim()}`);
  return stdout.trimEnd();
}
