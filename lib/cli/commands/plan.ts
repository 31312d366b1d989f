import { Command } from 'commander';
import { EXIT } from '../../model/results/exit-code.ts';
import { openPlanning } from '../../request/plans.ts';
import { quote } from '../../util/sh.ts';
import type { CommandContext, RunFlags } from '../context.ts';
import { NOT_IN_PLANS, withOptionsOfRun } from '../options/run-options.ts';
import { writeErr } from '../process/terminal.ts';
import { runCommand } from '../run-command.ts';

const HELP = `
Changes nothing. To look at the plan: ts-play show plan.json --diff. To make its changes: ts-play apply plan.json
Parameters of the playbook are given with -e name=value.`;

/** `ts-play plan`. */
export function planCommand({ args, exit }: CommandContext): Command {
  const command = new Command('plan')
    .argument('<playbook>', 'the playbook whose changes are planned')
    .requiredOption('-o, --out <file>', 'where to write the plan');
  return withOptionsOfRun(command, (long) => NOT_IN_PLANS.includes(long))
    .addHelpText('after', HELP)
    .action(async (given: string, flags: RunFlags & { readonly out: string }) => {
      const code = await runCommand(given, flags, {
        args,
        usage: `ts-play plan ${quote(given)} -o ${quote(flags.out)}`,
        open: (request, opening) => openPlanning(request, flags.out, opening),
      });
      if (code === EXIT.ok && process.stderr.isTTY)
        writeErr(`to make these changes: ts-play apply ${quote(flags.out)}\n`);
      exit(code);
    });
}
