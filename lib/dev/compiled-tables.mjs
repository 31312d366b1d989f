// @ts-check
// The tables of the manual that are generated from tables in the compiled code.
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { table } from './task-reference.mjs';

/** @typedef {typeof import('../model/kinds/support.ts').SUPPORT} Table */

/** @type {Readonly<Record<keyof Table, string>>} */
const ROWS = {
  state: 'idempotent tasks, such as `file` or `command` with `creates`',
  action: 'actions (tasks that run every time)',
  call: '`ansibleModule`',
  wait: '`until`, `waitForPort`',
  download: '`fetchFile`',
  message: '`debug`, `fail`',
  handler: 'handlers with a script, such as `restart`',
  flush: '`flushHandlers`',
  confirm: 'the test login at the end of `confirmed`',
  inProcess: 'edits to the inventory file, as in `scale-out.ts`',
  result: 'tasks that `withResult` builds from the output of an action',
  role: '`ansibleRole`',
};

/** @type {Readonly<Record<keyof Table['state'], string>>} */
const COLUMNS = {
  check: '`--check`',
  drift: '`drift`',
  plan: '`plan`',
  resume: '`resume`',
  undo: '`undo`',
  confirmed: 'inside `confirmed`',
  on: 'delegation (`on`)',
  temporal: 'Temporal',
};

/**
 * The manual's wording for values whose internal names are unclear to users.
 * @type {Readonly<Record<string, string>>}
 */
const VALUES = { 'no need': 'not needed', counted: 'not checked', listed: 'not restored' };

/** What each kind of task supports. @param {string} root the repository, with compiled code */
export async function supportTable(root) {
  const { SUPPORT } = await importCompiled(root, 'lib/model/kinds/support.js');
  const rows = Object.entries(ROWS).map(([kind, label]) => [
    label,
    ...Object.keys(COLUMNS).map((column) => VALUES[SUPPORT[kind][column]] ?? SUPPORT[kind][column]),
  ]);
  return table(['kind', ...Object.values(COLUMNS)], rows);
}

/** The tables in docs/reference/warnings.md. @param {string} root */
export async function warningTables(root) {
  /** @type {typeof import('../validation/rules/warning-codes.ts')} */
  const { isStrictCode, WARNING_CODES } = await importCompiled(root, 'lib/validation/rules/warning-codes.js');
  const rules = [];
  const others = [];
  for (const [code, row] of Object.entries(WARNING_CODES)) {
    const { cause } = row;
    if (isStrictCode(code))
      rules.push([`\`${code}\``, cause, otherWayOf(code, WARNING_CODES[code].declaration)]);
    else others.push([`\`${code}\``, 'declaration' in row ? `${cause} \`allow\` silences it.` : cause]);
  }
  return [
    '## Rules',
    table(['code', 'cause', 'instead of `allow`'], rules),
    '## Warnings',
    table(['code', 'cause'], others),
  ].join('\n\n');
}

/** A rule's declaration, unless that is `allow` with its code. @param {string} code @param {string} declaration */
function otherWayOf(code, declaration) {
  return declaration.includes(`allow: ['${code}']`) ? '' : declaration;
}

/** Imports a compiled module. @param {string} root @param {string} path below dist */
export function importCompiled(root, path) {
  return import(pathToFileURL(join(root, 'dist', path)).href);
}
