// @ts-check
// The reference in docs/reference/api.md: the functions, classes and constants of each entry point.
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { Declarations } from './declarations.mjs';
import { codeList, prose, table, taskTypes } from './task-reference.mjs';

/** @typedef {ReturnType<Declarations['find']>} Found */

const MAIN_NAMES =
  'definePlaybook definePlay defineRole defineTask block withResult sh secret loadInventory run';
/** The code with which a sentence ends. */
const EXAMPLE = /(?<!`): `.*`\.$/;
/** The sections of the module `ts-play`. An export is in the first section that matches its source file below lib/. */
const PURPOSES = Object.entries({
  'Plays, roles and steps':
    /^model\/(flow\/|play|operation|step|config)|^tasks\/commands\/|^features\/pruning\//,
  'Facts and handlers': /^facts\/|^model\/fact|^tasks\/(?!support\/|.*(replace|transaction)\.ts)/,
  'Secrets and Ansible Vault': /^util\/secrets\/|^vault\//,
  'Inventories and variables': /^inventory\/|^adhoc\//,
  'Validation and errors':
    /^(run|lint)\/|^features\/run\.ts|^model\/keys|^util\/(errors|mistakes|text\/nearest)/,
  'Shell code and custom task types': /^(tasks|model)\/|^util\/sh/,
  Connections: /^connection\//,
  Utilities: /./,
});

/** The modules and sections whose exports are listed without descriptions, because few programs need them. */
const HELPERS = [
  './proof',
  './adhoc',
  'Validation and errors',
  'Shell code and custom task types',
  'Connections',
  'Utilities',
];

/** @param {string} root */
export function apiReference(root) {
  /** @type {Record<string, { types?: string }>} */
  const entries = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')).exports;
  const tasks = new Set(taskTypes(root).map(({ name }) => name));
  const sections = Object.entries(entries).flatMap(([specifier, { types }]) => {
    if (types === undefined || specifier === './postgres') return [];
    const source = join(root, types.replace(/^\.\/dist\/(.*)\.d\.ts$/, '$1.ts'));
    const [folder = '', rest] = source.split('*');
    const names = rest === undefined ? [''] : readdirSync(folder).map((name) => name.replace(/\.ts$/, ''));
    const exports = names.sort().flatMap((module) => {
      const path = source.replace('*', module);
      // A directory can have a dedicated entry point.
      if (!existsSync(path) || (module && `./${module}` in entries)) return [];
      return exportsOf(path).map((each) => ({ ...each, module }));
    });
    const listed = exports.filter(({ name, isType }) => !isType && name !== 'default' && !tasks.has(name));
    const title = `## ts-play${specifier.slice(1).replace('*', 'NAME')}`;
    if (rest !== undefined) return [title, listByModule(listed)];
    const listOf = (/** @type {typeof listed} */ group) => codeList(group.map(({ heading }) => heading));
    if (HELPERS.includes(specifier)) return [title, listOf(listed)];
    const tableOf = (/** @type {typeof listed} */ group) =>
      table(
        ['export', 'description'],
        group.map(({ heading, summary }) => [`\`${heading}\``, summary]),
      );
    if (specifier !== '.') return [title, tableOf(listed)];
    const main = MAIN_NAMES.split(' ').flatMap((name) => listed.filter((each) => each.name === name));
    const purposeOf = (/** @type {string} */ path) =>
      PURPOSES.find(([, files]) => files.test(relative(join(root, 'lib'), path)))?.[0];
    const groups = PURPOSES.flatMap(([title]) => [
      `### ${title}`,
      (HELPERS.includes(title) ? listOf : tableOf)(
        listed.filter((each) => !main.includes(each) && purposeOf(each.path) === title),
      ),
    ]);
    return ['## ts-play', '### Main functions', tableOf(main), ...groups];
  });
  return sections.join('\n\n');
}

/** @param {readonly { module: string, name: string }[]} exports */
function listByModule(exports) {
  return [...Map.groupBy(exports, ({ module }) => module)]
    .map(([module, own]) => `- **${module}**: ${codeList(own.map(({ name }) => name))}`)
    .join('\n');
}

/** The public exports of a module, each with the first sentence of its doc comment. @param {string} path */
function exportsOf(path) {
  return [...new Declarations(path).exports]
    .filter(([, { doc }]) => !/@internal\b/.test(doc))
    .sort(([a], [b]) => (a.toLowerCase() < b.toLowerCase() ? -1 : 1))
    .map(([name, found]) => {
      const text = prose(found.doc.split(/(?:^|\s)@[a-z]\w*(?=\s)/)[0] ?? '');
      if (text === '') throw new Error(`${path}: the export ${name} needs a doc comment`);
      const [sentence = text] = text.split(/(?<=\.) (?=[A-Z`])/);
      const summary = sentence.replace(EXAMPLE, '.');
      const isType = ['TSInterfaceDeclaration', 'TSTypeAliasDeclaration'].includes(found.node.type);
      return { name, heading: headingOf(name, found), summary, isType, path: found.file.path };
    });
}

/** @param {string} name @param {Found} found */
function headingOf(name, { node }) {
  if (node.type === 'ClassDeclaration') return `class ${name}`;
  if (node.type !== 'FunctionDeclaration') return name;
  const parameters = node.params.map((given) => {
    const each =
      given.type === 'RestElement' ? given.argument : given.type === 'AssignmentPattern' ? given.left : given;
    const isOptional = given.type === 'AssignmentPattern' || ('optional' in each && each.optional);
    return `${given.type === 'RestElement' ? '...' : ''}${'name' in each ? each.name : '{…}'}${isOptional ? '?' : ''}`;
  });
  return `${name}(${parameters.join(', ')})`;
}
