import { Command } from 'commander';
import { pingPlaybook } from '../../../adhoc/index.ts';
import { type AdHocFlags, runAdHoc, withRunOptions } from '../../ad-hoc.ts';
import type { CommandContext } from '../../context.ts';

/** `ts-play ping`. */
export function pingCommand(context: CommandContext): Command {
  const command = new Command('ping')
    .argument('<pattern>', 'the hosts, as in a playbook: web, web[0:2], all:!db')
    .action(async (pattern: string, flags: AdHocFlags) => {
      context.exit(await runAdHoc(pingPlaybook(pattern), { flags }, context));
    });
  return withRunOptions(command, { isReadOnly: true });
}
