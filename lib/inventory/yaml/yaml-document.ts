import { type Document, isCollection, isScalar, LineCounter, type Node, parseDocument, visit } from 'yaml';
import { inputError, type Place } from '../../util/errors.ts';
import { checkYamlLimits } from '../../util/yaml-limits.ts';
import { combineMistakes } from '../mistakes.ts';
import { noBreakSpace, refuseCarriageReturns, refuseFence } from '../sources/pasted-text.ts';
import { jsonTree } from './json-tree.ts';
import { YAML_OPTIONS, yamlMistakes } from './yaml-mistakes.ts';

/** A text with its syntax tree. */
interface Parsed {
  readonly text: string;
  readonly doc: Document.Parsed;
  at(offset: number): Place;
}

/** Each value that is indented afterwards costs a parse of the file. */
const MOST_INDENTED = 200;
/** Quoted text, comments and brackets. */
const TOKENS = /(?<!\w)(?:"(?:[^"\\]|\\[\s\S])*"|'(?:[^']|'')*')|\s#.*|[[\]{}]/g;
/** A no-break space in the indentation, after a dash, or next to the colon of a key. */
const NO_BREAK = /^[ -]*\u00a0|^ *[\w.-]+(?:\u00a0(?=:)|:\u00a0)/gm;

/** Parses YAML as leniently as Ansible. @throws PlayError `input` with the cause of a syntax error */
export function parseYaml(text: string, file: string): Pick<Parsed, 'at'> & { readonly root: Node | null } {
  checkYamlLimits(text, file);
  const root = jsonTree(text);
  if (root) {
    const lines = new LineCounter();
    lines.addNewLine(0);
    for (const { index } of text.matchAll(/\n/g)) lines.addNewLine(index + 1);
    return { root, at: placesIn(lines, file) };
  }
  const first = parseChecked(text, file);
  const parsed = withIndentedValues(first, file);
  const isValid = parsed.doc.errors.length === 0;
  if (!isValid || !text.trimEnd().includes('\n')) refuseCarriageReturns(text, file);
  if (!isValid) refuseFence(text, file);
  if (text.includes('\u00a0')) refuseNoBreakSpace(parsed, file);
  if (isValid) return { root: parsed.doc.contents, at: parsed.at };
  refuseJsonComment(first);
  throw combineMistakes(yamlMistakes(parsed.text, file));
}

function parse(text: string, file: string): Parsed {
  checkYamlLimits(text, file);
  return parseChecked(text, file);
}

function parseChecked(text: string, file: string): Parsed {
  const lineCounter = new LineCounter();
  return {
    text,
    doc: parseDocument(text, { ...YAML_OPTIONS, lineCounter }),
    at: placesIn(lineCounter, file),
  };
}

function placesIn(lines: LineCounter, file: string): Parsed['at'] {
  return (offset) => {
    const { line, col } = lines.linePos(offset);
    return { file, line: Math.max(line, 1), column: Math.max(col, 1) };
  };
}

/** Ansible accepts values in quotes or brackets whose further lines are not indented. Indenting them keeps their meaning. */
function withIndentedValues(first: Parsed, file: string): Parsed {
  let parsed = first;
  for (let turn = 0; turn < MOST_INDENTED && parsed.doc.errors.length > 0; turn += 1) {
    const [start, end] = cutValue(parsed) ?? [];
    if (start === undefined) break;
    const { text } = parsed;
    const value = text.slice(start, end).replaceAll('\n', `\n${' '.repeat(parsed.at(start).column ?? 1)}`);
    const next = parse(text.slice(0, start) + value + text.slice(end), file);
    if (next.doc.errors.some(({ pos: [offset] }) => offset <= start + value.length)) break;
    parsed = next;
  }
  return parsed;
}

/** The range of the first value that the parser has ended before its closing quote or bracket. */
function cutValue({ text, doc }: Parsed): readonly [start: number, end: number] | undefined {
  let found: [number, number] | undefined;
  visit(doc, (_, node) => {
    if (!((isScalar(node) && node.type?.startsWith('QUOTE')) || (isCollection(node) && node.flow)))
      return undefined;
    const [start = 0, parsedEnd = 0] = node.range ?? [];
    const end = start + closedLength(text.slice(start));
    if (end <= parsedEnd) return visit.SKIP;
    found = [start, end];
    return visit.BREAK;
  });
  return found;
}

/** The length of the value in quotes or brackets that a text begins with; 0 if it is never closed. */
function closedLength(text: string): number {
  let depth = 0;
  for (const { 0: token, index } of text.matchAll(TOKENS)) {
    if (depth === 0 && index > 0) break;
    if ('[{'.includes(token)) depth += 1;
    if (']}'.includes(token)) depth -= 1;
    if (depth === 0) return index + token.length;
  }
  return 0;
}

/** In a value, it is text. Elsewhere it is a syntax error, or worse, part of a name. */
function refuseNoBreakSpace({ text, doc, at }: Parsed, file: string): void {
  const literal: (readonly number[])[] = [];
  visit(doc, {
    Scalar(_, { type, range }) {
      if (type !== 'PLAIN' && range) literal.push(range);
    },
  });
  const find = (pattern: RegExp) =>
    [...text.matchAll(pattern)]
      .map(({ 0: match, index }) => index + match.length - 1)
      .find((offset) => !literal.some(([start = 0, end = 0]) => start <= offset && offset < end));
  const isCause =
    doc.errors.length > 0 && parse(text.replaceAll('\u00a0', ' '), file).doc.errors.length === 0;
  const offset =
    find(NO_BREAK) ?? find(/":\u00a0/g) ?? (isCause ? find(/^[^#\n\u00a0]*\u00a0/gm) : undefined);
  if (offset !== undefined) throw noBreakSpace(at(offset));
}

function refuseJsonComment({ text, at }: Parsed): void {
  const offset = /^\s*[{/]/.test(text) ? text.search(/(?<=^|\s)\/[/*]/) : -1;
  if (offset >= 0)
    throw inputError('JSON and YAML have no comments with // or /*', {
      where: at(offset),
      next: 'remove the comment',
    });
}
