import { Command } from 'commander';
import { type AdHocFlags, runAdHoc, withRunOptions } from '../../ad-hoc.ts';
import type { CommandContext } from '../../context.ts';
import { failedCommand } from '../../process/failed.ts';

interface CopyFlags extends AdHocFlags {
  readonly owner?: string;
  readonly group?: string;
  readonly mode?: string;
  readonly backup?: boolean;
}

/** `ts-play copy`. */
export function copyCommand(context: CommandContext): Command {
  const command = new Command('copy')
    .argument('<pattern>', 'the hosts, as in a playbook: web, web[0:2], all:!db')
    .argument('<file>', 'a file or a directory on this machine; DIRECTORY/ copies only its contents')
    .argument('<destination>', 'an absolute path on the hosts; DIRECTORY/ keeps the name of the file')
    .option('--owner <name>', 'the owner of the file on the hosts')
    .option('--group <name>', 'the group of the file on the hosts')
    .option('--mode <mode>', 'the permissions, as in 0640; default: 0644 for new files, 0755 for programs')
    .option('--backup', 'keep the old file next to the new one')
    .action(async (pattern: string, from: string, to: string, flags: CopyFlags) => {
      try {
        const { copyPlaybook } = await import('../../../adhoc/copy.ts');
        const { owner, group, mode, backup } = flags;
        const playbook = copyPlaybook(pattern, { from, to, owner, group, mode, backup });
        context.exit(await runAdHoc(playbook, { flags, showsResults: true }, context));
      } catch (thrown) {
        context.exit(failedCommand(thrown, flags.output ?? 'plain'));
      }
    });
  return withRunOptions(command, { hasState: true });
}
