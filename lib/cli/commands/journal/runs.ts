import { Command, Option } from 'commander';
import { listRuns } from '../../../journal/list.ts';
import { runsFolder } from '../../../request/runs-folder.ts';
import { writeErr, writeOut } from '../../process/terminal.ts';
import { runsTable } from '../../runs/table.ts';

/** `ts-play runs`. */
export function runsCommand(): Command {
  return new Command('runs')
    .addOption(new Option('--output <kind>').choices(['plain', 'json']).default('plain'))
    .addHelpText('after', '\nTo see the output of a run: ts-play show RUN')
    .action(async ({ output }: { readonly output: 'plain' | 'json' }) => {
      const folder = await runsFolder();
      const runs = await listRuns(folder);
      if (output === 'json') writeOut(`${JSON.stringify(runs, undefined, 2)}\n`);
      else if (runs.length === 0) writeErr(`no runs in ${folder}\n`);
      else writeOut(`${runsTable(runs)}\n`);
    });
}
