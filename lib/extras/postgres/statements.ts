// Splits a user's SQL into statements, and binds its values. psql 13 can't send parameters, and most DDL accepts none.
import { Secret } from '../../index.ts';
import { literal } from './sql.ts';

/** A value for `$1`, `$2` and so on. A list is an array, as in `id = ANY($1)`. */
export type PostgresValue = string | number | bigint | boolean | null | Secret | readonly PostgresValue[];

export interface Statement {
  /** The statement with its values. */
  readonly text: string;
  /** Its words outside of strings and comments, in lower case and separated by spaces. */
  readonly words: string;
  readonly parameters: readonly number[];
  readonly hasSecret: boolean;
}

const LETTER = 'A-Za-z_\\u0080-\\uffff';
const QUOTED = String.raw`'(?:[^'\\]|\\[^]|'')*'`;
/** As the server reads SQL with `standard_conforming_strings`. A string continues in another after a line break. */
const TOKEN = new RegExp(
  [
    String.raw`--[^\r\n]*`,
    String.raw`[eE]${QUOTED}(?:(?:[ \t\f]|--[^\r\n]*(?=[\r\n]))*[\r\n](?:\s|--[^\r\n]*[\r\n])*${QUOTED})*`,
    `'[^']*'|"[^"]*"`,
    String.raw`(\$(?:[${LETTER}][\d${LETTER}]*)?\$)[^]*?\1`,
    String.raw`\$\d+`,
    String.raw`(?![eE]')[${LETTER}][\d$${LETTER}]*`,
    `[^'"$eE]`,
  ].join('|'),
  'y',
);

/** Block comments nest. */
function commentAt(sql: string, start: number): string | undefined {
  let depth = 0;
  for (const { 0: mark, index } of sql.slice(start).matchAll(/\/\*|\*\//g)) {
    depth += mark === '/*' ? 1 : -1;
    if (depth === 0) return sql.slice(start, start + index + 2);
  }
  return undefined;
}

function* tokensOf(sql: string, argument: string): Generator<string> {
  for (let at = 0; at < sql.length;) {
    TOKEN.lastIndex = at;
    const token = sql.startsWith('/*', at) ? commentAt(sql, at) : TOKEN.exec(sql)?.[0];
    if (token === undefined || token === '\\') {
      const line = sql.slice(0, at).split('\n').length;
      throw new Error(
        token
          ? `line ${line} of ${argument} has a backslash outside a string: write SQL, not a command of psql`
          : `line ${line} of ${argument} opens a string, name or comment that never ends: close it`,
      );
    }
    yield token;
    at += token.length;
  }
}

function textOf(value: PostgresValue | undefined, name: string): string {
  const plain = value instanceof Secret ? value.reveal() : value;
  if (Array.isArray(plain))
    return `{${plain.map((each: PostgresValue) => {
      if (each === null) return 'NULL';
      const text = textOf(each, name);
      return Array.isArray(each) ? text : `"${text.replaceAll(/["\\]/g, '\\$&')}"`;
    })}}`;
  if (!['string', 'number', 'bigint', 'boolean'].includes(typeof plain) || Number.isNaN(plain))
    throw new Error(
      `${name} must be text, a number, a boolean, null, a secret or a list: convert it, as with JSON.stringify`,
    );
  const text = String(plain);
  if (text.includes('\0') || !text.isWellFormed())
    throw new Error(
      `${name} has a NUL character or invalid Unicode, which PostgreSQL can't store: encode it`,
    );
  return text;
}

/** Text and lists get their type from their place, as parameters do. */
function constantOf(value: PostgresValue | undefined, name: string): string {
  if (value === null) return 'NULL';
  const text = textOf(value, name);
  if (typeof value === 'string' || typeof value === 'object' || text.endsWith('Infinity'))
    return literal(text);
  return text.startsWith('-') ? `(${text})` : text;
}

export function isSecretValue(value: PostgresValue | undefined): boolean {
  return Array.isArray(value) ? value.some(isSecretValue) : value instanceof Secret;
}

/** @param argument names the SQL in errors @throws Error for SQL that is cut off, or a parameter without a value */
export function statementsOf(
  sql: string,
  values: readonly PostgresValue[],
  argument: string,
): readonly Statement[] {
  if (sql.includes('\0')) throw new Error(`${argument} has a NUL character: remove it`);
  const statements: Statement[] = [];
  let [text, words, parameters] = ['', [] as string[], [] as number[]];
  let [depth, atomicDepth, isEmpty] = [0, 0, true];
  for (const token of [...tokensOf(sql.replace(/^\uFEFF/, ''), argument), '\n', ';']) {
    if (token === ';' && depth === 0 && atomicDepth === 0) {
      const hasSecret = parameters.some((number) => isSecretValue(values[number - 1]));
      if (!isEmpty) statements.push({ text, words: words.join(' '), parameters, hasSecret });
      [text, words, parameters, isEmpty] = ['', [], [], true];
      continue;
    }
    isEmpty &&= /^(?:\s|--|\/\*)/.test(token);
    if (token === '(' || token === ')') depth += token === '(' ? 1 : -1;
    if (depth < 0) break;
    if (/^[a-z_][^']*$/i.test(token)) {
      const word = token.toLowerCase();
      if ((word === 'atomic' && words.at(-1) === 'begin') || (word === 'case' && atomicDepth > 0))
        atomicDepth++;
      if (word === 'end' && atomicDepth > 0) atomicDepth--;
      words.push(word);
    }
    // In the definition of a routine, $1 is its own argument.
    const isParameter =
      /^\$\d+$/.test(token) &&
      !/^create (?:or replace )?(?:function|procedure)\b/.test(words.slice(0, 4).join(' '));
    const number = Number(token.slice(1));
    if (isParameter && !(number >= 1 && number <= values.length))
      throw new Error(`${argument} has ${token}, but no value for it: add that to values`);
    if (isParameter) parameters.push(number);
    text += isParameter ? ` ${constantOf(values[number - 1], `values[${number - 1}]`)} ` : token;
  }
  if (depth !== 0 || atomicDepth !== 0)
    throw new Error(`${argument} has a parenthesis or BEGIN ATOMIC without its partner: add that`);
  if (statements.length === 0) throw new Error(`${argument} has no statement: write one`);
  return statements;
}

/** @throws Error for a value that no statement uses, as happens with `'$1'` in quotes */
export function requireUsed(values: readonly PostgresValue[], statements: readonly Statement[]): void {
  const unused = values.findIndex(
    (_, at) => !statements.some(({ parameters }) => parameters.includes(at + 1)),
  );
  if (unused >= 0)
    throw new Error(
      `values[${unused}] is not used: write $${unused + 1} outside of quotes, DO blocks and definitions of functions, or remove the value`,
    );
}
