import type { Command } from 'commander';
import { NOT_IN_CHECKS, withOptionsOfRun } from './run-options.ts';

/** Options of a run that a plan can't have. */
const LEFT_OUT = new Set([...NOT_IN_CHECKS, '--step', '--resume']);
/** Options that select tasks: a plan has its own. */
const SELECTING = new Set(['--role', '--tags', '--skip-tags', '--start-at-task']);

/** The arguments and options of `ts-play plan`. */
export function planOptions(command: Command): Command {
  command
    .argument('<playbook>', 'the playbook whose changes are planned')
    .requiredOption('-o, --out <file>', 'where to write the plan');
  return withOptionsOfRun(command, (long) => LEFT_OUT.has(long));
}

/** The arguments and options of `ts-play apply`. */
export function applyOptions(command: Command): Command {
  command.argument('<plan>', 'a file that ts-play plan has written');
  return withOptionsOfRun(command, (long) => LEFT_OUT.has(long) || SELECTING.has(long));
}
