import { isError, type Place } from '../util/errors.ts';
import { findPlace } from '../util/files/source-places.ts';
import { didYouMean } from '../util/text/nearest.ts';
import type { TsconfigLookup } from '../util/tsconfig/read.ts';

/**
 * The place of an import whose module does not exist, and what to do about it; undefined for other errors.
 * @param file the file with the import
 * @param known modules that every playbook can import
 */
export function missingModule(
  thrown: unknown,
  file: string,
  known: readonly string[],
  lookup: TsconfigLookup,
): { readonly where: Place; readonly next: string } | undefined {
  if (!isError(thrown)) return undefined;
  const [, name] = /^Cannot find (?:module|package) '([^']+)'/.exec(thrown.message) ?? [];
  if (name === undefined) return undefined;
  // The packages of npm have a name, or a scope and a name.
  const [, installed] = /^((?:@[\w.-]+\/)?[\w-][\w.-]*)(?:\/|$)/.exec(name) ?? [];
  const asOperation = name.replace('/roles/', '/operations/');
  const indexIn = (line: string) => Math.max(line.indexOf(`'${name}'`), line.indexOf(`"${name}"`));
  return {
    where: findPlace([file], indexIn) ?? { file },
    next:
      // The name of an operation is nearer to that of a role than to its own.
      didYouMean(known.includes(asOperation) ? asOperation : name, known) ??
      aliasAdvice(name, lookup) ??
      (installed === undefined
        ? 'correct the path'
        : `correct the name, or install it: npm install ${installed}`),
  };
}

function aliasAdvice(name: string, { tsconfig, problem }: TsconfigLookup): string | undefined {
  if (/^[./]/.test(name)) return undefined;
  if (problem !== undefined) return `install it, or correct tsconfig.json if it is an alias; ${problem}`;
  const pattern = Object.keys(tsconfig?.options.paths ?? {}).find(
    (each) => each === name || (each.indexOf('*') > 0 && name.startsWith(each.slice(0, each.indexOf('*')))),
  );
  if (pattern !== undefined) return `correct the path, or the alias "${pattern}" of ${tsconfig?.path}`;
  if (!/^[@~]\//.test(name)) return undefined;
  return `add the alias to "paths" in ${tsconfig?.path ?? 'a tsconfig.json beside or above this file'}`;
}
