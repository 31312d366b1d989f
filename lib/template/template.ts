import { decryptedSecret, secretOrigin } from '../util/secrets/decrypted-secret.ts';
import { Secret } from '../util/secrets/secret.ts';
import { recordSpans, TAINT } from '../util/secrets/template-diff.ts';
import { budgeted, called } from './budget.ts';
import { encryptedTemplates } from './errors.ts';
import { mayChangeValues, withCopies } from './python/mutable.ts';
import { type Scope, type TemplateFile, withLocals } from './scope.ts';
import { type Piece, textOf } from './statements/frame.ts';
import { noTemplate, runPage } from './statements/pages.ts';
import { run } from './statements/render.ts';
import { type Dialect, HEADER, USUAL, withHeader } from './syntax/dialect.ts';
import { parseTemplate } from './syntax/parse.ts';
import type { Template } from './syntax/syntax.ts';
import { capturedSpans, confidentialValues, currentTaint, taint, tracked } from './taint.ts';
import { finished, plain, scalarsIn, watchSecrets, withSecrecy } from './values.ts';

/** Parsed templates by their text: a group's variable has the same one on each host. */
const parsed = new Map<string, Template>();
/** The last version of each file, by its path and dialect. */
const parsedFiles = new Map<string, { readonly text: string; readonly template: Template }>();
const LINE_END = /\r\n?/g;

/** Whether a text contains what Jinja would evaluate: `{{ expression }}`, `{% statement %}` or `{# comment #}`. */
export function isTemplate(text: string): boolean {
  const comment = text.indexOf('{#');
  return /\{[{%]/.test(text) || (comment >= 0 && text.includes('#}', comment + 2));
}

/** Whether a value contains a template, at any depth. */
export function templateIn(value: unknown): boolean {
  if (typeof value === 'string') return isTemplate(value);
  return typeof value === 'object' && value !== null && Object.values(value).some(templateIn);
}

/**
 * The value of a text with Jinja templates. A text that is one expression has the type of the expression's value. If it
 * uses a secret, its texts are Secrets.
 * @throws PlayError `input` with the expression, but without a place
 */
export function evaluateTemplate(template: string, scope: Scope): unknown {
  return tracked(() => {
    const { result, secrecy } = watchSecrets(() => budgeted(() => resultOf(template, scope)));
    const value = secrecy ? finished(result, secrecy) : result;
    if (currentTaint() > TAINT.none) for (const scalar of scalarsIn(value)) confidentialValues().add(scalar);
    return value;
  });
}

/**
 * The text of a template file, as Ansible's module `template` writes it. It is a Secret if it uses one.
 * @param fromCode the variables that the playbook's code has computed
 * @throws PlayError `input` with the place of the expression
 */
export function renderFile(
  file: TemplateFile,
  scope: Scope,
  options: Partial<Dialect>,
  fromCode?: object,
): string | Secret {
  const render = () => {
    const { result, secrecy } = watchSecrets(() =>
      budgeted(() => fileText(file, scope, { ...USUAL, ...options })),
    );
    const value = withSecrecy(result, secrecy);
    const spans = capturedSpans(result);
    if (value instanceof Secret && spans) recordSpans(value, spans);
    return value;
  };
  return tracked(render, new Set(scalarsIn(fromCode)));
}

function resultOf(written: string, scope: Scope): unknown {
  const template = parsed.get(written) ?? parseTemplate(written.replace(/\n$/, ''), USUAL);
  parsed.set(written, template);
  const pieces = piecesOf(template, mayChangeValues(written) ? withCopies(scope) : scope, USUAL);
  taint(pieces[0]?.taint);
  const value = pieces.length === 1 ? pieces[0]?.value : textOf(pieces);
  if (value instanceof Secret) return withSecrecy(withBreaks(written, value.reveal()), secretOrigin(value));
  return typeof value === 'string' ? withBreaks(written, value) : value;
}

function fileText(file: TemplateFile, scope: Scope, given: Dialect): string {
  const { path, text } = file;
  const whole = text.replace(LINE_END, '\n');
  const dialect = withHeader(given, whole, path);
  const template = parseFile(
    { ...file, text: whole.replace(HEADER, '') },
    dialect,
    HEADER.test(whole) ? 2 : 1,
  );
  const pieces = piecesOf(template, mayChangeValues(text) ? withCopies(scope) : scope, dialect);
  return textOf(pieces, (joined) => withBreaks(text, joined, dialect.newline_sequence));
}

function piecesOf(template: Template, scope: Scope, dialect: Dialect): readonly Piece[] {
  const encrypted = new Set<string>();
  const loaded = new Map<string, Template | undefined>();
  const load = (name: string) => {
    if (!loaded.has(name)) {
      const file = scope.template?.(name);
      loaded.set(name, file && parseFile(file, dialect, 1));
      if (file?.isEncrypted) encrypted.add(name);
    }
    if (encrypted.has(name)) taint(TAINT.secret);
    return loaded.get(name);
  };
  const rendered: Scope['rendered'] = (name, vars) => {
    const file = scope.template?.(name);
    if (file === undefined) throw noTemplate(name);
    return called(() => fileText(file, withLocals(scope, vars), USUAL));
  };
  return runPage(template, { ...scope, rendered }, { run, load }).output;
}

function parseFile({ path, text, isEncrypted }: TemplateFile, dialect: Dialect, line: number): Template {
  if (isEncrypted) {
    encryptedTemplates().add(path);
    // Reading the text counts as the use of a secret.
    plain(decryptedSecret(text));
  }
  const key = JSON.stringify([path, dialect, line]);
  const known = parsedFiles.get(key);
  if (known?.text === text) return known.template;
  const whole = text.replace(LINE_END, '\n');
  const body = dialect.keep_trailing_newline ? whole : whole.replace(/\n$/, '');
  const template = parseTemplate(body, dialect, { file: path, line });
  parsedFiles.set(key, { text, template });
  return template;
}

/** As in Ansible, a result ends with at least as many line breaks as its template. */
function withBreaks(template: string, value: string, lineEnd = '\n'): string {
  const count = (text: string) => /(?<!\n)\n*$/.exec(text)?.[0].length ?? 0;
  return value + lineEnd.repeat(Math.max(0, count(template) - count(value)));
}
