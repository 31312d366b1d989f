// @ts-check
// The reference in docs/tasks.md, generated from the types and doc comments in lib/tasks.
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Declarations } from './declarations.mjs';

/** @typedef {import('./declarations.mjs').Form} Form */

/** The function of a task type, as opposed to a handler or a fact. */
const TASK = /^\w+ = defineTask\b|^function \w+\([^)]*\): Task\b/;
/** The sentence of a doc comment that gives the default. */
const DEFAULT = / ?\bDefault:? (.*?)\.(?= |$)/;

/**
 * A table of the task types, and a section for each with its example and arguments.
 * @param {string} root
 */
export function taskReference(root) {
  const folder = join(root, 'lib/tasks');
  const files = readFileSync(join(folder, 'index.ts'), 'utf8').match(/(?<= from ')[^']+/g);
  const tasks = [...new Set(files)]
    .flatMap((name) => tasksIn(join(folder, name)))
    .sort((a, b) => (a.name < b.name ? -1 : 1));
  const rows = tasks.map(({ name, summary }) => [`[\`${name}\`](#${name.toLowerCase()})`, summary]);
  return [
    table(['task', 'description'], rows),
    ...tasks.map(({ section }) => section),
    '## Options of every task',
    "They are the second argument: `file({ path, content }, { notify: restart('nginx') })`.",
    argumentTable(new Declarations(join(root, 'lib/model/task.ts')).forms('TaskOptions')),
  ].join('\n\n');
}

/** @param {string} path */
function tasksIn(path) {
  const file = new Declarations(path);
  const exported = file.all.filter(({ isExported }) => isExported);
  // A task type with a folder of its own may have its types there.
  const apart = path.replace(/\.ts$/, '/want.ts');
  const wants = existsSync(apart) ? new Declarations(apart) : file;
  // The first type has the arguments; the others are parts of it.
  const types = wants.all.filter(({ name, isExported }) => isExported && name.endsWith('Want'));
  return exported
    .filter(({ code }) => TASK.test(code))
    .map(({ name, doc }) => {
      const [words = '', example] = doc.split('@example');
      if (!example) throw new Error(`${path}: the doc comment of ${name} needs an @example`);
      const summary = prose(words);
      const used = [...new Set(example.match(/\b[a-z]\w*(?=\()|\bsh(?=`)/g))].sort().join(', ');
      const parts = types.flatMap((type, i) => [
        `${i > 0 ? `\`${type.name}\`: ` : ''}${prose(type.doc)}`,
        argumentTable(wants.forms(type.name)),
      ]);
      const code = `\`\`\`ts\nimport { ${used} } from 'ts-play';\n\n${example.trim()};\n\`\`\``;
      return {
        name,
        summary,
        section: [`## ${name}`, code, ...(parts.length > 0 ? parts : [summary])].join('\n\n'),
      };
    });
}

/** @param {readonly Form[]} forms */
function argumentTable(forms) {
  const required = forms.map((form) => form.filter(({ isOptional }) => !isOptional));
  const isRequired = (/** @type {string} */ name) =>
    required.every((form) => form.some((each) => each.name === name));
  const names = [...new Set(forms.flat().map(({ name }) => name))];
  const rows = [...names.filter(isRequired), ...names.filter((name) => !isRequired(name))].map((name) => {
    const all = forms.flat().filter((each) => each.name === name);
    const type = [...new Set(all.map((each) => each.type))].join(' | ');
    const doc = prose(all.find((each) => each.doc)?.doc ?? '');
    const usual = DEFAULT.exec(doc)?.[1] ?? (type === 'boolean' ? '`false`' : 'none');
    return [
      `\`${name}\``,
      `\`${type}\``,
      isRequired(name) ? '**required**' : usual,
      doc.replace(DEFAULT, ''),
    ];
  });
  const choices = required.map((form) =>
    form
      .filter(({ name }) => !isRequired(name))
      .map(({ name, type }) => `\`${name}${type.startsWith("'") ? `: ${type}` : ''}\``)
      .join(' with '),
  );
  const choice = forms.length > 1 ? `One of these is required: ${choices.join(', ')}.\n\n` : '';
  return choice + table(['argument', 'type', 'default', 'description'], rows);
}

/**
 * @param {readonly string[]} head
 * @param {readonly string[][]} rows
 */
function table(head, rows) {
  return [head, head.map(() => '---'), ...rows]
    .map((cells) => `| ${cells.map((cell) => cell.trim().replaceAll('|', '\\|')).join(' | ')} |`)
    .join('\n');
}

/** @param {string} doc */
function prose(doc) {
  return doc
    .replace(/\s+/g, ' ')
    .replace(/\]\((\.\.\/)+docs\//g, '](')
    .replace(/\{@link ([\w.]+)\}/g, '`$1`')
    .trim();
}
