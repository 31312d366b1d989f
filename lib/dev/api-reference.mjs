// @ts-check
// The reference in docs/reference/api.md: one line for each export of each entry point, from its declaration and doc comment.
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Declarations } from './declarations.mjs';
import { prose, table } from './task-reference.mjs';

/** @typedef {ReturnType<Declarations['find']>} Found */

/** @param {string} root */
export function apiReference(root) {
  /** @type {Record<string, { types?: string }>} */
  const entries = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')).exports;
  const sections = Object.entries(entries).flatMap(([specifier, { types }]) => {
    if (types === undefined || types.includes('/deprecated/')) return [];
    const source = join(root, types.replace(/^\.\/dist\/(.*)\.d\.ts$/, '$1.ts'));
    const [folder = '', rest] = source.split('*');
    const names = rest === undefined ? [''] : readdirSync(folder).map((name) => name.replace(/\.ts$/, ''));
    const rows = names.sort().flatMap((name) => {
      const path = source.replace('*', name);
      // A folder can have an entry point of its own.
      if (!existsSync(path) || (name && `./${name}` in entries)) return [];
      return rowsOf(path).map((row) => (name ? [`\`${name}\``, ...row] : row));
    });
    const head = [...(rest === undefined ? [] : ['NAME']), 'export', 'description'];
    return [`## ts-play${specifier.slice(1).replace('*', 'NAME')}`, table(head, rows)];
  });
  return sections.join('\n\n');
}

/** The values and then the types of a module, without the deprecated ones. @param {string} path */
function rowsOf(path) {
  const exports = [...new Declarations(path).exports].filter(([, { doc }]) => !isHidden(doc));
  const key = (/** @type {[string, Found]} */ [name, { node }]) =>
    `${node.type.startsWith('TS') ? 'type' : ''} ${name.toLowerCase()}`;
  return exports
    .sort((a, b) => (key(a) < key(b) ? -1 : 1))
    .map(([name, found]) => {
      const text = prose(found.doc.split(/(?:^|\s)@[a-z]\w*(?=\s)/)[0] ?? '');
      if (text === '') throw new Error(`${path}: the export ${name} needs a doc comment`);
      return [`\`${headingOf(name, found)}\``, `${text}${fieldsOf(found)}`];
    });
}

/** @param {string} doc */
function isHidden(doc) {
  return /@(deprecated|internal)\b/.test(doc);
}

/** @param {string} name @param {Found} found */
function headingOf(name, { node }) {
  if (node.type.startsWith('TS')) return `type ${name}`;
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

/** @param {Found} found */
function fieldsOf({ file, node }) {
  if (node.type !== 'TSInterfaceDeclaration') return '';
  const { bases, members } = file.membersOf(node);
  const names = new Set(members.filter(({ doc }) => !isHidden(doc)).map(({ name }) => `\`${name}\``));
  const all = [...names, ...bases.map((base) => `those of \`${base}\``)];
  return all.length === 0 ? '' : ` Fields: ${all.join(', ')}.`;
}
