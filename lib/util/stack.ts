import { readFileSync } from 'node:fs';
import { SourceMap, type SourceMapPayload } from 'node:module';
import { basename, dirname, extname, join, relative } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { currentStack, traced } from './caller.ts';
import { originalLine, recordCaller } from './files/build-folders.ts';
import { groupAdjacent } from './group-adjacent.ts';
import { keepingErrorFields, newJiti } from './jiti.ts';
import { packageRoot } from './package.ts';
import { nodeSyntax } from './tsconfig/node-syntax.ts';

/** A line of an error's stack that names a file. Lines and columns count from 1. */
interface Frame {
  readonly file: string;
  readonly line: number;
  readonly column: number;
}

const ENGINE = [join(packageRoot, 'dist', '/'), join(packageRoot, 'lib', '/')];
/** With `--enable-source-maps`, a stack names the sources. */
const LIBRARY = ['lib', 'roles', 'dist/lib', 'dist/roles', 'dist/bundle'].map((folder) =>
  join(packageRoot, folder, '/'),
);
/** By file: many hosts may fail at one place. */
const maps = new Map<string, SourceMap | undefined>();
/** What the loader writes before the first line of a module. */
const WRAPPER =
  '(async function (exports, require, module, __filename, __dirname, jitiImport, jitiESMResolve) { '.length;

/**
 * The folder of the file that called the library, by the stack: the playbook's or the role's. The working directory if
 * no other file is in it.
 */
export function callerFolder(): string {
  const caller = framesOf(currentStack()).find(({ file }) => !isEngine(file));
  if (caller === undefined) return process.cwd();
  recordCaller(caller.file);
  return dirname(caller.file);
}

/** Where in the user's own files an error was made, as far as its stack tells. */
export function ownPlace(error: Error): Frame | undefined {
  const frame = framesOf(error).find(({ file }) => !isEngine(file) && !file.includes('/node_modules/'));
  return frame && inSource(frame);
}

/** The nearest line of the user's own files in a stack, or else the line of the package that ts-play has called. */
export function ownLine(error: Pick<Error, 'stack'>): Pick<Frame, 'file' | 'line'> | undefined {
  const frames = framesOf(error);
  const end = frames.findIndex(({ file }, index) => index > 0 && isEngine(file));
  const callers = end < 0 ? frames : frames.slice(0, end);
  const frame = callers.find(({ file }) => !file.includes('/node_modules/')) ?? callers.at(-1);
  return frame && { file: frame.file, line: frame.line };
}

/** The file of the code that has called the library, also in a package; undefined if ts-play's own code has. */
export function callerFile(error: Pick<Error, 'stack'>): string | undefined {
  return synchronousFrames(error).find((frame) => !isLibrary(frame))?.file;
}

/** The line that is reading a property, unless it is in a copy of ts-play. @param called the function that the getter calls */
export function readingLine(called: (...args: never[]) => unknown): Pick<Frame, 'file' | 'line'> | undefined {
  // Getters and proxies pass a read on.
  const stack = stackLines(traced({}, called, 8)).replace(/^(?:\s+at (?:\w+\.)?get\b.*\n)+/, '');
  const [frame] = synchronousFrames({ stack });
  if (!frame || isLibrary(frame) || frame.file.includes('/node_modules/ts-play/')) return undefined;
  return { file: frame.file, line: frame.line };
}

/** Identifies the code that is calling the library, with the helper functions in between. It is the same in every checkout. */
export function callSite(): string {
  return callersIn(currentStack())
    .map(({ file, line, column }) => `${basename(file)}:${line}:${column}`)
    .join();
}

/** The line of the user's source that has called the library, or else the line of a package. */
export function callerLine(trace: Pick<Error, 'stack'> = {}): Pick<Frame, 'file' | 'line'> | undefined {
  const callers = callersIn(trace);
  const frame = callers.find(({ file }) => !file.includes('/node_modules/')) ?? callers[0];
  return frame && originalLine(frame.file, frame.line, frame.column);
}

function callersIn(trace: Pick<Error, 'stack'>): readonly Frame[] {
  const groups = groupAdjacent(synchronousFrames(trace), (frame) => String(isLibrary(frame)));
  return groups.find(([first]) => !isLibrary(first)) ?? [];
}

