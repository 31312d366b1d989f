import assert from 'node:assert/strict';
import type { Scope } from '../../lib/template/scope.ts';
import { evaluateTemplate } from '../../lib/template/template.ts';
import { simplified } from '../../lib/template/values.ts';
import { PlayError } from '../../lib/util/errors.ts';
import { Secret } from '../../lib/util/secrets/secret.ts';

/** The variables that the specs of templates use. */
export const vars: Readonly<Record<string, unknown>> = {
  name: 'web01',
  port: 80,
  ratio: 2.5,
  on: true,
  none_value: null,
  empty: '',
  words: ['b', 'a', 'C', 'a'],
  numbers: [3, 1, 2],
  db: { host: 'db1', port: 5432, tags: ['x', 'y'] },
  users: [
    { name: 'ann', uid: 1001, admin: true },
    { name: 'bob', uid: 1002, admin: false },
    { name: 'eve', uid: 1000, admin: true },
  ],
  path: '/etc/app/app.conf',
  pw: new Secret('hunter2'),
};

const scope: Scope = {
  read: (name) => (Object.hasOwn(vars, name) ? vars[name] : undefined),
  advice: () => undefined,
  file: (path) => `content of ${path}\n`,
};

/** The value of a template with {@link vars}. */
export function resultOf(template: string): unknown {
  return simplified(evaluateTemplate(template, scope));
}

/** The error of a template, as `what` and `why`. */
export function errorOf(template: string): string {
  try {
    const value = resultOf(template);
    throw new Error(`no error, but ${JSON.stringify(value)}`);
  } catch (error) {
    assert.ok(error instanceof PlayError, String(error));
    return [error.what, error.why, error.next].filter(Boolean).join('\n');
  }
}

/** Specs of expressions with the values that ansible-core gives. */
export function evaluates(cases: readonly (readonly [expression: string, value: unknown])[]): void {
  for (const [expression, value] of cases) {
    it(`evaluates ${JSON.stringify(expression)}`, () =>
      assert.deepEqual(resultOf(`{{ ${expression} }}`), value));
  }
}

/** Specs of expressions that ts-play refuses. */
export function refuses(cases: readonly (readonly [expression: string, error: RegExp])[]): void {
  for (const [expression, error] of cases) {
    it(`refuses ${JSON.stringify(expression)}`, () => assert.match(errorOf(`{{ ${expression} }}`), error));
  }
}
