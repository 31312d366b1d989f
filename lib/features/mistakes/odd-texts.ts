import { isDeepStrictEqual } from 'node:util';
import { factBook } from '../../inventory/facts/book.ts';
import type { InventoryHost, Vars } from '../../inventory/inventory.ts';
import { readableVars, withoutTemplates } from '../../inventory/vars/templates.ts';
import type { RoleUse } from '../../model/role.ts';
import type { Task } from '../../model/task.ts';
import { hasTrait } from '../../model/type-traits.ts';
import { filePlace, inputError, type PlayError } from '../../util/errors.ts';
import { sourceOf } from '../../util/files/source-of.ts';
import { perRun } from '../../util/run-scope.ts';
import { runSources } from '../../util/run-sources.ts';
import { callerFile, ownPlace } from '../../util/stack.ts';
import { type Literal, scan } from '../../util/text/literals.ts';
import { nestedStrings } from '../../validation/mistakes/nested-values.ts';
import { JINJA, NO_TEXT, oddTextsOf, ownFiles, printedWords } from '../../validation/mistakes/odd-texts.ts';
import { isPlainObject, MISTAKE } from '../../validation/mistakes/unknown-keys.ts';
import type { CheckedVars } from '../../validation/schema/schema.ts';
import { isNear, isTypo } from '../../variables/typos.ts';

const MAGIC =
  /^(?:inventory_hostname(?:_short)?|ansible_\w+|hostvars|group_names|groups|item|playbook_dir|role_path)$/;
