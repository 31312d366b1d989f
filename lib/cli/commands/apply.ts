import { Command } from 'commander';
import { openApplying } from '../../request/plans.ts';
import type { CommandContext, RunFlags } from '../context.ts';
import { applyOptions } from '../options/plan-options.ts';
import { requestFields } from '../options/request.ts';
import { runCommand } from '../run-command.ts';

const HELP = `
It has the options of the plan, unless you give others. Run it in the same directory as the plan. A host that has changed since the plan
was made fails, and nothing is changed there.`;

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
