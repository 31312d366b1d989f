// @ts-check
import { readFileSync } from 'node:fs';
import { GROUPS } from './groups.mjs';

/** @param {string} entry of a group's `code` */
export const fileOf = (entry) => entry.replace(/#.*/, '');

/**
 * The groups that the words name. A file stands for its group without the other files.
 * @param {readonly string[]} words
 * @throws Error for a word that is neither
 */
export function select(words) {
  const groups = Object.entries(GROUPS).map(([name, group]) => ({ name, ...group }));
  if (words.length === 0) return groups;
  return words.map((word) => {
    const group = groups.find(({ name, code }) => name === word || code.map(fileOf).includes(word));
    if (group === undefined)
      throw new Error(
        `there is no group or file ${word}\ngive a file of spec/mutation/groups.mjs, or: ${Object.keys(GROUPS).join(', ')}`,
      );
    return { ...group, code: group.code.filter((entry) => word === group.name || word === fileOf(entry)) };
  });
}

/**
 * An entry as Stryker takes it: `FILE`, or `FILE:FIRST-LAST` for each function. It relies on the formatter's indentation.
 * @param {string} entry of a group's `code`
 * @throws Error if the file or a function does not exist
 */
export function rangesOf(entry) {
  const [file = '', names] = entry.split('#');
  const text = readFileSync(file, 'utf8');
  const lineAt = (/** @type {number} */ index) => text.slice(0, index).split('\n').length;
  return (
    names?.split(',').map((name) => {
      const head = `(?:export )?(?:async )?function ${name}\\(|(  )${name}\\(.*\\{$`;
      const found = new RegExp(`^(?:${head})[^]*?^\\1},?$`, 'm').exec(text);
      if (found === null)
        throw new Error(`${file} has no function ${name}: correct spec/mutation/groups.mjs`);
      return `${file}:${lineAt(found.index)}-${lineAt(found.index + found[0].length)}`;
    }) ?? [file]
  );
}
