// Node.js never reloads a module that it has imported itself, so a long-lived process can hold an old version of a JavaScript file.
import { readFileSync, statSync } from 'node:fs';
import { createRequire } from 'node:module';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { Jiti } from 'jiti';
import { inputError } from '../util/errors.ts';
import { orUndefined } from '../util/or-undefined.ts';
import { withBabel } from '../util/tsconfig/transpile.ts';
import { loader } from './loader.ts';

const loadedTexts = new Map<string, string>();
/** The files that each file imports, as of its loaded text. */
const imports = new Map<string, readonly string[]>();

/** Whether a file differs from the version that this process imported first. */
export function isEdited(file: string): boolean {
  const text = readFileSync(file, 'utf8');
  const mayDiffer = () => !loader().isOneShot && statSync(file).ctimeMs > performance.timeOrigin;
  const loaded = loadedTexts.getOrInsertComputed(
    file,
    () => (mayDiffer() && orUndefined(() => compiledText(file))) || text,
  );
  return loaded.trim() !== text.trim();
}

/**
 * Checks the files that Node.js was asked to import, and everything that they import.
 * @param fresh the files that the run has evaluated itself
 * @param isOfUser false for the files of packages, which are not followed
 * @throws PlayError `input` if the process holds an old version of a file
 */
export function rejectOutdated(
  jiti: Jiti,
  imported: readonly string[],
  fresh: ReadonlySet<string>,
  isOfUser: (file: string) => boolean,
): void {
  // The set grows in the loop.
  const files = new Set(loader().isOneShot ? [] : imported);
  for (const file of files) {
    if (!isOfUser(file)) continue;
    if (isEdited(file) && !fresh.has(file))
      throw inputError(`${file} has changed since this process imported it`, {
        code: 'outdated-module',
        where: { file },
        why: 'Node.js cannot reload a JavaScript module, so the run would mix old and new code',
        next: 'restart the process, or convert the file and the files that import it to TypeScript',
      });
    for (const each of imports.getOrInsertComputed(file, () => importsOf(jiti, file))) files.add(each);
  }
}

/** The text that V8 has compiled for a file, if the program imported the file before its first run. */
function compiledText(file: string): string | undefined {
  // Ending a debugger session would delete the branch counters of a program that measures its coverage.
  if ('NODE_V8_COVERAGE' in process.env) return undefined;
  const { Session }: typeof import('node:inspector') = createRequire(import.meta.url)('node:inspector');
  const session = new Session();
  const found: { id?: string; text?: string } = {};
  const url = pathToFileURL(file).href;
  session.connect();
  try {
    // A session in the same thread calls its listeners and callbacks synchronously.
    session.on('Debugger.scriptParsed', ({ params }) => {
      if (params.url === url) found.id ??= params.scriptId;
    });
    session.post('Debugger.enable');
    if (found.id !== undefined)
      session.post('Debugger.getScriptSource', { scriptId: found.id }, (_, result) => {
        found.text = result?.scriptSource;
      });
  } finally {
    session.disconnect();
  }
  return found.text;
}

/** The files that a JavaScript file names in `import`, `export … from`, `import()` and `require()`. */
function importsOf(jiti: Jiti, filename: string): readonly string[] {
  const specifiers: unknown[] = [];
  if (/\.[cm]?js$/.test(filename))
    withBabel({ filename, source: readFileSync(filename, 'utf8'), async: true }, (node) => {
      const { source, callee, arguments: [first] = [] }: ImportNode = node;
      const isCall = callee?.type === 'Import' || callee?.name === 'require';
      specifiers.push((isCall ? first : source)?.value);
    });
  const options = { parentURL: pathToFileURL(filename) };
  return specifiers.flatMap((name) =>
    typeof name === 'string' ? (orUndefined(() => fileURLToPath(jiti.esmResolve(name, options))) ?? []) : [],
  );
}

/** The fields of Babel's nodes that can name a module. */
interface ImportNode {
  readonly type: string;
  readonly source?: { readonly value?: unknown } | null;
  readonly callee?: { readonly type: string; readonly name?: string };
  readonly arguments?: readonly { readonly value?: unknown }[];
}
