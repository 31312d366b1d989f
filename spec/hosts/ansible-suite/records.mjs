// @ts-check
// Compares the invocations that record.sh has recorded.
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';

/** @param {string} directory @param {string} name */
function read(directory, name) {
  const file = join(directory, name);
  return existsSync(file) ? readFileSync(file, 'utf8').trim() : '';
}

/** The arguments, the success or failure, and the recap of each invocation. @param {string} directory */
function invocationsIn(directory) {
  const { length } = readdirSync(directory).filter((name) => name.endsWith('.args'));
  return Array.from({ length }, (_, index) => {
    const code = read(directory, `${index}.code`);
    const result = code === '' ? 'timeout' : code === '0' ? 'success' : 'failure';
    const recap =
      stripVTControlCharacters(read(directory, `${index}.stdout`)).match(/^.* : ok=\d+ .*/gm) ?? [];
    return [read(directory, `${index}.args`), result, ...recap].join('; ').replaceAll(/ +/g, ' ');
  });
}

/**
 * An invocation that only one side has reached counts as a difference.
 * @param {string} reference the directory of Ansible's records
 * @param {string} actual the directory of ts-play's records
 */
export function compareRecords(reference, actual) {
  const [theirs, ours] = [invocationsIn(reference), invocationsIn(actual)];
  const count = Math.max(theirs.length, ours.length);
  const differences = [...Array(count).keys()]
    .filter((index) => theirs[index] !== ours[index])
    .map(
      (index) =>
        `  ${index} ansible: ${theirs[index] ?? 'not run'}\n  ${index} ts-play: ${ours[index] ?? 'not run'}`,
    );
  return { count, differences };
}

/** Whether the target's own assertions have passed. @param {string} directory */
export const hasPassed = (directory) => read(directory, 'target.code') === '0';
