// Where the playbook of a call of `run` is written. The command line and `runRequest` know the file from their arguments.

import { readFileSync, realpathSync, statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import type { Traced } from '../../../util/caller.ts';
import { orUndefined } from '../../../util/or-undefined.ts';
import { perRun } from '../../../util/run-scope.ts';
import { isLibrary, ownLine, stackLines } from '../../../util/stack.ts';

export interface PlaybookSource {
  readonly file: string;
  /** Tells the playbooks of one file apart. The default export has none. */
  readonly part?: string;
}

interface Line {
  readonly file: string;
  readonly line: number;
}

interface RunCall {
  readonly call: Traced;
  readonly definition: Traced | undefined;
  /** The option `playbookName`. */
  readonly label: string | undefined;
  readonly isNamed: boolean;
  source?: PlaybookSource | undefined;
}

/** Empty unless `run` has started the current run. */
export const runCall = perRun<{ given?: RunCall }>(() => ({}));

/** Undefined if no file is known, or if `playbookName` is a file or names a playbook that the program makes. */
export function playbookSource(isFile: (name: string) => boolean): PlaybookSource | undefined {
  const { given } = runCall();
  if (!given || isFile(given.label ?? '')) return undefined;
  const [call, definition] = [callers(given.call), callers(given.definition ?? {})];
  given.source ??= imported(call[0]) ?? written(definition.length > 0 ? definition : call, given.isNamed);
  const isLabeled = given.label && given.label !== 'playbook';
  return isLabeled && given.source?.part !== undefined ? undefined : given.source;
}

/** The user's lines in a stack, up to the module or the callback that has begun the call. */
function callers(trace: Traced): readonly Line[] {
  const frames = stackLines(trace)
    .replace(/^\s+at (?:async |(?:.* \()?node:)[\s\S]*/m, '')
    .split('\n')
    .flatMap((stack) => ownLine({ stack }) ?? []);
  const isOwn = (frame: Line) => !isLibrary(frame) && !frame.file.includes('/node_modules/');
  const rest = frames.slice(Math.max(0, frames.findIndex(isOwn)));
  const end = rest.findIndex((frame) => !isOwn(frame));
  return end < 0 ? rest : rest.slice(0, end);
}

function linesOf(file: string): readonly string[] {
  return orUndefined(() => readFileSync(file, 'utf8').split('\n')) ?? [];
}

/** The file whose default export the line passes to `run`. A plain object has no other sign of its file. */
function imported(call: Line | undefined): PlaybookSource | undefined {
  if (!call) return undefined;
  const lines = linesOf(call.file);
  const name = /^.*?\brun\(\s*(\w+)\s*,/.exec(lines.slice(call.line - 1).join('\n'))?.[1];
  const pattern = new RegExp(`\\bimport ${name}\\b[^'"]*from ['"](\\.[^'"]+)`);
  const path = name && pattern.exec(lines.join('\n'))?.[1];
  const file = path && orUndefined(() => realpathSync(resolve(dirname(call.file), path)));
  return file && statSync(file).isFile() ? { file } : undefined;
}

/** The outermost line decides the file, because several files may make their playbooks with one function. A named one is the same for all its callers. */
function written(chain: readonly Line[], isNamed: boolean): PlaybookSource | undefined {
  const outermost = chain.at(-1);
  if (!outermost) return undefined;
  const { file, line } = outermost;
  const lines = linesOf(file);
  const text = lines[line - 1] ?? '';
  const name = /\b(?:const|let|var) (\w+)/.exec(text)?.[1];
  const isExported = name && new RegExp(`export default ${name}\\b|\\b${name} as default`).test(lines.join());
  if (isExported || /export default|module\.exports =/.test(text)) return { file };
  const [innermost = outermost] = chain;
  return { file: isNamed ? innermost.file : file, part: statementOf(innermost) };
}

/** How a line begins, and how many earlier lines begin alike. Unlike its number, this survives most edits. */
function statementOf({ file, line }: Line): string {
  const starts = linesOf(file)
    .slice(0, line)
    .map((text) => text.replace(/\(.*/s, '').trim());
  return `${starts.at(-1)} ${starts.filter((start) => start === starts.at(-1)).length}`;
}
