import { readFileSync } from 'node:fs';
import type { Place } from '../util/errors.ts';
import { didYouMean } from '../util/text/nearest.ts';

/**
 * The place of an import whose module does not exist, and what to do about it; undefined for other errors.
 * @param file the file with the import
 * @param known modules that every playbook can import
 */
export function missingModule(
  thrown: unknown,
  file: string,
  known: readonly string[],
): { readonly where: Place; readonly next: string } | undefined {
  if (!(thrown instanceof Error)) return undefined;
  const [, name] = /^Cannot find (?:module|package) '([^']+)'/.exec(thrown.message) ?? [];
  if (name === undefined) return undefined;
  // The packages of npm have a name, or a scope and a name.
  const [, installed] = /^((?:@[\w.-]+\/)?[\w-][\w.-]*)(?:\/|$)/.exec(name) ?? [];
  return {
    where: placeOf(name, file),
    next:
      didYouMean(name, known) ??
      (installed === undefined
        ? 'correct the path'
        : `correct the name, or install it: npm install ${installed}`),
  };
}

function placeOf(name: string, file: string): Place {
  const lines = readFileSync(file, 'utf8').split('\n');
  const columns = lines.map((line) => Math.max(line.indexOf(`'${name}'`), line.indexOf(`"${name}"`)) + 1);
  const index = columns.findIndex((column) => column > 0);
  return index < 0 ? { file } : { file, line: index + 1, column: columns[index] };
}
