// @ts-check
// Checks the imports of lib/ and roles/, those of types too: they follow the table, and form no cycle.
import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { parseSync } from 'oxc-parser';

/**
 * What each folder of lib/ and lib/extras/ may import, besides `util`. `index` is lib/index.ts.
 * @type {Readonly<Record<string, string>>}
 */
const ALLOWED = {
  util: '',
  template: '',
  vault: '',
  inventory: 'template vault',
  connection: 'inventory',
  validation: 'inventory',
  model: 'inventory connection validation',
  variables: 'template vault inventory validation model',
  host: 'connection validation model',
  facts: 'template inventory validation model',
  tasks: 'vault validation model',
  report: 'validation model html-report',
  journal: 'validation model',
  run: 'template facts vault inventory connection validation model variables host journal',
  features:
    'template vault inventory connection validation model host journal report load tasks variables run ansible',
  lint: 'features inventory validation model report variables run',
  adhoc: 'features facts inventory validation model host tasks run',
  job: 'features vault inventory connection validation model host report journal variables run',
  index: 'features job facts vault inventory connection validation model host tasks variables run lint adhoc',
  testing: 'features job inventory connection validation model host tasks variables run index',
  load: 'features vault inventory validation model tasks variables run ansible index',
  request:
    'features job vault inventory connection validation model host report journal variables run load adhoc temporal',
  cli: 'features job request load vault inventory connection validation model host report journal variables run lint adhoc index ansible temporal lab html-report',
  // The extras. Their `commands/` may also import everything that `cli` may import.
  ansible: 'features template vault inventory connection validation model host tasks variables run',
  temporal:
    'features job vault inventory connection validation model host journal variables run load request',
  lab: 'inventory connection',
  'html-report': 'validation model report',
  postgres: 'index',
};

/**
 * The directories of roles/domain, lowest first. A directory may import only from earlier entries, so the directories of one entry
 * are independent of each other. `.` stands for the files directly in roles/domain.
 */
const DOMAIN_ORDER = [
  // Shared basics.
  '.',
  'settings markers',
  'build certificates',
  // Products.
  'rabbitmq haproxy keepalived',
  // What spans the cluster.
  'cluster-address',
  'ownership routes migration consent',
  'firewall host-names',
  'shared-settings platforms',
  'client-test',
  'rolling',
  'former-proxies',
];

/**
 * Why a file of roles/domain must not import the target.
 * @param {string} file
 * @param {string} target
 */
function domainObjection(file, target) {
  if (roleOf(target) !== 'domain') return 'roles/domain imports only lib/index.ts and itself';
  const [from = '.', to = '.'] = [file, target].map((path) => dirname(path).split('/')[2]);
  const rankOf = (/** @type {string} */ name) =>
    DOMAIN_ORDER.findIndex((entry) => entry.split(' ').includes(name));
  if (from === to || (rankOf(to) >= 0 && rankOf(to) < rankOf(from))) return undefined;
  return `"${to}" does not precede "${from}" in DOMAIN_ORDER of lib/dev/layers.mjs`;
}

/** @param {string} file */
const layerOf = (file) => /^lib\/(?:extras\/)?([^/.]+)/.exec(file)?.[1];
/** @param {string} file */
const extraOf = (file) => /^lib\/extras\/([^/]+)\//.exec(file)?.[1];
/** @param {string} file */
const isExtraIndex = (file) => file === `lib/extras/${extraOf(file)}/index.ts`;
/** @param {string} file */
const roleOf = (file) => /^roles\/((?:operations\/)?[^/]+)\//.exec(file)?.[1];

/**
 * Why the file must not import the target, which is a path or a package.
 * @param {string} file
 * @param {string} target
 */
function objection(file, target) {
  if (target === 'amqplib' && !file.startsWith('roles/proof/client/')) return 'only the proof speaks AMQP';
  if (!/^(lib|roles|playbooks|spec)\//.test(target)) return undefined;
  const layer = layerOf(file);
  if (layer !== undefined) {
    const isEntry =
      isExtraIndex(target) || (file === 'lib/features/index.ts' && target.endsWith('/feature.ts'));
    if (extraOf(target) && extraOf(target) !== extraOf(file) && !isEntry)
      return 'an extra is reached only through its index.ts';
    if (layer === 'postgres' && layerOf(target) === 'util') return 'it uses only the public API';
    const ofCommand = extraOf(file) && file.includes('/commands/') ? `cli ${ALLOWED.cli}` : '';
    const allowed = `${layer} util ${ALLOWED[layer] ?? ''} ${ofCommand}`.split(' ');
    return allowed.includes(layerOf(target) ?? target) ? undefined : 'not in the table of lib/dev/layers.mjs';
  }
  const role = roleOf(file);
  if (role === undefined || role === 'program' || target === 'lib/index.ts') return undefined;
  if (role === 'domain') return domainObjection(file, target);
  return [role, 'domain', 'operations/support'].includes(roleOf(target) ?? '')
    ? undefined
    : 'a role imports only lib/index.ts and roles/domain';
}

/** @param {string} file @returns {{ eager: string[], all: string[] }} `eager` lacks the targets of `import()` */
function importsOf(file) {
  const text = readFileSync(file, 'utf8');
  const { staticImports, staticExports, dynamicImports } = parseSync(file, text).module;
  const requests = [...staticImports, ...staticExports.flatMap(({ entries }) => entries)];
  const pathOf = (/** @type {string} */ name) => (name.startsWith('.') ? join(dirname(file), name) : name);
  const eager = requests.flatMap(({ moduleRequest }) => moduleRequest?.value ?? []).map(pathOf);
  const lazy = dynamicImports.map(({ moduleRequest: { start, end } }) => text.slice(start + 1, end - 1));
  return { eager, all: [...new Set([...eager, ...lazy.map(pathOf)])] };
}

/** @param {ReadonlyMap<string, readonly string[]>} imports */
function cyclesOf(imports) {
  const visited = new Set();
  /** @type {(file: string, path: readonly string[]) => string[]} */
  const visit = (file, path) => {
    if (path.includes(file)) return [`cycle: ${[...path.slice(path.indexOf(file)), file].join(' → ')}`];
    if (visited.has(file)) return [];
    visited.add(file);
    return (imports.get(file) ?? []).flatMap((target) => visit(target, [...path, file]));
  };
  return [...imports.keys()].flatMap((file) => visit(file, []));
}

const files = ['lib', 'roles']
  .flatMap((top) => readdirSync(top, { recursive: true, encoding: 'utf8' }).map((file) => join(top, file)))
  .filter((file) => file.endsWith('.ts'));
const imports = new Map(files.map((file) => [file, importsOf(file)]));
const problems = cyclesOf(new Map([...imports].map(([file, { all }]) => [file, all])));
for (const [file, { eager, all }] of imports)
  for (const target of all) {
    const isEager = isExtraIndex(file) && eager.includes(target);
    const reason = isEager ? 'the index of an extra may use only import()' : objection(file, target);
    if (reason !== undefined) problems.push(`${file} imports ${target}: ${reason}`);
  }
for (const problem of problems) console.error(problem);
process.exitCode = problems.length === 0 ? 0 : 1;
