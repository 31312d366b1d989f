import { lineAt } from '../../util/text/line-at.ts';
import { depthOf, type Fix } from './yaml-fixes.ts';

/** Quotes and brackets are closed within so many lines. */
const NEAR = 200;

/** The possible fixes that depend on other lines: indentation, and what is never closed. */
export function layoutFixes(lines: readonly string[], index: number): readonly Fix[] {
  return [
    ...belowValue(lines, index),
    ...unclosed(lines, index),
    ...firstOfMap(lines, index),
    ...indentation(lines, index),
  ];
}

/** A line that is indented below a key that has a value on its own line. */
function belowValue(lines: readonly string[], index: number): Fix[] {
  const above = lineAt(lines, index);
  const below = lines.findIndex((line, i) => i > index && isContent(line));
  const line = lineAt(lines, below);
  const [, key] = /^(\s*(?:-\s+)*[^\s:#][^:#]*:)\s+[^\s#]/.exec(above) ?? [];
  if (key === undefined || depthOf(line) <= depthOf(above)) return [];
  return [
    {
      index,
      column: depthOf(line) + 1,
      what: `this line is indented below line ${index + 1}, which has a value`,
      next: `indent it with ${spaces(depthOf(above))}, like line ${index + 1}, or remove the value there`,
      line: key,
      shown: below,
    },
  ];
}

/** Lines with a quote or a bracket that is never closed, the nearest first. */
function unclosed(lines: readonly string[], index: number): Fix[] {
  const found: Fix[] = [];
  for (let i = index; i >= Math.max(0, index - NEAR); i -= 1) {
    const line = lineAt(lines, i);
    const open = openAt(line);
    if (open === undefined) continue;
    const { at, closing } = open;
    found.push({
      index: i,
      column: at + 1,
      what: `the ${line.charAt(at)} is never closed`,
      next: `write ${closing.at(-1)} where the value ends`,
      line: line.slice(0, at) + (/^\s*$/.test(line.slice(0, at)) ? 'x:' : 'x'),
    });
  }
  return found;
}

/** The first quote or bracket that the line opens but doesn't close. */
function openAt(line: string): { at: number; closing: string } | undefined {
  const open: number[] = [];
  let quote = -1;
  for (let i = 0; i < line.length; i += 1) {
    const char = line.charAt(i);
    if (quote >= 0) {
      if (char === '\\' && line.charAt(quote) === '"') i += 1;
      else if (char === line.charAt(quote)) quote = -1;
    } else if (char === '#' && /^$|\s/.test(line.charAt(i - 1))) break;
    // Within a word, an apostrophe is no quote.
    else if (/["']/.test(char) && /^$|[\s,:[{(-]/.test(line.charAt(i - 1))) quote = i;
    else if (/[[{]/.test(char)) open.push(i);
    else if (/[\]}]/.test(char)) open.pop();
  }
  const at = quote >= 0 ? quote : (open[0] ?? -1);
  if (at < 0) return undefined;
  return { at, closing: { '[': ']', '{': '}' }[line.charAt(at)] ?? line.charAt(at) };
}

/** The only key above a line in its map, when the line has the more usual indentation of both. */
function firstOfMap(lines: readonly string[], index: number): Fix[] {
  const own = depthOf(lineAt(lines, index));
  const count = (depth: number) => lines.filter((line) => isContent(line) && depthOf(line) === depth).length;
  return levelsAbove(lines, index).flatMap(({ depth, like }) => {
    const before = lines.slice(0, like).findLast((line) => isContent(line) && depthOf(line) <= depth) ?? '';
    if (depth === own || depth === 0 || depthOf(before) === depth || count(own) <= count(depth)) return [];
    return {
      index: like,
      column: depth + 1,
      what: `the line is indented differently from line ${index + 1}, which is in the same map`,
      next: `indent the line with ${spaces(own)}, like line ${index + 1}`,
      line: ' '.repeat(own) + lineAt(lines, like).trimStart(),
    };
  });
}

/** The line with the indentation of each line above that it could belong to, the most similar one first. */
function indentation(lines: readonly string[], index: number): Fix[] {
  const line = lineAt(lines, index);
  const own = depthOf(line);
  const next = lines.find((each, i) => i > index && isContent(each)) ?? '';
  const levels = levelsAbove(lines, index)
    // What is nested below the line stays there.
    .filter(({ depth }) => depth !== own && (depthOf(next) <= own || depthOf(next) > depth))
    .sort((a, b) => Math.abs(a.depth - own) - Math.abs(b.depth - own));
  const [nearest] = levels;
  const best = levels.filter(({ depth }) => Math.abs(depth - own) === Math.abs((nearest?.depth ?? 0) - own));
  const advice = best.map(({ depth, like }) => `with ${spaces(depth)}, like line ${like + 1}`).join(', or ');
  return levels.map(({ depth }) => ({
    index,
    column: own + 1,
    what: 'the indentation matches no line above',
    next: `indent the line ${advice}`,
    line: ' '.repeat(depth) + line.trimStart(),
  }));
}

/** The indentation of the keys that are open at a line, each with the last line that has it. */
function levelsAbove(lines: readonly string[], index: number): { depth: number; like: number }[] {
  const levels: { depth: number; like: number }[] = [];
  let least = Number.POSITIVE_INFINITY;
  for (let i = index - 1; i >= 0 && least > 0; i -= 1) {
    const above = lineAt(lines, i);
    if (!isContent(above) || depthOf(above) >= least) continue;
    least = depthOf(above);
    levels.push({ depth: least, like: i });
  }
  return levels;
}

function spaces(count: number): string {
  return count === 0 ? 'no spaces' : `${count} space${count === 1 ? '' : 's'}`;
}

function isContent(line: string): boolean {
  return !/^\s*(?:#.*)?$/.test(line);
}