function synchronousFrames(error: Pick<Error, 'stack'>): readonly Frame[] {
  return framesOf({ stack: stackLines(error).replace(/^\s+at async [\s\S]*/m, '') });
}

/** Whether a file is part of ts-play. */
export function isLibrary({ file }: Pick<Frame, 'file'>): boolean {
  for (const folder of LIBRARY) if (file.startsWith(folder)) return true;
  return false;
}

/** The place in the user's files that has called a function, directly or through packages. Node.js's own calls, such as loading a package, have none. */
export function projectCaller(callee: CallableFunction): string | undefined {
  const trace = { stack: '' };
  Error.captureStackTrace(trace, callee);
  const stack = stackLines(trace).replace(
    /^\s+at (?:async |(?:.* \()?node:(?!crypto|internal\/crypto))[\s\S]*/m,
    '',
  );
  const isOurs = (file: string) => isEngine(file) || file.includes('/node_modules/jiti/');
  const frame = framesOf({ stack }).find(({ file }) => isOurs(file) || !file.includes('/node_modules/'));
  return frame && !isOurs(frame.file) ? `${relative('.', frame.file)}:${frame.line}` : undefined;
}

/** Whether an error was made by ts-play itself: its nearest file, other than those of Node, is one of ours. */
export function isEngineError(error: Pick<Error, 'stack'>): boolean {
  const [nearest] = framesOf(error);
  return nearest !== undefined && isEngine(nearest.file);
}

/** The lines of a stack alone, without the message. */
export function stackLines(error: Pick<Error, 'stack'>): string {
  const { stack } = error;
  const lines = typeof stack === 'string' ? stack.split('\n') : [];
  return lines.filter((line) => /^\s+at /.test(line)).join('\n');
}

function framesOf(error: Pick<Error, 'stack'>): readonly Frame[] {
  return stackLines(error)
    .split('\n')
    .flatMap((text) => {
      const found = /^at (?:.*? \()?((?:file:\/\/)?\/.*?):(\d+):(\d+)\)?$/.exec(text.trim());
      const [, path, line, column] = found ?? [];
      if (path === undefined || path.includes('<anonymous>')) return [];
      const file = path.startsWith('file:') ? fileURLToPath(path) : path;
      return [{ file, line: Number(line), column: Number(column) }];
    });
}

/** In a clone the program's own packages are next to it; the one that ends processes is commander. */
function isEngine(file: string): boolean {
  return ENGINE.some((folder) => file.startsWith(folder)) || file.includes('/node_modules/commander/');
}

/** The place as the user wrote it: the loader keeps the lines of a file, and takes types out of them. */
function inSource(frame: Frame): Frame {
  const { file, line, column } = frame;
  const map = maps.getOrInsertComputed(file, readSourceMap);
  if (map === undefined) return frame;
  const entry = map.findEntry(line - 1, column - 1 - (line === 1 ? WRAPPER : 0));
  // An entry of another line is only the nearest one before: the code has none of its own.
  if (!('originalLine' in entry) || entry.generatedLine !== line - 1) return frame;
  return { file, line: entry.originalLine + 1, column: entry.originalColumn + 1 };
}

/** What the loader made of a file; undefined for one that it does not transform. */
function readSourceMap(file: string): SourceMap | undefined {
  if (['.mjs', '.cjs'].includes(extname(file))) return undefined;
  try {
    const jiti = newJiti(pathToFileURL(file).href, {
      fsCache: false,
      interopDefault: false,
      sourceMaps: true,
      transformOptions: { babel: { plugins: [nodeSyntax] } },
    });
    const code = keepingErrorFields(() =>
      jiti.transform({
        filename: file,
        source: readFileSync(file, 'utf8'),
        ts: extname(file).includes('ts'),
        async: true,
      }),
    );
    const [, map = ''] =
      /\n\/\/# sourceMappingURL=data:application\/json;[^,]*base64,(\S+)\s*$/.exec(code) ?? [];
    return new SourceMap(JSON.parse(Buffer.from(map, 'base64').toString()) as SourceMapPayload);
  } catch {
    // No map can be had of what is no module of the loader: the place is then as Node says.
    return undefined;
  }
}
