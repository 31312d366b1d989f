// Generated from the files in lib/tasks: the index of the public task types.
import { readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';

/** The source files of task types and handlers, by path under lib/tasks. */
function taskFiles(root) {
  const folder = join(root, 'lib/tasks');
  return readdirSync(folder)
    .filter((name) => name.endsWith('.ts') && name !== 'index.ts')
    .sort()
    .map((name) => ({ name, text: readFileSync(join(folder, name), 'utf8') }));
}

/**
 * The source of lib/tasks/index.ts. It exports the functions and constants of each file, except definitions called
 * `…Type`, the types called `…Want`, and what the file re-exports from lib/tasks/support.
 */
export function taskIndex(root) {
  return taskFiles(root)
    .map(({ name, text }) => {
      const values = all(text, /^export (?:const|function) (\w+)/gm).filter((each) => !each.endsWith('Type'));
      const types = [
        ...all(text, /^export (?:interface|type) (\w+Want)\b/gm),
        ...all(text, /^export type \{ ([\w, ]+) \} from '\.\/support\//gm).flatMap((list) =>
          list.split(', '),
        ),
      ];
      const others = all(text, /^export \{ ([\w, ]+) \} from '\.\/support\//gm);
      return `export { ${[...types.map((type) => `type ${type}`), ...values, ...others].join(', ')} } from './${name}';\n`;
    })
    .join('');
}

function all(text, pattern) {
  return [...text.matchAll(pattern)].map(([, found]) => found);
}

/** Converts the kebab-case name of a folder or file to camelCase. */
export function camel(name) {
  return basename(name).replace(/-(\w)/g, (_, letter) => letter.toUpperCase());
}
