import { existsSync } from 'node:fs';
import { inputError } from '../util/errors.ts';
import { quote } from '../util/sh.ts';
import { isCloseTypo } from '../util/text/nearest.ts';
import { COMMANDS } from './commands.ts';

/** A shorter word, such as `lb`, is more likely a host pattern than a misspelled command. */
const MIN_TYPO_LENGTH = 4;

/**
 * Explains a misspelled command or a command of another tool, unless the user has a playbook of that name.
 * @throws PlayError `input`
 */
export function rejectUnknownCommand([word = '', ...rest]: readonly string[]): void {
  const next = (word.includes('.') ? undefined : alternativeTo(word, rest)) ?? correctionOf(word);
  if (next !== undefined && !existsSync(`${word}.ts`)) throw inputError(`unknown command: ${word}`, { next });
}

/** What to type instead of another tool's command. The advice keeps the run or playbook that the user named. */
function alternativeTo(word: string, [argument = '', ...options]: readonly string[]): string | undefined {
  const playbook = /^[\w./-]+\.\w+$/.test(argument) ? argument : 'PLAYBOOK';
  const undo = /^[\da-f]+$/.test(argument)
    ? `to roll back that run: ts-play undo ${argument}`
    : 'to roll back the last run: ts-play undo\nto roll back an earlier run: ts-play undo RUN';
  const check = `for a dry run: ts-play ${quote(playbook)} --check`;
  return new Map([
    ['rollback', undo],
    ['revert', undo],
    ['dry-run', check],
    ['check', check],
    [
      'run',
      `give the playbook without a command: ts-play ${quote(playbook)}${options.length > 0 ? ' OPTIONS' : ''}`,
    ],
    ['history', 'to list earlier runs: ts-play runs'],
    ['version', 'to print the version: ts-play --version'],
  ]).get(word);
}

function correctionOf(word: string): string | undefined {
  if (word.length < MIN_TYPO_LENGTH || /[^a-z]/.test(word) || existsSync(word)) return undefined;
  if (COMMANDS.some(({ name }) => name === word)) return undefined;
  const meant = COMMANDS.find(({ name, hidden }) => !hidden && isCloseTypo(word, name));
  return meant && `did you mean ts-play ${meant.name}?`;
}

/**
 * Only the command in the first argument is loaded. In any other position, a command would do nothing.
 * @throws PlayError `input`
 */
export function rejectMisplacedCommand(name: string, [first]: readonly string[]): void {
  if (name === first) return;
  throw inputError(`the command ${name} must be the first argument`, {
    next: `put the options after it: ts-play ${name} OPTIONS`,
  });
}
