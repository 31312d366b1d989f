import { resolve } from 'node:path';
import { Command } from 'commander';
import { readRun } from '../../../journal/read.ts';
import { inputError, messageOf } from '../../../util/errors.ts';
import { quote } from '../../../util/sh.ts';
import type { CommandContext } from '../../context.ts';
import { writeErr } from '../../process/terminal.ts';
import { resumingArgs } from '../../resume.ts';
import { runsFolder } from '../../runs/runs-folder.ts';

/** `ts-play resume`. */
export function resumeCommand({ run, exit }: CommandContext): Command {
  return new Command('resume')
    .argument('[run]', 'the number of a run or the path of its journal; default: the last run')
    .addHelpText(
      'after',
      `
It repeats the command line of the run in the same folder, without the tasks of roles that ended well on a host. After changes of
variables or roles, run the playbook again instead: that takes only seconds more.`,
    )
    .action(async (given: string | undefined) => {
      const recorded = await readRun(given, await runsFolder());
      const args = resumingArgs(recorded, resolve(recorded.file));
      try {
        process.chdir(recorded.start.folder);
      } catch (thrown) {
        throw inputError(`can't enter the folder of the run: ${recorded.start.folder}`, {
          why: messageOf(thrown),
        });
      }
      writeErr(`ts-play ${args.map(quote).join(' ')}\n`);
      exit(await run(args));
    });
}
