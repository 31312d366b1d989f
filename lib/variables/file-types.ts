// The types of variables that have no schema, from their values as they are written.

import { isTemplate } from '../inventory/vars/templates.ts';
import type { RoleSource } from '../model/role-source.ts';
import { perRun } from '../util/run-scope.ts';
import { inferSchema } from '../validation/schema/infer-schema.ts';
import type { Schema } from '../validation/schema/schema.ts';
import { mapParts } from '../validation/schema/schema-parts.ts';
import { allFiles } from './role-files.ts';

/** A sample of what an expression gives that ends with one of these filters. */
const FILTERS: readonly (readonly [RegExp, unknown])[] = [
  [/^(?:int|float|length|count)$/, 0],
  [/^bool$/, true],
  [/^(?:string|join|lower|upper|trim|replace|regex_replace|basename|dirname|quote)$/, ''],
];

const known = perRun(() => new WeakMap<RoleSource, ReadonlyMap<string, Schema>>());

/** The schema of each variable in a role's files. */
export function typesInFiles(source: RoleSource): ReadonlyMap<string, Schema> {
  return known().getOrInsertComputed(source, () =>
    typesOf(
      allFiles(source).flatMap(({ entries, mentioned }) => [
        ...mentioned.map((name) => [name, null] as const),
        ...[...entries].map(([name, { value }]) => [name, value] as const),
      ]),
    ),
  );
}

/** The schema of each variable, from all its values. An empty value says nothing. No template is evaluated. */
export function typesOf(
  written: Iterable<readonly [name: string, value: unknown]>,
): ReadonlyMap<string, Schema> {
  const samples = new Map<string, Set<unknown>>();
  for (const [name, value] of written) {
    const own = samples.get(name) ?? new Set();
    samples.set(name, value === null ? own : own.add(value));
  }
  const resolve = (text: string, open: readonly string[] = []): readonly unknown[] => {
    if (!isTemplate(text)) return [text];
    const [, expression] = /^\{\{-?((?:(?!\{\{).)*?)-?\}\}\n?$/s.exec(text) ?? [];
    if (expression === undefined) return [text.includes('{%') ? undefined : ''];
    const name = expression.trim();
    const own = open.includes(name) ? [] : [...(samples.get(name) ?? [])];
    if (own.length > 0)
      return own.flatMap((each) => (typeof each === 'string' ? resolve(each, [...open, name]) : [each]));
    // After an operator or a condition, the last filter is not that of the whole.
    const [, filter = ''] = /^[\w.]+(?:\s*\|\s*(\w+)(?:\([^()]*\))?)+$/.exec(name) ?? [];
    return [FILTERS.find(([names]) => names.test(filter))?.[1]];
  };
  const finite = withoutLoops(resolve);
  return new Map([...samples].map(([name, values]) => [name, inferSchema([...values], finite)]));
}

/** A list or a map may contain a template that names it. Only plain values are certain to end. */
function withoutLoops(resolve: (text: string) => readonly unknown[]): (text: string) => readonly unknown[] {
  const literal = (value: unknown): unknown =>
    typeof value === 'string' && isTemplate(value)
      ? resolve(value).find((each) => typeof each !== 'object')
      : mapParts(value, literal);
  return (text) => resolve(text).map(literal);
}
