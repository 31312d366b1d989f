// @ts-check
// Selects the lines to mutate, and a sample of their mutants.
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { join } from 'node:path';

/** @import { Mutant } from './instrument.mjs' */
/** @typedef {Map<string, readonly (readonly [first: number, last: number])[]>} Lines ranges of lines by file */

/**
 * Returns all lines of the TypeScript files under the paths, or the lines in which the work tree differs from a commit.
 * @param {string} cwd the root of the repository
 * @param {readonly string[]} paths
 * @param {string} [since]
 * @returns {Lines}
 */
export function selectLines(cwd, paths, since) {
  const git = (/** @type {string[]} */ ...args) => {
    const { status, stdout, stderr, error } = spawnSync('git', [...args, '--', ...paths], {
      cwd,
      encoding: 'utf8',
      maxBuffer: 2 ** 28,
    });
    if (status !== 0) throw new Error(`git ${args[0]} failed: ${error?.message ?? stderr.trim()}`);
    return stdout;
  };
  const whole = git(
    'ls-files',
    '-z',
    '--others',
    '--exclude-standard',
    ...(since === undefined ? ['--cached'] : []),
  );
  /** @type {Lines} */
  const lines = new Map(whole.split('\0').map((file) => [file, [[1, Infinity]]]));
  if (since !== undefined) {
    const format = ['--unified=0', '--find-renames', '--no-prefix', '--no-color', '--no-ext-diff'];
    for (const patch of git('diff', ...format, '--end-of-options', since).split(/^diff --git /m)) {
      const hunks = [...patch.matchAll(/^@@ \S+ \+(\d+)(?:,([1-9]\d*))? @@/gm)];
      const file = /^\+\+\+ ([^\t\n]+)/m.exec(patch)?.[1];
      if (file && hunks.length > 0)
        lines.set(
          file,
          hunks.map(([, first, count = 1]) => [Number(first), Number(first) + Number(count) - 1]),
        );
    }
  }
  return new Map([...lines].filter(([file]) => file.endsWith('.ts') && existsSync(join(cwd, file))));
}

/**
 * Whether a mutant starts on a selected line.
 * @param {Mutant} mutant
 * @param {Lines} lines
 */
export function isSelected({ file, line }, lines) {
  return (lines.get(file) ?? []).some(([first, last]) => first <= line && line <= last);
}

/**
 * Every mutant has the same chance. Its rank does not depend on other files, so an edit changes little of a seed's sample.
 * @param {readonly Mutant[]} mutants
 * @param {number} count
 * @param {string} seed
 */
export function sample(mutants, count, seed) {
  const rankOf = (/** @type {Mutant} */ { file, line, column, original, replacement }) =>
    createHash('sha256').update([seed, file, line, column, original, replacement].join('\0')).digest();
  const ranked = mutants
    .map((mutant) => ({ mutant, rank: rankOf(mutant) }))
    .sort((a, b) => a.rank.compare(b.rank));
  const chosen = new Set(ranked.slice(0, count).map(({ mutant }) => mutant));
  return mutants.filter((mutant) => chosen.has(mutant));
}
