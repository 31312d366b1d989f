import { globSource } from '../../../util/text/glob.ts';

/** Tests a name in a tree, as in `./a/b`. */
export type IsExcluded = (name: string, isDirectory: boolean) => boolean;

/** Compiles patterns of rsync. What is below an excluded directory is excluded, too. Throws for an invalid pattern. */
export function excluder(given: string | readonly string[] = []): IsExcluded {
  const patterns = [given].flat().map(compile);
  return (name, isDirectory) =>
    name !== '.' && patterns.some((pattern) => pattern.test(`${name.slice(1)}${isDirectory ? '/' : ''}`));
}

function compile(pattern: string): RegExp {
  const invalid = () =>
    new Error(`exclude: '${pattern}' is not a pattern such as '*.log', 'cache/' or '/tmp'`);
  if (/^(?:\/*$|!|\.\.?\/)/.test(pattern)) throw invalid();
  const body = globSource(pattern.replace(/^\/|\/$/g, ''), 'paths');
  try {
    // `a/*` must not match the directory `a/` itself.
    return new RegExp(
      `${pattern.startsWith('/') ? '^' : ''}/${body}(?<!/)${pattern.endsWith('/') ? '/' : '(?:/|$)'}`,
      'su',
    );
  } catch {
    throw invalid();
  }
}
