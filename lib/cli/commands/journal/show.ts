import { Command, Option } from 'commander';
import { readRun } from '../../../journal/read.ts';
import type { RecordedRun } from '../../../model/results/recorded-run.ts';
import type { Output, Verbosity } from '../../../report/options.ts';
import { createReporter, hasColour } from '../../../report/reporter.ts';
import { markdownReporter } from '../../../report/review/markdown.ts';
import { describeError } from '../../../report/text/describe.ts';
import { painter } from '../../../report/text/paint.ts';
import { forTerminal, printable } from '../../../report/text/printable.ts';
import { runsFolder } from '../../../request/runs-folder.ts';
import { inputError } from '../../../util/errors.ts';
import { quote } from '../../../util/sh.ts';
import { counted } from '../../options/program.ts';
import { writeOut } from '../../process/terminal.ts';

interface ShowFlags {
  readonly output: Exclude<Output, 'live'> | 'markdown';
  readonly verbose: number;
  readonly diff?: boolean;
}

/** `ts-play show`. */
export function showCommand(): Command {
  return new Command('show')
    .argument('[run]', 'the number of a run, or the path of its journal or of a plan; default: the last run')
    .option('-D, --diff', 'show the diffs of a plan; a run has diffs only if it was started with this option')
    .option('-v, --verbose', 'more output, as for a run', counted, 0)
    .addOption(
      new Option('--output <kind>', 'markdown: a plan as a comment for a pull request')
        .choices(['plain', 'json', 'markdown'])
        .default('plain'),
    )
    .action(async (given: string | undefined, flags: ShowFlags) => {
      const run = await readRun(given, await runsFolder());
      const { started, folder, args, playbook, check } = run.start;
      if (flags.output === 'markdown' && !check)
        throw inputError(
          '--output markdown needs a plan or a dry run, but this run was made without --check',
          {
            next: 'ts-play plan PLAYBOOK -o plan.json, then ts-play show plan.json --output markdown',
          },
        );
      if (flags.output === 'plain') {
        const time = new Date(started).toLocaleString('sv');
        const how = args.length === 0 ? `${playbook}, by a program` : `ts-play ${args.map(quote).join(' ')}`;
        writeOut(`${time} in ${folder}: ${how}\n`);
      }
      await replay(run, flags);
    });
}

/** Shows a run again on stdout, with the durations that it had. */
async function replay({ start, events }: RecordedRun, flags: ShowFlags): Promise<void> {
  const { output, verbose } = flags;
  const verbosity = Math.min(verbose, 3) as Verbosity;
  // The journal of a run has diffs only if the user wanted them.
  const diff = flags.diff || start.sources === undefined;
  const { stdout, stderr } = process;
  const colour = hasColour(stdout);
  let now = 0;
  const options = { stdout, stderr, verbosity, colour, diff, clock: () => now };
  const reporter =
    output === 'markdown' ? forTerminal(markdownReporter(options)) : await createReporter(output, options);
  for (const { at, event } of events) {
    now = at;
    reporter.onEvent(event);
  }
  await reporter.end();
  if (output !== 'plain') return;
  // The reporters leave the error that stopped a run to the program.
  for (const { event } of events) {
    if (event.type !== 'error') continue;
    stdout.write(
      `${[printable(event.error.what), ...describeError(event.error, painter(colour))].join('\n')}\n`,
    );
  }
}
