// @ts-check
// What `npm test -- full` has passed for one version with one seed, so that it can run in parts, and continue after a fix.
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { root, writeAtomically } from './files.mjs';
import { makeResult } from './results.mjs';

/** @import { Result } from './results.mjs' */

const FORMAT = 5;
/** A header, and one line for each spec or check that has passed. */
export const PROGRESS = 'spec/full-pass.ndjson';
const FILE = join(root, PROGRESS);
export const SEED = process.env['SEED'] ?? '1';

/** @param {Result} result */
export const isWholePass = ({ passed, skipped, failures }) =>
  passed > 0 && skipped === 0 && failures.length === 0;

export class Progress {
  commit = cleanCommit();
  /** @type {string} */
  release = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')).version;
  /** @type {readonly Result[]} */
  passes = [];
  /** The queries that brokers have answered with data. @type {readonly string[]} */
  answered = [];

  /** @param {boolean} isResumed @throws Error if the checkout differs from its commit */
  constructor(isResumed) {
    const lines = isResumed && existsSync(FILE) ? readFileSync(FILE, 'utf8').split('\n') : [];
    const [header, ...passes] = lines.filter(Boolean).map((line) => JSON.parse(line));
    if (header?.version === FORMAT && header.release === this.release && header.seed === SEED) {
      this.passes = passes.map((pass) => makeResult(pass.name, pass));
      this.answered = header.answered;
    }
    this.#save();
  }

  /** Stores a result if all its tests have run and passed. @param {Result} result */
  add(result) {
    if (!isWholePass(result)) return;
    this.passes = [...this.passes, { ...result, commit: this.commit.slice(0, 9) }];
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

  /** The next run starts a new pass. */
  end() {
    rmSync(FILE);
  }

  #save() {
    const header = { version: FORMAT, release: this.release, seed: SEED, answered: this.answered };
    const passes = this.passes.map(({ name, commit, passed, seconds, figures }) => ({
      name,
      commit,
      passed,
      seconds: Number(seconds.toFixed(1)),
      figures,
    }));
    writeAtomically(FILE, [header, ...passes].map((line) => `${JSON.stringify(line)}\n`).join(''));
  }
}

/** A new file at the top, such as the log of this run, is no change. */
function cleanCommit() {
  const changes = git('status', '--porcelain', '--', '.', ':!spec/last-runs.json', `:!${PROGRESS}`)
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
