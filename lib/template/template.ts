import { Secret } from '../util/secrets/secret.ts';
import { budgeted } from './budget.ts';
import { render } from './render.ts';
import type { Scope } from './scope.ts';
import { parseTemplate } from './syntax/parse.ts';
import type { Part } from './syntax/syntax.ts';
import { finished, watchSecrets } from './values.ts';

/** Parsed templates by their text: a group's variable has the same one on each host. */
const parsed = new Map<string, readonly Part[]>();

/** Whether a text contains what Jinja would evaluate: `{{ expression }}`, `{% statement %}` or `{# comment #}`. */
export function isTemplate(text: string): boolean {
  const comment = text.indexOf('{#');
  return /\{[{%]/.test(text) || (comment >= 0 && text.includes('#}', comment + 2));
}

/**
 * The value of a text with Jinja templates. A text that is one expression has the type of the expression's value. If it
 * uses a secret, its texts and numbers are Secrets.
 * @throws PlayError `input` with the expression, but without a place
 */
export function evaluateTemplate(template: string, scope: Scope): unknown {
  const { result, isSecret } = watchSecrets(() => budgeted(() => resultOf(template, scope)));
  return isSecret ? finished(result, true) : result;
}

function resultOf(template: string, scope: Scope): unknown {
  const body = template.replace(/\n$/, '');
  const parts = parsed.get(body) ?? parseTemplate(body);
  parsed.set(body, parts);
  const value = render(parts, scope);
  // As in Ansible, line breaks at the end stay: those of a text block with |.
  if (value instanceof Secret) return new Secret(value.reveal() + missingBreaks(template, value.reveal()));
  return typeof value === 'string' ? value + missingBreaks(template, value) : value;
}

function missingBreaks(template: string, value: string): string {
  const count = (text: string) => /(?<!\n)\n*$/.exec(text)?.[0].length ?? 0;
  return '\n'.repeat(Math.max(0, count(template) - count(value)));
}
