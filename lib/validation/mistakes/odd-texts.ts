// JavaScript turns any value into text. A task notes the texts that look like the result of that, and the run evaluates them.
import { hasPlainPrototype } from '../../util/absent-reads.ts';
import { currentStack } from '../../util/caller.ts';
import { perRun } from '../../util/run-scope.ts';
import { Secret } from '../../util/secrets/secret.ts';
import { Script } from '../../util/sh.ts';

/** What values that are no text become. */
export const NO_TEXT = /\[object [A-Z]\w*\]|\[native code\]|\bNaN\b|Invalid Date/g;
/** An expression of Jinja, with its first name. Go's templates separate arguments with spaces, and GitHub's expressions begin with `$`. */
export const JINJA =
  /(?<!\$)\{\{-?\s*([A-Za-z_]\w*)(?:\s*|(?:[.[(]|\s*[|+*/~%-]|\s+(?:if|or|and)\s)[^{}]*)\}\}/g;
const ODD = new RegExp(`${NO_TEXT.source}|undefined|(?<!/dev/)\\bnull\\b|\\{[{%]|\\*{3}`);

/** Texts of a task that may be mistakes. The stack of `origin` has the call that made the task. */
export interface OddTexts {
  readonly texts: readonly string[];
  readonly origin: Error;
}

export function oddTexts(given: readonly unknown[]): OddTexts | undefined {
  const texts: string[] = [];
  // It grows in the loop. Data may contain itself.
  const values = new Set(given);
  for (const value of values) {
    if (typeof value === 'string' || Number.isNaN(value)) {
      if (ODD.test(String(value))) texts.push(String(value));
    } else if (typeof value !== 'object' || value === null) continue;
    else if (Array.isArray(value) || hasPlainPrototype(value))
      // Getters of variables would evaluate their templates.
      for (const key of Object.getOwnPropertyNames(value))
        values.add(Object.getOwnPropertyDescriptor(value, key)?.value);
    else if (value instanceof Script) {
      // Its own code means what it says, but for Jinja.
      const code = value.toString();
      texts.push(...(code.match(/\{\{.*?\}\}|\{%.*?%\}/g) ?? []));
      if (ODD.test(code)) values.add(value.source?.values);
    } else if (value instanceof Secret && value.matches(/\[object Object\]/, false))
      texts.push('[object Object]');
    else if (value instanceof Secret && value.matches(/undefined/, false)) texts.push('undefined');
  }
  return texts.length > 0 ? { texts, origin: currentStack() } : undefined;
}

/** The words of {@link NO_TEXT} that hosts have printed in this run. A task may pass them on. */
export const printedWords = perRun(() => new Set<string>());

/** The output of hosts in this run that has asterisks like the mask of a secret. */
export const printedAsterisks = perRun(() => new Set<string>());

export function notePrinted({ stdout, stderr }: { readonly stdout: string; readonly stderr: string }): void {
  for (const word of `${stdout}\n${stderr}`.match(NO_TEXT) ?? []) printedWords().add(word);
  if (stdout.includes('undefined') || stderr.includes('undefined')) printedWords().add('undefined');
  for (const text of [stdout, stderr]) if (text.includes('***')) printedAsterisks().add(text);
}

/** The files that playbooks were loaded from. */
export const ownFiles = new Set<string>();

/** For a loaded playbook, the mistakes in its source. */
export const sourceWarnings = new WeakMap<object, readonly string[]>();

/** For a playbook of the user, the files that it was loaded from. */
export const playbookFiles = new WeakMap<object, readonly string[]>();

/** The texts of a task that may be mistakes, such as `[object Object]`. */
export function oddTextsOf(task: object): OddTexts | undefined {
  return (task as { readonly odd?: OddTexts }).odd;
}
