// Without a schema, a misspelled variable is simply unset. These checks compare the names in the project's files.

import { readdirSync } from 'node:fs';
import { join, relative } from 'node:path';
import { extraVarPlace, noExtraVars } from '../../../inventory/vars/extra-vars.ts';
import { writtenVar } from '../../../inventory/vars/templates.ts';
import { nestedValues } from '../../../model/mistakes/nested-values.ts';
import type { CodedWarn } from '../../../model/results/warning.ts';
import { runSources } from '../../../util/run-sources.ts';
import { didYouMean } from '../../../util/text/nearest.ts';
import { processPath } from '../../../util/working-directory.ts';
import type { PlannedRun } from '../plan.ts';
import { isNear } from '../vars/typos.ts';
import { sourceOf } from './odd-texts.ts';

const RESERVED = /^(?:ansible|lab|ts_play)_/;
const READ = /\b(?:vars|inventoryVars)\.(\w+)/g;
/** Code that can read a variable without naming it. */
const DYNAMIC = /[vV]ars\[(?!['"]\w+['"]\])|\b(?:entries|keys|values|stringify)\((?:\w+\.)?vars\b[,)]/;
const MAX_DIRECTORIES = 500;

/**
 * Warns about a `-e` variable that nothing reads, and about code that reads a misspelled variable.
 * @param files the playbook's code
 * @param declared the variables of all schemas and roles
 */
export function checkNames(
  { options }: PlannedRun,
  files: readonly string[],
  declared: ReadonlySet<string>,
  warn: CodedWarn,
): void {
  const { inventory, extraVars = noExtraVars } = options;
  const code = files.map(sourceOf).join('\n');
  const hosts = [...inventory.hosts.values()];
  const known = new Set([...declared, ...hosts.flatMap(({ vars }) => Object.keys(vars))]);
  let otherWords: ReadonlySet<string> | undefined;
  const isUsedElsewhere = (name: string): boolean => {
    otherWords ??= wordsIn([
      ...[...runSources(), ...templatesAndVars(inventory.playbookFolder ?? processPath('.'))].map(sourceOf),
      ...hosts
        .flatMap(({ vars }) => Object.keys(vars).map((each) => writtenVar(vars, each)))
        .flatMap(({ value, template }) =>
          template ? nestedValues(value).filter((part) => typeof part === 'string') : [],
        ),
    ]);
    return RESERVED.test(name) || otherWords.has(name);
  };
  const candidates = [...readsIn(code), ...[...known].filter((name) => !Object.hasOwn(extraVars.vars, name))];
  const unread = Object.keys(extraVars.vars)
    .filter(
      (name) => extraVarPlace(extraVars, name).file === '-e' && !RESERVED.test(name) && !declared.has(name),
    )
    .filter((name) => !isNamedIn(code, name) && !isUsedElsewhere(name))
    .flatMap((name) => {
      if (DYNAMIC.test(code) && !candidates.some((each) => isTypo(name, each))) return [];
      return `-e ${name} has no effect, because no task or template reads this variable: ${didYouMean(name, candidates) ?? 'correct its name, or remove it'}`;
    });
  const misspelled = files.flatMap((file) =>
    readsIn(sourceOf(file)).flatMap((name) => {
      const meant = known.has(name) ? undefined : [...known].find((each) => isTypo(name, each));
      if (meant === undefined || Object.hasOwn(extraVars.vars, meant) || isUsedElsewhere(name)) return [];
      return `${relative('.', file)} reads the variable ${name}, which no host has: did you mean "${meant}"?`;
    }),
  );
  for (const text of unread) warn(text, 'unused-extra-var');
  for (const text of misspelled) warn(text, 'misspelled-variable');
}

/** Whether code has the name as a property, as a string, in a destructuring pattern or in Jinja's braces. */
export function isNamedIn(code: string, name: string): boolean {
  const word = name.replaceAll(/\W/g, '.');
  return new RegExp(
    `\\.${word}\\b|['"\`]${word}['"\`]|[{,]\\s*${word}\\s*[,}=:]|^\\s*${word}\\s*[,=:]|\\{[{%][^}]*\\b${word}\\b`,
    'm',
  ).test(code);
}

function readsIn(code: string): readonly string[] {
  return [...new Set([...code.matchAll(READ)].map(([, name = '']) => name))];
}

/** Short names must have the same letters, and a plural is a different variable. */
function isTypo(name: string, meant: string): boolean {
  if (
    name === `${meant}s` ||
    meant === `${name}s` ||
    name.replaceAll('https', 'http') === meant.replaceAll('https', 'http')
  )
    return false;
  const letters = (text: string) => [...text].sort().join('');
  return name.length < 5 ? name.length > 2 && letters(name) === letters(meant) : isNear(name, meant);
}

/** The words in Jinja expressions, and the top-level keys of YAML files. */
function wordsIn(texts: readonly string[]): ReadonlySet<string> {
  const parts = [...new Set(texts)].flatMap((text) => text.match(/\{[{%].{0,2000}?[%}]\}|^\w+:/gms) ?? []);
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
