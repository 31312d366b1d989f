// The cases that record-sh.mjs records and sh.spec.ts compares.
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { packageRoot } from '../../lib/util/package.ts';
import { corpus, observe, SPECIAL, tagArguments } from '../util/sh-corpus/judge.ts';

export const RECORD: string = join(packageRoot, 'spec/compat/fixtures/sh.json');
const WORD = 'PLACEHOLDER';

export interface Case {
  readonly template: string;
  readonly value: string;
}

export interface Rendering extends Case {
  /** Null if the value is rejected. */
  readonly script: string | null;
}

/** Each line of the corpus with two values. Interpreters are stubs, so they get only values that are not code. */
export function cases(): readonly Case[] {
  return ['data', 'launchers', 'warned', 'interpreters'].flatMap((file) => {
    const values = ['Ann Lee', file === 'interpreters' ? 'page?lang=en' : SPECIAL];
    return corpus(file).flatMap((template) => values.map((value) => ({ template, value })));
  });
}

/** The script that this `sh` tag renders. */
export function render(
  tag: (literals: TemplateStringsArray, ...values: string[]) => { reveal(): string },
  { template, value }: Case,
): string | null {
  try {
    return tag(...tagArguments(template, value)).reveal();
  } catch (thrown) {
    if (String(thrown).includes("can't be quoted")) return null;
    throw thrown;
  }
}

/** For each script, whether its programs receive the value wherever they receive a plain word. */
export function areExact(renderings: readonly Rendering[]): readonly boolean[] {
  const templates = [...new Set(renderings.map(({ template }) => template))];
  const plain = observe(
    'dash',
    templates.map((template) => template.replaceAll('§', WORD)),
  );
  const actual = observe(
    'dash',
    renderings.map(({ script }) => script ?? ''),
  );
  return renderings.map(({ template, value, script }, index) => {
    const expected = plain[templates.indexOf(template)]?.map((call) => call.replaceAll(WORD, () => value));
    return script !== null && isDeepStrictEqual(actual[index]?.toSorted(), expected?.sort());
  });
}
