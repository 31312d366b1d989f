// @ts-check
// The reference in docs/reference/tasks.md, generated from the types and doc comments in lib/tasks.
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { Declarations } from './declarations.mjs';

/** @typedef {import('./declarations.mjs').Form} Form */

/** The function of a task type, as opposed to a handler or a fact. */
const TASK = /^\w+ = defineTask\b|^function \w+(?:<[^>]*>)?\([^)]*\): (?:Script)?Task\b/;
/** The sentence of a doc comment that gives the default. */
const DEFAULT = / ?\bDefault:? (.*?)\.(?= |$)/;
/** The row of the argument that all PostgreSQL tasks have. */
const SERVER_ROW = /\n\| `server` .*/;
/** The types whose keys have rows, each with the keys that users rarely need. */
const NESTED = new Map([
  ['Retry', []],
  ['Gate', ['allow']],
  ['Handler', ['replaces', 'resources']],
]);
/** Maps a task type to a related type, whose section describes the arguments that both have in common. */
const RELATED = new Map([
  ['action', 'command'],
  ['archive', 'download'],
  ['directory', 'permissions'],
  ['download', 'permissions'],
  ['http', 'download'],
  ['iniSetting', 'line'],
  ['pip', 'command'],
  ['postgresReplica', 'postgresPrimary'],
  ['replace', 'line'],
  ['template', 'file'],
  ['textBlock', 'line'],
  ['touch', 'permissions'],
]);

/**
 * A list of the task types, and a section for each with its example and arguments.
 * @param {string} root
 */
export function taskReference(root) {
  const tasks = taskTypes(root);
  return [
    tasks.map(({ name }) => `[${name}](#${name.toLowerCase()})`).join(' · '),
    ...sectionsOf(tasks),
    '## Options of every task',
    "Pass these options as the second argument: `file({ path, content }, { notify: restart('nginx') })`.",
    argumentTable(
      new Declarations(join(root, 'lib/model/task.ts')).forms('TaskOptions').map(withKeys),
      'option',
    ),
  ].join('\n\n');
}

/** The sections of `ts-play/postgres`. @param {string} root */
export function postgresReference(root) {
  const tasks = taskFiles(root, 'lib/extras/postgres/api.ts').flatMap(({ path, types }) =>
    tasksIn(path, types, 'ts-play/postgres'),
  );
  const server = new Declarations(join(root, 'lib/extras/postgres/server.ts')).forms('PostgresServer');
  const peer = new Declarations(join(root, 'lib/extras/postgres/peer.ts')).forms('PostgresPeer');
  return [
    ...sectionsOf(tasks.map(({ name, section }) => ({ name, section: section.replace(SERVER_ROW, '') }))),
    '## The argument `server`',
    'Every task has this argument, which names the server and its administrator.',
    argumentTable(server),
    '## The arguments `primary` and `replicas`',
    argumentTable(peer),
  ].join('\n\n');
}

/** @param {readonly { name: string, section: string }[]} tasks */
function sectionsOf(tasks) {
  return tasks.map(({ name, section }) => {
    const related = tasks.find((task) => task.name === RELATED.get(name));
    return related ? linkSharedArguments(section, related) : section;
  });
}

/**
 * Replaces the optional arguments whose rows are identical in the related section with a link to that section.
 * @param {string} section
 * @param {{ name: string, section: string }} related
 */
function linkSharedArguments(section, related) {
  const lines = section.split('\n');
  const relatedLines = new Set(related.section.split('\n'));
  const shared = lines.filter(
    (line) => line.startsWith('| `') && !line.includes('**required**') && relatedLines.has(line),
  );
  if (shared.length === 0) return section;
  const names = shared.map((row) => row.split(' ')[1]).join(', ');
  const link = `[\`${related.name}\`](#${related.name.toLowerCase()})`;
  const remaining = lines.filter((line) => !shared.includes(line)).join('\n');
  return `${remaining}\n\nIt also accepts these arguments of ${link}: ${names}.`;
}

/** All task types, sorted by name. @param {string} root */
export function taskTypes(root) {
  return taskFiles(root)
    .flatMap(({ path, types }) => tasksIn(path, types))
    .sort((a, b) => (a.name < b.name ? -1 : 1));
}

