import { existsSync } from 'node:fs';
import { inputError } from '../util/errors.ts';

/** Commands of other tools, and what to type instead. */
const ALTERNATIVES: ReadonlyMap<string, string> = new Map([
  ['rollback', 'to roll back the last run: ts-play undo'],
  ['revert', 'to roll back the last run: ts-play undo'],
  ['dry-run', 'for a dry run: ts-play site.ts --check'],
  ['check', 'for a dry run: ts-play site.ts --check'],
  ['run', 'give the playbook without a command: ts-play site.ts'],
  ['history', 'to list earlier runs: ts-play runs'],
  ['version', 'to print the version: ts-play --version'],
]);

/**
 * Explains a command that users know from other tools, unless the user has a playbook of that name.
 * @throws PlayError `input`
 */
export function rejectUnknownCommand(word: string): void {
  const next = ALTERNATIVES.get(word);
  if (next !== undefined && !existsSync(`${word}.ts`)) throw inputError(`unknown command: ${word}`, { next });
}
