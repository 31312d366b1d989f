import { Command, Option } from 'commander';
import { listHandlers, resolveHandlers } from '../../../adhoc/pending-handlers.ts';
import { type AdHocFlags, runAdHoc, withRunOptions } from '../../ad-hoc.ts';
import type { CommandContext } from '../../context.ts';

/** `ts-play pending-handlers`. */
export function pendingHandlersCommand(context: CommandContext): Command {
  const command = new Command('pending-handlers')
    .argument('<pattern>', 'the hosts, as in a playbook: web, web[0:2], all:!db')
    .option('--run <handler>', 'run the handler with this name or id, on one host at a time')
    .addOption(new Option('--drop <handler>', 'discard the handler without running it').conflicts('run'))
    .action(
      async (pattern: string, { run, drop, ...flags }: AdHocFlags & { run?: string; drop?: string }) => {
        const name = run ?? drop;
        const playbook =
          name === undefined
            ? listHandlers(pattern)
            : resolveHandlers(pattern, run === undefined ? 'drop' : 'run', name);
        context.exit(await runAdHoc(playbook, { flags, showsResults: name !== undefined }, context));
      },
    );
  return withRunOptions(command);
}
