import type { Command } from 'commander';
import { refuseOption, runProgram } from './program.ts';
import { addVaultOptions } from './vault-options.ts';

/** The options of a run that no command with its own check mode has. */
export const NOT_IN_CHECKS = [
  '--check',
  '--no-write',
  '--list-hosts',
  '--list-tasks',
  '--list-tags',
  '--syntax-check',
];

/** The options of a run that a plan can't have. */
export const NOT_IN_PLANS = [...NOT_IN_CHECKS, '--step', '--resume'];

/**
 * Adds the options of a run to a command, except those that it has already. A new option of a run is added by itself,
 * but not `--temporal`.
 * @param isLeftOut whether the command has no such option, for example `--check`
 */
export function withOptionsOfRun(command: Command, isLeftOut: (long: string) => boolean): Command {
  addVaultOptions(command);
  const own = new Set(command.options.flatMap(({ short, long }) => [short, long]));
  for (const option of runProgram([command.name()]).options) {
    const { short, long = '' } = option;
    if (long === '--temporal' || isLeftOut(long) || own.has(long) || (short !== undefined && own.has(short)))
      continue;
    if (long === '--output' && command.name() !== 'drift') option.choices(['live', 'plain', 'json']);
    command.addOption(option);
  }
  command.exitOverride();
  return Object.assign(command, { unknownOption: (word: string) => refuseOption(command, word) });
}
