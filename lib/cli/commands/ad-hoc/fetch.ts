import { Command } from 'commander';
import { type AdHocFlags, runAdHoc, withRunOptions } from '../../ad-hoc.ts';
import type { CommandContext } from '../../context.ts';
import { failedCommand } from '../../process/failed.ts';

/** `ts-play fetch`. */
export function fetchCommand(context: CommandContext): Command {
  const command = new Command('fetch')
    .argument('<pattern>', 'the hosts, as in a playbook: web, web[0:2], all:!db')
    .argument('<file>', 'an absolute path on the hosts')
    .argument('<folder>', 'a folder on this machine; the file of a host is saved as FOLDER/HOST/PATH')
    .action(async (pattern: string, file: string, folder: string, flags: AdHocFlags) => {
      try {
        const [{ fetchWork }, { workPlaybook }] = await Promise.all([
          import('../../../adhoc/fetch.ts'),
          import('../../../adhoc/play.ts'),
        ]);
        const playbook = workPlaybook('fetch', pattern, fetchWork(file, folder));
        context.exit(await runAdHoc(playbook, { flags }, context));
      } catch (thrown) {
        context.exit(failedCommand(thrown, flags.output ?? 'plain'));
      }
    });
  return withRunOptions(command);
}
