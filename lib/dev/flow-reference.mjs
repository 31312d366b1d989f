// @ts-check
// The references in docs/reference/plays.md, generated from types and doc comments.
import { join } from 'node:path';
import { Declarations } from './declarations.mjs';
import { argumentTable, prose, table, withKeys } from './task-reference.mjs';

/** @param {string} root */
export function flowReference(root) {
  return [
    functionSection(root, 'model/flow/block.ts', 'block', 'Block'),
    functionSection(root, 'tasks/commands/confirmed.ts', 'confirmed', 'Confirmed'),
    functionSection(root, 'features/pruning/pruned.ts', 'pruned', 'Pruned'),
    functionSection(root, 'features/pruning/pruned.ts', 'unpruned'),
    functionSection(root, 'model/flow/with-result.ts', 'withResult', undefined, 'ScriptResult'),
  ].join('\n\n');
}

/** @param {string} root */
export function playReference(root) {
  const forms = new Declarations(join(root, 'lib/model/play.ts')).forms('Play');
  // Only `parallel` sets the branches.
  const written = forms.map((form) => form.filter(({ name }) => name !== 'branches'));
  return argumentTable(written.map(withKeys), 'key').replaceAll('| `T` |', '| `TaskList \\| TaskFunction` |');
}

/** @param {string} root */
export function factReference(root) {
  const facts = new Declarations(join(root, 'lib/model/fact-types.ts'));
  return [
    '## facts',
    'A function of tasks gets these values as `facts`: `tasks: ({ facts }) => [ … ]`. Sizes are in bytes, and a field with `?` may be undefined. [Roles and steps](../guide/roles.md#facts) explains other facts.',
    fieldTable(facts, 'HostFacts'),
    functionSection(root, 'facts/files.ts', 'stat', 'StatOptions', 'FileInfo').replace(
      '| `exists` | `true` |',
      '| `exists` | `boolean` |',
    ),
    'A missing path has only `path` and `exists`.',
    functionSection(root, 'facts/files.ts', 'find', 'FindOptions'),
    'Its result is a list with the fields of [`stat`](#stat).',
  ].join('\n\n');
}

/** @param {string} root @param {string} path @param {string} name @param {string} [given] the type of its argument @param {string} [result] */
function functionSection(root, path, name, given, result) {
  const file = new Declarations(join(root, 'lib', path));
  const [text = '', ...tags] = file.find(name).doc.split(/^(?=@)/m);
  const options = tags.flatMap((tag) => /^@param \w+ (.*)/s.exec(tag)?.[1] ?? []);
  return [
    `## ${name}`,
    ...[text, ...options].map(prose),
    ...(given ? [argumentTable(file.forms(given)).replaceAll('| `T` |', '| `TaskList` |')] : []),
    ...(result ? ['The result has these fields:', fieldTable(file, result)] : []),
  ].join('\n\n');
}

/** The properties of a type, with those of the file's other interfaces that it contains. @param {Declarations} file @param {string} type */
function fieldTable(file, type) {
  /** @param {string} name @param {string} prefix @returns {string[][]} */
  const rowsOf = (name, prefix) =>
    file
      .forms(name)
      .flat()
      .flatMap((field) => {
        const [, inner = '', list = ''] = /^(\w+)(\[\])?$/.exec(field.types[0] ?? '') ?? [];
        if (file.all.some((each) => each.name === inner))
          return rowsOf(inner, `${prefix}${field.name}${list}.`);
        return [
          [
            `\`${prefix}${field.name}${field.isOptional ? '?' : ''}\``,
            `\`${field.types.join(' | ')}\``,
            prose(field.doc),
          ],
        ];
      });
  return table(['field', 'type', 'description'], rowsOf(type, ''));
}
