// Compiled code has two folders: the output folder and the source folder. A stack trace names one or the other, depending on
// --enable-source-maps, while templates and defaults may be in either.

import { readFileSync } from 'node:fs';
import { SourceMap, type SourceMapPayload } from 'node:module';
import { dirname } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { orUndefined } from '../or-undefined.ts';

/** By the folder of a caller: the files of the call stack, without source maps applied. */
const stacks = new Map<string, readonly string[]>();
const bundles = new Set<string>();
const counterparts = new Map<string, string | undefined>();

/** Records what {@link counterpartOf} needs. @param file a file in the current stack trace */
export function recordCaller(file: string): void {
  if (stacks.has(dirname(file))) return;
  const { prepareStackTrace, stackTraceLimit } = Error;
  Error.stackTraceLimit = 20;
  Error.prepareStackTrace = (_, sites) => sites.map((site) => site.getFileName()).join('\n');
  stacks.set(dirname(file), String(new Error().stack).split('\n'));
  Object.assign(Error, { prepareStackTrace, stackTraceLimit });
}

/** The source folder for a caller's output folder, and the reverse; undefined without a source map. */
export function counterpartOf(folder: string): string | undefined {
  const files = stacks.get(folder);
  if (files !== undefined && !counterparts.has(folder)) {
    const compiled = [...new Set(files)].filter(
      (file) => /\.[cm]?js$/.test(file) && !file.includes('/dist/bundle/'),
    );
    const pair = compiled.map(foldersOf).find((folders) => folders.includes(folder));
    counterparts.set(
      folder,
      pair?.find((each) => each !== folder),
    );
  }
  return counterparts.get(folder);
}

/** What to do about a missing file. Without source maps, the folder of a bundle stands for those of its sources. */
export function adviceForMissing(path: string): string {
  const isBundled = [...bundles].some((folder) => path.startsWith(`${folder}/`));
  return `check the path${isBundled ? ', or start Node.js with --enable-source-maps to find the sources of a bundle' : ''}`;
}

function foldersOf(compiled: string): readonly string[] {
  const url = compiled.startsWith('file:') ? new URL(compiled) : pathToFileURL(compiled);
  const { sources = [] } = linkedMap(url) ?? {};
  if (sources.length > 1 && !process.sourceMapsEnabled) bundles.add(dirname(fileURLToPath(url)));
  return sources.length === 1 ? [fileURLToPath(url), ...sources].map(dirname) : [];
}

/** The line in the source of a compiled file. A file without a source map is its own source. */
export function originalLine(file: string, line: number, column: number): { file: string; line: number } {
  const map = linkedMap(pathToFileURL(file));
  const entry = map && orUndefined(() => new SourceMap(map).findEntry(line - 1, column - 1));
  if (!entry || !('originalSource' in entry) || !entry.originalSource) return { file, line };
  return { file: entry.originalSource, line: entry.originalLine + 1 };
}

type LinkedMap = Omit<SourceMapPayload, 'sources'> & { sources: string[] };

/** The source map that a file links to, with absolute paths. Packages are often published without their maps. */
function linkedMap(url: URL): LinkedMap | undefined {
  return orUndefined(() => {
    const [, link] = /\/\/# sourceMappingURL=(\S+)\s*$/.exec(readFileSync(url, 'utf8')) ?? [];
    if (link === undefined) return undefined;
    const [, inline] = link.split(';base64,');
    const base = inline === undefined ? new URL(link, url) : url;
    const text = inline === undefined ? readFileSync(base) : Buffer.from(inline, 'base64');
    const map = JSON.parse(String(text)) as LinkedMap;
    const pathOf = (source: string) => fileURLToPath(new URL((map.sourceRoot ?? '') + source, base));
    return { ...map, sources: map.sources.map(pathOf) };
  });
}
