// @ts-check
// Generated from the support table of the engine: the table in the manual.
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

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

/** @param {string} root the repository, with compiled code */
export async function supportTable(root) {
  const { SUPPORT } = await import(pathToFileURL(join(root, 'dist/lib/model/kinds/support.js')).href);
  const head = ['kind', ...Object.values(COLUMNS)];
  const rows = Object.entries(ROWS).map(([kind, label]) => [
    label,
    ...Object.keys(COLUMNS).map((column) => VALUES[SUPPORT[kind][column]] ?? SUPPORT[kind][column]),
  ]);
  return [head, head.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |`).join('\n');
}
