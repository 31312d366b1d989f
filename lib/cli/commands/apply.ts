import { Command } from 'commander';
import { openApplying } from '../../request/plans.ts';
import type { CommandContext, RunFlags } from '../context.ts';
import { applyOptions } from '../options/plan-options.ts';
import { requestFields } from '../options/request.ts';
import { runCommand } from '../run-command.ts';

const HELP = `
Uses the options saved in the plan, unless you override them. Run it in the directory where you ran ts-play plan.
If a host has changed since the plan was made, that host fails and is not modified.`;

/** `ts-play apply`. */
export function applyCommand({ args, exit }: CommandContext): Command {
  return applyOptions(new Command('apply'))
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
