import { Command } from 'commander';
import { fetchPlaybook } from '../../../adhoc/index.ts';
import { type AdHocFlags, runAdHoc, withRunOptions } from '../../ad-hoc.ts';
import type { CommandContext } from '../../context.ts';
import { failedCommand } from '../../process/failed.ts';

/** `ts-play fetch`. */
export function fetchCommand(context: CommandContext): Command {
  const command = new Command('fetch')
    .argument('<pattern>', 'the hosts, as in a playbook: web, web[0:2], all:!db')
    .argument('<file>', 'an absolute path on the hosts')
    .argument('<directory>', 'a directory on this machine; each file is saved as DIRECTORY/HOST/PATH')
    .action(async (pattern: string, file: string, folder: string, flags: AdHocFlags) => {
      try {
        context.exit(await runAdHoc(fetchPlaybook(pattern, file, folder), { flags }, context));
      } catch (thrown) {
        context.exit(failedCommand(thrown, flags.output ?? 'plain'));
      }
    });
  return withRunOptions(command);
}
