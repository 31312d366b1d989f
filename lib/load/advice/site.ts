import { readFileSync } from 'node:fs';
import type { Place } from '../../util/errors.ts';
import { orUndefined } from '../../util/or-undefined.ts';
import { positionOf, scan } from '../../util/text/literals.ts';

/** The code at the place of a type error. */
export interface Site {
  /** The function in whose arguments it is. */
  readonly call: string;
  /** Whether it is behind the first argument. */
  readonly isLater: boolean;
  /** The key or the name that begins there. */
  readonly key: string;
  /** The object whose property it is, as `vars` in `vars.port`. */
  readonly owner: string;
  /** The code from there to the end of the value, without the content of texts. */
  readonly code: string;
  /** The same as it is written. */
  readonly text: string;
  /** The place of an index in `code`. */
  placeOf(index: number): Place;
}

const DEPTH: Readonly<Record<string, number>> = { '(': 1, '[': 1, '{': 1, ')': -1, ']': -1, '}': -1 };

/** Returns a function that finds sites, and reads each file once. A file that is missing has empty ones. */
export function sites(): (where: Place) => Site {
  const files = new Map<string, { readonly source: string; readonly code: string }>();
  return ({ file = '', line = 1, column = 1 }) => {
    const known = files.getOrInsertComputed(file, () => read(file));
    const { source, code } = known;
    const at = source.split('\n', line - 1).reduce((sum, each) => sum + each.length + 1, column - 1);
    const end = endOfValue(code, at);
    return {
      ...callAround(code, at),
      key: /^['"]?([\w$]*)/.exec(source.slice(at, end))?.[1] ?? '',
      owner: /([\w$]+)\??\.$/.exec(code.slice(Math.max(0, at - 80), at))?.[1] ?? '',
      code: code.slice(at, end),
      text: source.slice(at, end),
      placeOf: (index) => ({ file, ...positionOf(source, at + index) }),
    };
  };
}

function read(file: string): { readonly source: string; readonly code: string } {
  const source = orUndefined(() => readFileSync(file, 'utf8'))?.replace(/^\ufeff/, '') ?? '';
  return { source, code: scan(source).code };
}

function endOfValue(code: string, from: number): number {
  let depth = 0;
  for (let at = from; at < code.length; at += 1) {
    depth += DEPTH[code[at] ?? ''] ?? 0;
    if (depth < 0 || (depth === 0 && /[,;]/.test(code[at] ?? ''))) return at;
  }
  return code.length;
}

function callAround(code: string, from: number): Pick<Site, 'call' | 'isLater'> {
  let [depth, isLater] = [0, false];
  for (let at = Math.min(from, code.length) - 1; at >= 0; at -= 1) {
    depth -= DEPTH[code[at] ?? ''] ?? 0;
    isLater ||= depth === 0 && code[at] === ',';
    if (depth >= 0) continue;
    const call = code[at] === '(' ? /[\w$]+$/.exec(code.slice(Math.max(0, at - 80), at))?.[0] : undefined;
    if (call !== undefined) return { call, isLater };
    [depth, isLater] = [0, false];
  }
  return { call: '', isLater: false };
}
