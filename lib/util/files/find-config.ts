import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';

const NAMES = ['ts', 'mts', 'js', 'mjs', 'json'].map((suffix) => `ts-play.config.${suffix}`);

/** The configuration file in the folder itself. */
export function configIn(folder: string): string | undefined {
  return NAMES.map((name) => join(folder, name)).find((path) => existsSync(path));
}

/** The nearest configuration file in the folder or above. */
export function findConfig(from: string): string | undefined {
  const found = configIn(from);
  if (found !== undefined || dirname(from) === from) return found;
  return findConfig(dirname(from));
}
