import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { ancestors } from './ancestors.ts';

const NAMES = ['ts', 'mts', 'js', 'mjs', 'json'].map((suffix) => `ts-play.config.${suffix}`);

/** The configuration file in the folder itself. */
export function configIn(folder: string): string | undefined {
  return NAMES.map((name) => join(folder, name)).find((path) => existsSync(path));
}

/** The nearest configuration file in the folder or above. */
export function findConfig(from: string): string | undefined {
  return ancestors(from).values().map(configIn).find(Boolean);
}
