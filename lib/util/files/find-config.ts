import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';

const NAMES = ['ts', 'mts', 'js', 'mjs', 'json'].map((suffix) => `ts-play.config.${suffix}`);

/** The nearest configuration file in the folder or above. */
export function findConfig(from: string): string | undefined {
  const found = NAMES.map((name) => join(from, name)).find((path) => existsSync(path));
  if (found !== undefined || dirname(from) === from) return found;
  return findConfig(dirname(from));
}
