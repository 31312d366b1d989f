import { filePlace, inputError, type Place, type PlayError } from '../util/errors.ts';
import { shownPath } from '../util/files/source-places.ts';
import type { Advice } from './advice/advice.ts';
import { NAME_RULES } from './advice/names.ts';
import { type Site, sites } from './advice/site.ts';
import { VALUE_RULES } from './advice/values.ts';
import type { MisspeltVar } from './misspelt-vars.ts';

/** The maximum number of errors in one message; the others are in the list file. */
const MOST = 10;
/** The maximum number of reasons for each error. */
const MOST_REASONS = 4;
/** The most characters of a type in a message. */
const LONGEST_TYPE = 60;

interface TypeError {
  readonly where: Place;
  /** As in `TS2322`; undefined for errors that the compiler did not report. */
  readonly code?: string;
  readonly text: string;
  /** The reasons, from the outermost to the innermost, as the compiler indents them. */
  readonly reasons: readonly string[];
  /** What to write. */
  readonly next?: string;
}

const MISMATCH =
  /^\s*(?:Argument of t|T)ype '(.*)' is not assignable to (?:parameter of )?type '(.*?)'\.(?: Did.*)?$/gm;

/**
 * The errors of the compiler, each with its place and its reasons. `list` is a file that has all of them. `misspelt`
 * variables are added if the compiler does not name them.
 */
export function typeErrors(
  output: string,
  list: string | undefined,
  misspelt: readonly MisspeltVar[] = [],
): PlayError {
  const hidden = misspelt.filter(({ name }) => !output.includes(`'${name}'`) && !output.includes(`${name}:`));
  const errors = [...hidden.map(asError), ...explained(output)];
  const [first, ...others] = errors;
  if (first === undefined) return inputError('the playbook has type errors', { why: output });
  if (others.length === 0) {
    return inputError(`type error in the playbook: ${first.text}`, {
      where: first.where,
      why: first.reasons.join('\n') || undefined,
      next: first.next,
    });
  }
  const left = errors.length - MOST;
  return inputError(`${errors.length} type errors in the playbook`, {
    where: first.where,
    why: errors.slice(0, MOST).flatMap(inWords).join('\n'),
    ...(left > 0 ? { next: `fix these first; ${left} more ${list ? `are in ${list}` : 'follow'}` } : {}),
  });
}

function inWords({ where, code, text, reasons, next }: TypeError): readonly string[] {
  const place = filePlace(where);
  const line = [place && `${place}:`, text, code && `(${code})`].filter(Boolean).join(' ');
  return [line, ...[...reasons, ...(next ? [next] : [])].map((reason) => `  ${reason}`)];
}

function asError({ text, where = {} }: MisspeltVar): TypeError {
  return {
    where: where.file === undefined ? where : { ...where, file: shown(where.file) },
    text,
    reasons: [],
  };
}

/** The compiler's errors. A known mistake has one sentence and the remedy; what only follows from another error is left out. */
export function explained(output: string): readonly TypeError[] {
  const siteAt = sites();
  const all = read(output);
  const causes = all.filter(({ text, reasons }) => !TOO_DEEP.test([text, ...reasons].join()));
  return (causes.length > 0 ? causes : all).map((error) => advised(error, siteAt(error.where)));
}

/** What the compiler says of the variables of a schema that has a mistake. */
const TOO_DEEP = /excessively deep|infinitely circular|(?:Readonly<Record<string, string \| number .*){3}/;

function advised(error: TypeError, site: Site): TypeError {
  const { text, reasons, where } = error;
  const advice = advise([text, ...reasons].join('\n'), site);
  if (advice === undefined)
    return { ...error, text: readable(text), reasons: shortened(reasons).map(readable) };
  return {
    ...error,
    where: advice.where ?? where,
    text: advice.what ?? readable(text),
    reasons: [],
    next: advice.next,
  };
}

function read(output: string): readonly TypeError[] {
  const errors: (TypeError & { readonly reasons: string[] })[] = [];
  // A parameter that accepts `undefined` is shown as the type that the manual names.
  for (const line of output.replaceAll(/\bWidened<(.*?), (?:never|Row)>/g, '$1').split('\n')) {
    const [, file, row, column, code, text] = /^(.+?)\((\d+),(\d+)\): error (TS\d+): (.*)$/.exec(line) ?? [];
    if (file && code && text !== undefined) {
      const where = { file: shown(file), line: Number(row), column: Number(column) };
      errors.push({ where, code, text, reasons: [] });
    } else if (line.startsWith(' ')) errors.at(-1)?.reasons.push(line.slice(2));
  }
  return errors;
}

/** The full type of a role's variables, or of a play, would fill a page. */
function readable(text: string): string {
  return text
    .replaceAll(/(?:type )?'GivenVars<\{.*?\}(?:, true|, false)?>'(?![\w;])/g, "the role's variables")
    .replaceAll(/(?<=[tT]ype )'([^']*)'/g, (whole, type: string) =>
      type.length > LONGEST_TYPE ? `'${type.slice(0, LONGEST_TYPE)}…'` : whole,
    );
}

/** The outermost reason names the part, the innermost one says what is wrong with it. */
function shortened(reasons: readonly string[]): readonly string[] {
  if (reasons.length <= MOST_REASONS) return reasons;
  const [outermost = ''] = reasons;
  return [outermost, '  …', ...reasons.slice(2 - MOST_REASONS)];
}

/** The compiler writes paths from the root folder. */
function shown(file: string): string {
  return shownPath(file.startsWith('/') ? file : `/${file}`);
}

/** What to write, for an error of the compiler that is a known mistake. @param said its text and its reasons, one a line */
function advise(said: string, site: Site): Advice | undefined {
  const [, given = '', wanted = ''] = [...said.matchAll(MISMATCH)].at(-1) ?? [];
  for (const rule of [...NAME_RULES, ...VALUE_RULES]) {
    const advice = rule({ ...site, said, given, wanted });
    if (advice) return advice;
  }
  return undefined;
}
