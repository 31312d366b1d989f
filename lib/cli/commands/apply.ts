import { Command } from 'commander';
import { openApplying } from '../../request/plans.ts';
import type { CommandContext, RunFlags } from '../context.ts';
import { requestFields } from '../options/request.ts';
import { NOT_IN_PLANS, withOptionsOfRun } from '../options/run-options.ts';
import { runCommand } from '../run-command.ts';

/** Options that select tasks: a plan has its own. */
const SELECTING = ['--role', '--tags', '--skip-tags', '--start-at-task'];

const HELP = `
Uses the options saved in the plan, unless you override them. Run it in the directory where you ran ts-play plan.
If a host has changed since the plan was made, that host fails and is not modified.`;

/** `ts-play apply`. */
export function applyCommand({ args, exit }: CommandContext): Command {
  const command = new Command('apply').argument('<plan>', 'a file that ts-play plan has written');
  return withOptionsOfRun(command, (long) => NOT_IN_PLANS.includes(long) || SELECTING.includes(long))
    .addHelpText('after', HELP)
    .action(async (file: string, flags: RunFlags) => {
      exit(
        await runCommand(file, flags, {
          args,
          open: (_, opening) => openApplying(file, requestFields(flags), opening),
        }),
      );
    });
}
