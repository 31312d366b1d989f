import { Command, Option } from 'commander';
import { driftReporter } from '../../report/drift.ts';
import { quote } from '../../util/sh.ts';
import type { CommandContext, RunFlags } from '../context.ts';
import { NOT_IN_CHECKS, withOptionsOfRun } from '../options/run-options.ts';
import { addTemporalOptions } from '../options/temporal-options.ts';
import { withYamlArguments } from '../options/yaml-arguments.ts';
import { runCommand } from '../run-command.ts';

const LEFT_OUT = [...NOT_IN_CHECKS, '--step', '--resume', '--confirm-removal'];

const HELP = `
Changes nothing. Exit codes: 0 no drift, 2 drift, unchecked tasks or failed hosts, 4 unreachable hosts.
Parameters of the playbook are given with -e name=value.`;

/** `ts-play drift`. */
export function driftCommand({ args, exit }: CommandContext): Command {
  const command = new Command('drift')
    .argument('<playbook>', 'the playbook that describes the desired state')
    .addOption(new Option('--strict', 'has no effect').hideHelp())
    .addHelpText('after', HELP)
    .action(async (given: string, { strict: _, ...flags }: RunFlags & { readonly strict?: boolean }) => {
      const how = { args, usage: `ts-play drift ${quote(given)}`, reporter: driftReporter };
      exit(await runCommand(given, { ...flags, drift: true, journal: false }, how));
    });
  withOptionsOfRun(withYamlArguments(command), (long) => LEFT_OUT.includes(long));
  return addTemporalOptions(command, args);
}
