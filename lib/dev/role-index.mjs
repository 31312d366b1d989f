// Generated from the folders in roles: the index of the shipped modules, and the reference of their variables.
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { importCompiled } from './compiled-tables.mjs';
import { codeList, table } from './task-reference.mjs';

/** Folders with an index, as `{ name, path }`; the path is relative to the root. */
function folders(root, under) {
  if (!existsSync(join(root, under))) return [];
  return readdirSync(join(root, under))
    .filter((name) => existsSync(join(root, under, name, 'index.ts')))
    .sort()
    .map((name) => ({ name, path: `${under}/${name}` }));
}

/** All shipped folders: roles, then operations. */
function shippedFolders(root) {
  return [
    ...folders(root, 'roles').filter(({ name }) => name !== 'proof'),
    ...folders(root, 'roles/operations'),
    ...folders(root, 'roles').filter(({ name }) => name === 'proof'),
  ];
}

/** The specifier for imports: `ts-play/roles/NAME`, `ts-play/operations/NAME` or `ts-play/proof`. */
function moduleOf({ name, path }) {
  if (name === 'proof') return 'ts-play/proof';
  return path.startsWith('roles/operations/') ? `ts-play/operations/${name}` : `ts-play/roles/${name}`;
}

/** The source of roles/program/shipped.ts. */
export function roleIndex(root) {
  const shipped = shippedFolders(root);
  const imports = shipped.map(
    ({ name, path }) => `import * as ${camel(name)} from '../${path.slice('roles/'.length)}/index.ts';`,
  );
  const entries = shipped.map((folder) => `  '${moduleOf(folder)}': ${camel(folder.name)},`);
  return `${imports.join('\n')}

/** The modules that a playbook can import in addition to the library, by specifier: roles, operations and the proof. */
export const shippedModules: Readonly<Record<string, object>> = {
${entries.join('\n')}
};
`;
}

/** The compiled roles and operations of a directory. The one that is named after the directory comes first. */
async function definitions(root, { name, path }) {
  const module = await importCompiled(root, `${path}/index.js`);
  return Object.entries(module)
    .filter(([, value]) => typeof value === 'function' && 'definition' in value)
    .map(([exported, value]) => ({ ...value.definition, params: value.params, exported }))
    .sort((a, b) => Number(b.name === name) - Number(a.name === name));
}

/** The variables of all roles, and the names of the operations' parameters. A shared variable is listed under the first role. */
export async function allVariables(root) {
  const { varsTable } = await import('../../spec/support/vars-table.ts');
  const parts = [];
  const operations = [];
  const seen = new Set();
  for (const folder of shippedFolders(root)) {
    const all = await definitions(root, folder);
    const [main] = all;
    for (const { exported, params } of all)
      if (params) operations.push([`\`${exported}\``, codeList(Object.keys(params.properties))]);
    const own = Object.entries(main.vars?.properties ?? {}).filter(
      ([key]) => !seen.has(key) && seen.add(key),
    );
    if (main.params || own.length === 0) continue;
    const variables = varsTable({ ...main.vars, properties: Object.fromEntries(own) });
    parts.push(`## ${folder.name}`, main.description, variables);
  }
  return [
    ...parts,
    '## Parameters of operations',
    'The [maintenance playbooks](../rabbitmq/runbook.md) use operations, which take parameters instead of variables. `ts-play PLAYBOOK --help` explains those that are options, and your editor shows the others.',
    table(['operation', 'parameters'], operations),
  ].join('\n\n');
}

/** Converts the kebab-case name of a folder or file to camelCase. */
export function camel(name) {
  return name.replace(/^.*\//, '').replace(/-(\w)/g, (_, letter) => letter.toUpperCase());
}