/** Syntax that the templates of Go, Mustache and GitHub do not have. */
const ONLY_JINJA =
  /\|\s*(?:\w+\(|(?:bool|int|string|mandatory|to_\w+|b64(?:en|de)code)\b)|\sif\s.+\selse\s|\s~\s|\b(?:lookup|query)\(/;
/** A condition or a loop of Jinja, with its first variable. */
const STATEMENT = /\{%-?\s*(?:(?:el)?if\s+(?:not\s+)?|for\s[\w, ]+?\sin\s+)([A-Za-z_]\w*)[^{}]*%\}/g;
const TEMPLATE_FILE = /\.(?:j2|jinja2?)$/;
/** Code that may get texts from elsewhere. */
export const READS = /\b(?:readFile|execFile|exec|spawn)(?:Sync)?\(|\bfetch\(|\.json['"]/;

/** Code with which an earlier play may set a value for a later play. */
const ASSIGNS = /\b(?:let|var)\s|\.(?:set|push|assign)\(|(?:\.\w+|\]) (?:\?\?)?= /;
/** So many characters beside a word identify its place in a text. */
const CONTEXT = 8;

const scans = perRun(() => new Map<string, Code>());

/** The user's files, with and without the content of their strings. */
interface Code {
  readonly code: string;
  readonly literals: readonly Literal[];
  /** For each `${…}` of a template literal and each `+` beside a string: the text before and after the value. */
  readonly holes: readonly (readonly [before: string, after: string])[];
}

/**
 * Evaluates the odd texts of a host's tasks. A word such as `[object Object]` is the user's own if the code, a variable or the
 * output of a host has it.
 * @param vars those of the role or the play
 * @param warn receives Jinja that stays unevaluated
 * @returns the error for a value that is no text
 */
export function evaluateTexts(
  tasks: readonly Task[],
  host: InventoryHost,
  vars: CheckedVars,
  warn: (text: string) => void,
): PlayError | undefined {
  for (const task of tasks) {
    const [odd, { type }] = [oddTextsOf(task), task];
    const text = odd?.texts.join('\n') ?? '';
    const file = odd && (/\{[{%]/.test(text) || text.search(NO_TEXT) >= 0) && callerFile(odd.origin);
    if (!odd || !file) continue;
    const own = codeOf(file);
    const written = own.literals.map(({ raw }) => raw).join('\n');
    const where = () => ownPlace(odd.origin) ?? { file };
    for (const { name, meant, shown } of knownNames(text, host, vars))
      if (isInCode(name, written))
        warn(`${filePlace(where())}: ${shown} stays as it is in task ${type}: ${jinjaAdvice(meant)}`);
    for (const word of new Set(text.match(NO_TEXT))) {
      const isIn = (other: string) => other.match(NO_TEXT)?.includes(word);
      if (printedWords().has(word) || isIn(written) || isIn(valuesOf(vars as Vars, host.vars))) continue;
      if (READS.test(sourcesOf(file)) && !isInHole(word, odd.texts, own)) continue;
      return inputError(`a value that is not a string has become "${word}" in task ${type}`, {
        where: { host: host.name, ...where() },
        next: remedyFor(word),
        cause: MISTAKE,
      });
    }
  }
  return undefined;
}

/**
 * Describes each task with the word `undefined`, unless it comes from the code, a variable, a source file or a host.
 * @param isEarly before the run, when an earlier play may still assign a variable of the playbook's code
 * @param hasUncheckedReads the step has read variables, and must not be called again to find an unset variable
 */
export function undefinedTexts(
  tasks: readonly Task[],
  host: InventoryHost,
  vars: CheckedVars,
  isEarly: boolean,
  hasUncheckedReads: boolean,
): readonly string[] {
  const hasWord = (text: string) => text.includes('undefined');
  return tasks.flatMap((task) => {
    const { type, say } = task;
    const odd = oddTextsOf(task);
    const file = !say && odd?.texts.some(hasWord) && callerFile(odd.origin);
    if (!odd || !file) return [];
    const own = codeOf(file);
    const isUnsetEnv = own.code.includes('process.env');
    if (isEarly && !hasUncheckedReads && !isUnsetEnv && ASSIGNS.test(own.code)) return [];
    const files = hasTrait(task, 'isTemplate') ? [...runSources()].map(sourceOf) : [];
    const written = [
      ...own.literals.flatMap(({ at, raw }) =>
        /[=!]==? ?.$/.test(own.code.slice(at - 5, at)) && raw === 'undefined' ? [] : raw,
      ),
      ...nestedStrings([readableOf(vars as Vars), readableOf(host.vars)], /undefined/),
      ...files,
    ].flatMap((text) => text.split(/\\.|\{\{.*?\}\}|\n/).flatMap(surroundings));
    const unexplained = odd.texts.filter((text) =>
      surroundings(text).some(
        ([before, after]) => !written.some((each) => before.endsWith(each[0]) && after.startsWith(each[1])),
      ),
    );
    // A file or a host may have the word, and only a template literal shows that the code has made it.
    const mayBeRead = READS.test(sourcesOf(file)) || printedWords().has('undefined');
    if (unexplained.length === 0 || (mayBeRead && !isInHole('undefined', unexplained, own))) return [];
    return `${filePlace(ownPlace(odd.origin) ?? { file })}: an unset value, such as an environment variable, has become "undefined" in task ${type}: set it, or write a default after it: ?? …`;
  });
}

/** The text before and after each `undefined`. */
function surroundings(text: string): readonly (readonly [before: string, after: string])[] {
  return [...text.matchAll(/undefined/g)].map(({ 0: { length }, index }) => [
    text.slice(Math.max(0, index - CONTEXT), index).trimStart(),
    text.slice(index + length, index + length + CONTEXT).trimEnd(),
  ]);
}

/** Whether a text has the word where the code inserts a value. */
function isInHole(word: string, texts: readonly string[], { holes }: Code): boolean {
  return texts.some(
    (text) =>
      (text === word && text !== 'undefined') ||
      holes.some(
        ([before, after]) => (before + after).trim().length > 1 && text.includes(before + word + after),
      ),
  );
}

/** The descriptions of Jinja in a role's defaults and in the playbook's values, as far as a host gets them unrendered. */
export function jinjaInValues(
  { name: role, schema, given }: RoleUse,
  host: InventoryHost,
  vars: CheckedVars,
): readonly string[] {
  const defaults = Object.entries(schema.properties).map(([name, each]) => [name, each.default] as const);
  const written = [...defaults, ...Object.entries(given)];
  if (!/\{[{%]/.test(JSON.stringify(written))) return [];
  const actual = withoutTemplates(vars as Vars);
  return written
    .filter(([variable, value]) => value !== undefined && isDeepStrictEqual(actual[variable], value))
    .flatMap(([variable, value]) =>
      knownNames(JSON.stringify(value), host, vars).map(
        ({ shown }) =>
          `${shown} stays as it is in the variable ${variable} of role ${role}: set it in the inventory or in defaults/main.yml, where Jinja is rendered`,
      ),
    );
}

/** Describes each task that copies a Jinja template to a file that is no template. */
export function copiedTemplates(tasks: readonly Task[]): readonly string[] {
  return tasks.flatMap((task) => {
    // The getter of a task that waits for a secret would read the secret.
    const hasArguments = hasTrait(task, 'writesFile') && !Object.getOwnPropertyDescriptor(task, 'given')?.get;
    const [want] = hasArguments ? [task.given?.()].flat() : [];
    const { source, path } = isPlainObject(want) ? want : {};
    if (typeof source !== 'string' || !TEMPLATE_FILE.test(source)) return [];
    if (/\.(?:j2|jinja2?|tm?pl|template)$/.test(String(path)) || !/\{[{%]/.test(sourceOf(source))) return [];
    return `the Jinja of ${filePlace({ file: source })} stays as it is in ${path}: use template() instead of file()`;
  });
}

/** The variables and facts that a text names in Jinja's braces. An unset one counts if the syntax can only be Jinja's, or if it is misspelled. */
function knownNames(text: string, host: InventoryHost, vars: CheckedVars) {
  const known = [...Object.keys(vars), ...Object.keys(host.vars)];
  return jinjaIn(text).flatMap(([whole, name = '']) => {
    const isStatement = whole.startsWith('{%');
    const isKnown = (!isStatement && ONLY_JINJA.test(whole)) || MAGIC.test(name) || known.includes(name);
    const meant = isKnown ? name : known.find((each) => isNear(name, each) && isTypo(name, each));
    return meant === undefined ? [] : { name, meant, shown: isStatement ? whole : `{{ ${name} }}` };
  });
}

function jinjaIn(text: string): readonly RegExpExecArray[] {
  return [...text.matchAll(JINJA), ...text.matchAll(STATEMENT)];
}

/** A value of the inventory that has braces is meant so: it is `!unsafe`, or escaped. */
function isInCode(name: string, code: string): boolean {
  return jinjaIn(code).some(([, each]) => each === name);
}

function jinjaAdvice(name: string): string {
  const ours = new Map(
    Object.entries({ inventory_hostname: 'host.name', item: 'item', lookup: '…', query: '…' }),
  );
  const value = ours.get(name) ?? (name.startsWith('ansible_') ? 'facts.…' : `vars.${name}`);
  return `write \${${value}} in backticks, or use template() for a file`;
}

/** The advice for a word that a value other than a string has become. */
export function remedyFor(word: string): string {
  if (word === '[object Promise]') return 'write await before the value, and async before its function';
  if (word === '[native code]') return 'call the function: write () after its name';
  if (word.startsWith('[object')) return 'use one of its fields, or write JSON.stringify(…) around it';
  return 'check the values that it is calculated from: one is not set, is 0, or is not a number';
}

function readableOf(vars: Vars): Vars | undefined {
  return factBook().attempt(() => readableVars(vars)).value;
}

function valuesOf(...all: readonly Vars[]): string {
  return JSON.stringify(all.map(readableOf));
}

function sourcesOf(caller: string): string {
  return [...new Set([caller, ...ownFiles])].map(sourceOf).join('\n');
}

function codeOf(caller: string): Code {
  return scans().getOrInsertComputed(caller, () => {
    const { code, literals } = scan(sourcesOf(caller));
    const holes = literals.flatMap(({ at, raw }, index): Code['holes'] => {
      const rest = code.slice(at + raw.length, at + raw.length + 4);
      const next = rest.startsWith('\x24{')
        ? literals.slice(index + 1).find((each) => code[each.at - 1] === '}')
        : undefined;
      if (!next && !/^. ?\+/.test(rest)) return [];
      const [before = '', after = ''] = [raw.split(/\\.|\n/).at(-1), next?.raw.split(/\\.|\n/)[0]];
      return [[before.slice(-2 * CONTEXT), after.slice(0, CONTEXT)]];
    });
    return { code, literals, holes };
  });
}
