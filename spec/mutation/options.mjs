// @ts-check
// Parses the command line of `npm run mutate`.
import { existsSync } from 'node:fs';
import { relative } from 'node:path';
import { parseArgs } from 'node:util';

const USAGE = 'usage: npm run mutate -- [DIRECTORY | FILE]… [--since COMMIT] [--count 150] [--seed 1]';
const PRODUCT = ['lib', 'roles', 'playbooks'];

/**
 * Paths are relative to the working directory, which must be the root of the clone.
 * @param {string[]} args
 * @param {NodeJS.ProcessEnv} env
 */
export function parseOptions(args, env) {
  try {
    const { values, positionals } = parseArgs({
      args,
      allowPositionals: true,
      options: {
        since: { type: 'string' },
        count: { type: 'string', default: '150' },
        seed: { type: 'string', default: env['SEED'] ?? '1' },
      },
    });
    const { since, count, seed } = values;
    if (!/^[1-9]\d*$/.test(count)) throw new Error(`--count must be a positive integer, not "${count}"`);
    const paths = positionals.map(productPath);
    return { paths: paths.length > 0 ? paths : PRODUCT, since, count: Number(count), seed };
  } catch (error) {
    throw new Error(`${error instanceof Error ? error.message : error}\n${USAGE}`);
  }
}

/** @param {string} word */
function productPath(word) {
  if (!existsSync(word)) throw new Error(`there is no file or directory ${word}`);
  const path = relative('.', word);
  if (!PRODUCT.some((directory) => `${path}/`.startsWith(`${directory}/`)))
    throw new Error(`${word} is not in one of these directories: ${PRODUCT.join(', ')}`);
  return path;
}
