// @ts-check
// Generated from the support table of the engine: the table in the manual.
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

/** @typedef {typeof import('../model/kinds/support.ts').SUPPORT} Table */

/** @type {Readonly<Record<keyof Table, string>>} */
const ROWS = {
  state: 'desired state: `file`, `packages`, `command` with a guard',
  action: 'action: `action`, `command` without a guard',
  call: '`ansibleModule`',
  wait: 'wait: `until`, `waitForPort`',
  download: '`fetchFile`',
  message: '`debug`, `fail`',
  handler: 'handler',
  flush: '`flushHandlers`',
  confirm: 'the login test of `confirmed`',
  inProcess: 'inventory edit, as in `scale-out.ts`',
  result: 'tasks from `withResult` of an action',
  role: '`ansibleRole`',
};

/** @type {Readonly<Record<keyof Table['state'], string>>} */
const COLUMNS = {
  check: '`--check`',
  drift: '`drift`',
  plan: '`plan`',
  resume: '`resume`',
  undo: '`undo`',
  confirmed: 'in `confirmed`',
  on: '`on`',
  temporal: 'Temporal',
};

/** @param {string} root the repository, with compiled code */
export async function supportTable(root) {
  const { SUPPORT } = await import(pathToFileURL(join(root, 'dist/lib/model/kinds/support.js')).href);
  const head = ['kind', ...Object.values(COLUMNS)];
  const rows = Object.entries(ROWS).map(([kind, label]) => [
    label,
    ...Object.keys(COLUMNS).map((column) => SUPPORT[kind][column]),
  ]);
  return [head, head.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |`).join('\n');
}
