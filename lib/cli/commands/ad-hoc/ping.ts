import { Command } from 'commander';
import { type AdHocFlags, runAdHoc, withRunOptions } from '../../ad-hoc.ts';
import type { CommandContext } from '../../context.ts';

/** `ts-play ping`. */
export function pingCommand(context: CommandContext): Command {
  const command = new Command('ping')
    .argument('<pattern>', 'the hosts, as in a playbook: web, web[0:2], all:!db')
    .action(async (pattern: string, flags: AdHocFlags) => {
      const [{ pingWork }, { workPlaybook }] = await Promise.all([
        import('../../../adhoc/ping.ts'),
        import('../../../adhoc/play.ts'),
      ]);
      context.exit(await runAdHoc(workPlaybook('ping', pattern, pingWork), { flags }, context));
    });
  return withRunOptions(command);
}
