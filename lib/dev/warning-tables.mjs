// @ts-check
// Generated from the table of warning codes: the tables in docs/reference/warnings.md.
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { table } from './task-reference.mjs';

/** @param {string} root the repository, with compiled code */
export async function warningTables(root) {
  /** @type {typeof import('../model/results/warning-codes.ts')} */
  const { isStrictCode, WARNING_CODES } = await import(
    pathToFileURL(join(root, 'dist/lib/model/results/warning-codes.js')).href
  );
  const rules = [];
  const others = [];
  for (const [code, row] of Object.entries(WARNING_CODES)) {
    const { cause } = row;
    if (isStrictCode(code)) rules.push([`\`${code}\``, cause, WARNING_CODES[code].declaration]);
    else others.push([`\`${code}\``, 'declaration' in row ? `${cause} \`allow\` silences it.` : cause]);
  }
  return [
    '## Rules',
    table(['code', 'cause', 'how to declare your intent'], rules),
    '## Warnings',
    table(['code', 'cause'], others),
  ].join('\n\n');
}
