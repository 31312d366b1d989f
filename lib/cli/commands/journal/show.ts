import { Command, Option } from 'commander';
import { readRun } from '../../../journal/read.ts';
import type { Verbosity } from '../../../report/options.ts';
import { runsFolder } from '../../../request/runs-folder.ts';
import { quote } from '../../../util/sh.ts';
import { counted } from '../../options/program.ts';
import { writeOut } from '../../process/terminal.ts';
import { type ReplayOptions, replay } from '../../runs/replay.ts';

interface ShowFlags extends Pick<ReplayOptions, 'output'> {
  readonly verbose: number;
  readonly diff?: boolean;
}

/** `ts-play show`. */
export function showCommand(): Command {
  return new Command('show')
    .argument('[run]', 'the number of a run, or the path of its journal or of a plan; default: the last run')
    .option('-D, --diff', 'show the diffs of a plan; a run has diffs only if it was started with this option')
    .option('-v, --verbose', 'more output, as for a run', counted, 0)
    .addOption(new Option('--output <kind>').choices(['plain', 'json']).default('plain'))
    .action(async (given: string | undefined, { output, verbose, diff = false }: ShowFlags) => {
      const run = await readRun(given, await runsFolder());
      const { started, folder, args, playbook } = run.start;
      if (output === 'plain') {
        const time = new Date(started).toLocaleString('sv');
        const how = args.length === 0 ? `${playbook}, by a program` : `ts-play ${args.map(quote).join(' ')}`;
        writeOut(`${time} in ${folder}: ${how}\n`);
      }
      await replay(run, {
        output,
        verbosity: Math.min(verbose, 3) as Verbosity,
        // The journal of a run has diffs only if the user wanted them.
        diff: diff || run.start.sources === undefined,
      });
    });
}
