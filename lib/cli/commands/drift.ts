import { Command } from 'commander';
import { driftReporter } from '../../report/drift.ts';
import type { CommandContext, RunFlags } from '../context.ts';
import { withOptionsOfRun } from '../options/run-options.ts';
import { addTemporalOptions } from '../options/temporal-options.ts';
import { runCommand } from '../run-command.ts';

/** Options of a run that make no sense for a look that changes nothing. */
const LEFT_OUT = new Set([
  '--check',
  '--no-write',
  '--list-hosts',
  '--list-tasks',
  '--list-tags',
  '--syntax-check',
]);

const HELP = `
Changes nothing. Exit codes: 0 no drift, 2 drift or failed hosts, 4 unreachable hosts.
Parameters of the playbook are given with -e name=value.`;

/** `ts-play drift`. */
export function driftCommand({ args, exit }: CommandContext): Command {
  const command = new Command('drift')
    .argument('<playbook>', 'the playbook that describes the desired state')
    .addHelpText('after', HELP)
    .action(async (given: string, flags: RunFlags) => {
      const how = { args, usage: `ts-play drift ${given}`, reporter: driftReporter };
      exit(await runCommand(given, { ...flags, drift: true, journal: false }, how));
    });
  return addTemporalOptions(
    withOptionsOfRun(command, (long) => LEFT_OUT.has(long)),
    args,
  );
}