/** The files of the task types, each with the types of its arguments. @param {string} root */
export function taskFiles(root, index = 'lib/tasks/index.ts') {
  const folder = dirname(join(root, index));
  const exports = readFileSync(join(root, index), 'utf8').matchAll(/\{([^}]*)\} from '([^']+)'/g);
  return [...exports].map(([, names = '', path = '']) => ({
    path: join(folder, path),
    types: names.match(/\w+Want\b/g) ?? [],
  }));
}

/**
 * @param {string} path
 * @param {readonly string[]} types the first one has the arguments; the others are parts of it
 */
function tasksIn(path, types, module = 'ts-play') {
  const file = new Declarations(path);
  const exported = file.all.filter(({ isExported }) => isExported);
  return exported
    .filter(({ code }) => TASK.test(code))
    .map(({ name, doc }) => {
      const [words = '', example] = doc.split('@example');
      if (!example) throw new Error(`${path}: the doc comment of ${name} needs an @example`);
      const summary = prose(words);
      const used = [...new Set(example.match(/\b[a-z]\w*(?=\()|\bsh(?=`)/g))].sort().join(', ');
      const parts = types.flatMap((type, i) => [
        `${i > 0 ? `\`${type}\`: ` : ''}${prose(file.find(type).doc)}`,
        argumentTable(file.forms(type)),
      ]);
      const code = `\`\`\`ts\nimport { ${used} } from '${module}';\n\n${example.trim()};\n\`\`\``;
      return {
        name,
        section: [`## ${name}`, code, ...(parts.length > 0 ? parts : [summary])].join('\n\n'),
      };
    });
}

/**
 * Adds the keys of nested objects after their properties, as in `retry.attempts`.
 * @param {Form} form
 * @returns {Form}
 */
export function withKeys(form) {
  return form.flatMap((property) => {
    const type = property.types[0]?.replace('[]', '') ?? '';
    const omitted = NESTED.get(type);
    const keys = omitted
      ? property.file
          .forms(type)
          .flat()
          .filter(({ name }) => !omitted.includes(name))
      : [];
    return [property, ...keys.map((key) => ({ ...key, name: `${property.name}.${key.name}` }))];
  });
}

/** @param {readonly Form[]} forms @param {string} [heading] of the first column */
export function argumentTable(forms, heading = 'argument') {
  const required = forms.map((form) => form.filter(({ isOptional }) => !isOptional));
  const isRequired = (/** @type {string} */ name) =>
    required.every((form) => form.some((each) => each.name === name));
  const names = [...new Set(forms.flat().map(({ name }) => name))];
  const isFirst = (/** @type {string} */ name) => isRequired(name.replace(/\..*/, ''));
  const rows = [...names.filter(isFirst), ...names.filter((name) => !isFirst(name))].map((name) => {
    const all = forms.flat().filter((each) => each.name === name);
    const type = [...new Set(all.flatMap((each) => each.types))]
      .join(' | ')
      .replace(/^\((.* => .*)\)$/, (whole, inner) => (whole.includes(') | ') ? whole : inner));
    const doc = prose(all.find((each) => each.doc)?.doc ?? '');
    const usual = DEFAULT.exec(doc)?.[1] ?? (type === 'boolean' ? '`false`' : '');
    const description = doc.replace(DEFAULT, '');
    if (description === '')
      throw new Error(`the argument ${name} beside ${names[0]} needs a description in its doc comment`);
    return [`\`${name}\``, `\`${type}\``, isRequired(name) ? '**required**' : usual, description];
  });
  const choices = required.map((form) =>
    form
      .filter(({ name }) => !isRequired(name))
      .map(({ name, types: [type = ''] }) => `\`${name}${type.startsWith("'") ? `: ${type}` : ''}\``)
      .join(' with '),
  );
  const choice = forms.length > 1 ? `One of these is required: ${choices.join(', ')}.\n\n` : '';
  return choice + table([heading, 'type', 'default', 'description'], rows);
}

/**
 * @param {readonly string[]} head
 * @param {readonly string[][]} rows
 */
export function table(head, rows) {
  return [head, head.map(() => '---'), ...rows]
    .map((cells) => `| ${cells.map((cell) => cell.trim().replaceAll('|', '\\|')).join(' | ')} |`)
    .join('\n');
}

/** @param {readonly string[]} names */
export function codeList(names) {
  return names.map((name) => `\`${name}\``).join(', ');
}

/** @param {string} doc */
export function prose(doc) {
  return doc
    .replace(/\s+/g, ' ')
    .replace(/\]\((\.\.\/)+docs\//g, '](../')
    .replace(/\{@link ([\w.]+)\}/g, '`$1`')
    .trim();
}
