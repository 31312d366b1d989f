// Without a schema, a misspelled variable is simply unset. These checks compare the names in the project's files.

import { readdirSync } from 'node:fs';
import { join, relative } from 'node:path';
import type { Inventory } from '../../inventory/inventory.ts';
import { extraVarPlace, noExtraVars } from '../../inventory/vars/extra-vars.ts';
import { writtenVar } from '../../inventory/vars/templates.ts';
import type { RunOptions } from '../../run/options.ts';
import { sourceOf } from '../../util/files/source-of.ts';
import { runSources } from '../../util/run-sources.ts';
import { scan } from '../../util/text/literals.ts';
import { didYouMean, isAnagram } from '../../util/text/nearest.ts';
import { processPath } from '../../util/working-directory.ts';
import { nestedValues } from '../../validation/mistakes/nested-values.ts';
import type { CodedWarn } from '../../validation/rules/warning.ts';
import { RESERVED } from '../../variables/play-vars.ts';
import { isNear, isTypo } from '../../variables/typos.ts';

const READ = /\b(?:vars|inventoryVars)\.(\w+)/g;
/** Code that can read a variable without naming it. */
const DYNAMIC = /[vV]ars\[(?!['"]\w+['"]\])|\b(?:entries|keys|values|stringify)\((?:\w+\.)?vars\b[,)]/;
/** Code in which an unset value leaves no trace. */
const OMITS = /\[[^[\]]*\] ?\.join\(|\bJSON\.stringify\((?:[^()]|\([^()]*\))*\)/g;
const MAX_DIRECTORIES = 500;

/** The code without comments and the content of strings, and with `.name` for `['name']`. */
export function syntaxOf(code: string): string {
  return scan(code.replaceAll(/(?:(?<=[\w)\]!])|(?<=\?)\.)\[['"](\w+)['"]\]/g, '.$1')).code;
}

/** Tells which variables the code, the templates and the other variables of a run name. Files are read on first use. */
export class VariableUsage {
  readonly #inventory: Inventory;
  readonly #readCode: () => string;
  #code: string | undefined;
  #syntax: string | undefined;
  readonly #inJinja = new Map<boolean, ReadonlySet<string>>();

  constructor(inventory: Inventory, readCode: () => string) {
    this.#inventory = inventory;
    this.#readCode = readCode;
  }

  get code(): string {
    this.#code ??= this.#readCode();
    return this.#code;
  }

  get syntax(): string {
    this.#syntax ??= syntaxOf(this.code).replaceAll(/\s+/g, ' ');
    return this.#syntax;
  }

  /** Whether code has the name as a property or in a destructuring pattern. */
  isReadByCode(name: string): boolean {
    const word = RegExp.escape(name);
    return new RegExp(`\\.${word}\\b|[{,] ?${word} ?[,}=:]`).test(this.syntax);
  }

  /** Whether the code can read a variable without naming it. */
  get isDynamic(): boolean {
    return DYNAMIC.test(this.code);
  }

  /** Whether code has the name as a property, as a string, in a destructuring pattern or in Jinja's braces. */
  #isInCode(name: string): boolean {
    const word = name.replaceAll(/\W/g, '.');
    return new RegExp(
      `\\.${word}\\b|['"\`]${word}['"\`]|[{,]\\s*${word}\\s*[,}=:]|^\\s*${word}\\s*[,=:]|\\{[{%][^}]*\\b${word}\\b`,
      'm',
    ).test(this.code);
  }

  /** @param mayRender whether files of the playbook's folder count although the run has not read them yet */
  isUsed(name: string, mayRender = true): boolean {
    if (RESERVED.test(name) || this.#isInCode(name)) return true;
    const { hosts, playbookFolder = processPath('.') } = this.#inventory;
    return this.#inJinja
      .getOrInsertComputed(mayRender, () =>
        wordsIn([
          ...[...runSources(), ...(mayRender ? templatesAndVars(playbookFolder) : [])].map(sourceOf),
          ...[...hosts.values()]
            .flatMap(({ vars }) => Object.keys(vars).map((each) => writtenVar(vars, each)))
            .flatMap(({ value, template }) =>
              template ? nestedValues(value).filter((part) => typeof part === 'string') : [],
            ),
        ]),
      )
      .has(name);
  }
}

/**
 * Reports each `-e` variable that nothing reads. It breaks a rule only if it is almost the name of a known variable.
 * @param declared the variables of all schemas and roles
 */
export function checkExtraNames(
  { inventory, extraVars = noExtraVars }: RunOptions,
  usage: VariableUsage,
  declared: ReadonlySet<string>,
  warn: CodedWarn,
): void {
  for (const name of Object.keys(extraVars.vars)) {
    if (extraVarPlace(extraVars, name).file !== '-e' || declared.has(name) || usage.isUsed(name)) continue;
    const hosts = [...inventory.hosts.values()];
    // A variable of the inventory is spelt correctly, although this playbook does not need it.
    if (hosts.some((host) => host.definitions(name).some(({ from }) => from !== '-e'))) {
      if (!usage.isDynamic) warn(`${unread(name)}: remove it`, 'unread-variable');
      continue;
    }
    const known = [...readsIn(usage.code), ...declared, ...hosts.flatMap(({ vars }) => Object.keys(vars))];
    const candidates = [...new Set(known)].filter((each) => !Object.hasOwn(extraVars.vars, each));
    const meant = candidates.find((each) => isTypo(name, each));
    if (meant !== undefined) warn(`${unread(name)}: did you mean "${meant}"?`, 'unused-extra-var');
    else if (!usage.isDynamic)
      warn(
        `${unread(name)}: ${didYouMean(name, candidates) ?? 'correct its name, or remove it'}`,
        'unread-variable',
      );
  }
}

/**
 * Reports an unset variable that `join` or JSON would omit, if the code ignores one with almost its name. Other unset variables
 * are optional, and so is one with a different letter: `db_host_ro` beside `db_host_rw`.
 */
export function checkOmittedNames(
  { inventory, extraVars = noExtraVars }: RunOptions,
  usage: VariableUsage,
  declared: ReadonlySet<string>,
  warn: CodedWarn,
): void {
  const omitted = (usage.syntax.match(OMITS) ?? []).flatMap(
    (code) => code.match(/(?<=[[,:] ?(?:\w+\.)?vars\.)\w+(?= ?[,}\]])/g) ?? [],
  );
  if (omitted.length === 0) return;
  const scopes = [extraVars, ...inventory.hosts.values()];
  const known = new Set([...declared, ...scopes.flatMap(({ vars }) => Object.keys(vars))]);
  const count = (pattern: string) => usage.syntax.split(new RegExp(`${pattern}\\b`)).length - 1;
  for (const name of new Set(omitted).difference(known)) {
    // Other code may set or test it.
    if (count(`\\b${name}`) > omitted.filter((each) => each === name).length) continue;
    const meant = [...known].find(
      (each) =>
        isNear(name, each) &&
        isTypo(name, each) &&
        (name.length !== each.length || isAnagram(name, each)) &&
        count(`\\.${RegExp.escape(each)}`) === 0,
    );
    if (meant !== undefined)
      warn(`vars.${name} is not set, so join or JSON omits it: did you mean "${meant}"?`, 'unknown-variable');
  }
}

function unread(name: string): string {
  return `-e ${name} has no effect, because no task or template reads this variable`;
}

function readsIn(code: string): readonly string[] {
  return [...new Set([...code.matchAll(READ)].map(([, name = '']) => name))];
}

/** The words in Jinja expressions. */
function wordsIn(texts: readonly string[]): ReadonlySet<string> {
  const parts = [...new Set(texts)].flatMap((text) => text.match(/\{[{%].{0,2000}?[%}]\}/gs) ?? []);
  return new Set(parts.join(' ').match(/\w+/g));
}

/** Tasks that depend on a host are not known yet, so their files are found by name. */
function templatesAndVars(root: string): readonly string[] {
  const [directories, files]: [string[], string[]] = [[root], []];
  for (const directory of directories) {
    try {
      for (const entry of readdirSync(directory, { withFileTypes: true })) {
        const path = join(directory, entry.name);
        if (!entry.isDirectory()) files.push(path);
        else if (directories.length < MAX_DIRECTORIES && !/^\.|^node_modules$/.test(entry.name))
          directories.push(path);
      }
    } catch {
      // The run cannot read templates from an unreadable directory either.
    }
  }
  return files.filter((path) => /\.(?:j2|jinja2?|tm?pl|ya?ml)$|\btemplates\//.test(relative(root, path)));
}
