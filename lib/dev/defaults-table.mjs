// @ts-check
// The manual's table of the values that `rabbit_defaults` selects.
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

/** @param {string} root */
export async function defaultsTable(root) {
  const compiled = pathToFileURL(join(root, 'dist/roles/domain/settings/release-defaults/table.js'));
  /** @type {typeof import('../../roles/domain/settings/release-defaults/table.ts')} */
  const { RELEASE_DEFAULTS, EFFECTS } = await import(compiled.href);
  /** @param {unknown} value */
  const cell = (value) =>
    value === undefined ? 'not set' : `\`${Array.isArray(value) ? `[${value.join(', ')}]` : value}\``;
  const rows = RELEASE_DEFAULTS.map(({ of, variable, value, since, purpose, effect }) => [
    `\`${variable}\``,
    cell(Reflect.get(of.vars.properties[variable] ?? {}, 'default')),
    cell(value),
    since,
    purpose,
    EFFECTS[effect],
  ]);
  const heading = ['variable', 'before', 'value', 'from', 'purpose', 'effect of the change'];
  return [heading, heading.map(() => '---'), ...rows].map((row) => `| ${row.join(' | ')} |`).join('\n');
}
