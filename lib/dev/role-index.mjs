// Generated from the folders in roles: the index of the shipped modules, their READMEs, and the reference of their variables.
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { importCompiled } from './compiled-tables.mjs';

/** The page in docs/rabbitmq, where it is not `configuration` for a role or `runbook` for an operation. */
const GUIDES = {
  'rabbit-adopt': 'existing-clusters',
  'rabbit-status': 'runbook',
  'rabbit-blue-green': 'migration',
  'rabbit-migrate': 'migration',
  'rabbit-forget': 'troubleshooting',
  'rabbit-clients': 'site',
  'proxy-leave': 'proxies',
  'rabbit-backup': 'backups',
  'rabbit-resend': 'queues',
  'rabbit-restore': 'backups',
  'rabbit-drain': 'maintenance',
  'rabbit-reboot': 'maintenance',
  'rabbit-grow': 'scaling',
  'rabbit-leave': 'scaling',
  'rabbit-restart': 'restarts',
  'rabbit-start': 'restarts',
  'rabbit-stop': 'restarts',
  'rabbit-upgrade': 'upgrades',
  proof: 'fault-injection',
};

/** Folders with an index, as `{ name, path }`; the path is relative to the root. */
function folders(root, under) {
  if (!existsSync(join(root, under))) return [];
  return readdirSync(join(root, under))
    .filter((name) => existsSync(join(root, under, name, 'index.ts')))
    .sort()
    .map((name) => ({ name, path: `${under}/${name}` }));
}

/** All shipped folders: roles, then operations. */
export function shippedFolders(root) {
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

/** The roles whose README is written by hand. */
export const MAIN_ROLES = ['erlang-cookie', 'rabbit-join', 'ha-policy', 'haproxy-build', 'keepalived-build'];

/** The file names of the shipped playbooks. */
function playbookFiles(root) {
  return readdirSync(join(root, 'playbooks'))
    .filter((name) => name.endsWith('.ts'))
    .sort();
}

/** The README of a role or operation: its purpose, its import, and links to the manual and to its callers. */
export async function roleReadme(root, folder) {
  const [{ description, exported, params }] = await definitions(root, folder);
  const docs = relative(folder.path, 'docs');
  const callers = playbookFiles(root)
    .filter((file) => readFileSync(join(root, 'playbooks', file), 'utf8').includes(`'${moduleOf(folder)}'`))
    .map((file) => `[${file}](${relative(folder.path, 'playbooks')}/${file})`);
  const usage = callers.length === 0 ? '' : `\nFor a complete call, see ${callers.join(', ')}.\n`;
  return `# ${folder.name}

${description} See the [reference](${docs}/reference/variables.md#${folder.name}) and the [guide](${docs}/rabbitmq/${GUIDES[folder.name] ?? (params ? 'runbook' : 'configuration')}.md).

\`\`\`ts
import { ${exported} } from '${moduleOf(folder)}';
\`\`\`
${usage}`;
}

/** The variables of all roles and the parameters of all operations. A shared variable is listed under the first role. */
export async function allVariables(root) {
  const { varsTable } = await importCompiled(root, 'spec/support/vars-table.js');
  const parts = [];
  const seen = new Set();
  for (const folder of shippedFolders(root)) {
    const [main, ...others] = await definitions(root, folder);
    parts.push(`## ${folder.name}`, main.description);
    const own = Object.entries(main.vars?.properties ?? {}).filter(
      ([key]) => !seen.has(key) && seen.add(key),
    );
    if (!main.params && own.length > 0)
      parts.push(varsTable({ ...main.vars, properties: Object.fromEntries(own) }));
    const operations = [main, ...others].filter(
      ({ params }) => Object.keys(params?.properties ?? {}).length > 0,
    );
    // Operations with the same parameters share a table.
    for (const table of new Set(operations.map(({ params }) => varsTable(params)))) {
      const users = operations.filter(({ params }) => varsTable(params) === table);
      const names = users.map(({ exported }) => `\`${exported}\``).join(' and ');
      parts.push(varsTable(users[0].params, `parameter of ${names}`));
    }
  }
  return [
    ...parts,
    '## Further options of playbooks',
    ...(await playbookOptions(root, varsTable, parts)),
  ].join('\n\n');
}

/** A table for each shipped playbook with parameters that the `listed` tables of the operations lack. */
async function playbookOptions(root, varsTable, listed) {
  const rows = new Set(listed.flatMap((table) => table.split('\n')));
  const tables = [];
  for (const file of playbookFiles(root)) {
    const compiled = await importCompiled(root, `playbooks/${file.replace(/ts$/, 'js')}`);
    const { params = { properties: {} } } = compiled.default;
    const [heading, rule, ...all] = varsTable(params, `option of \`${file}\``).split('\n');
    const own = all
      .filter((row) => !rows.has(row))
      .map((row) => row.replace(/\w+/, (name) => `--${name.replaceAll('_', '-')}`));
    if (own.length > 0) tables.push([heading, rule, ...own].join('\n'));
  }
  return tables;
}

/** Converts the kebab-case name of a folder or file to camelCase. */
export function camel(name) {
  return name.replace(/^.*\//, '').replace(/-(\w)/g, (_, letter) => letter.toUpperCase());
}
