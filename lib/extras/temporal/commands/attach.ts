import { Command } from 'commander';
import type { CommandContext, RunFlags } from '../../../cli/context.ts';
import { runProgram } from '../../../cli/options/program.ts';
import { addServerOptions } from '../../../cli/options/temporal-options.ts';
import { failedCommand } from '../../../cli/process/failed.ts';
import { outputOf, runJob } from '../../../cli/run-job.ts';
import { fieldsIn } from '../../../job/check-request.ts';
import { argsFor } from '../../../journal/temporal-runs.ts';
import { projectSettings } from '../../../load/configuration.ts';
import { driftReporter } from '../../../report/drift.ts';
import { attachedJob } from '../client/runs.ts';
import { whenHungUp } from './run.ts';

/** The options of a run that say how it is shown. */
const SHARED: readonly string[] = ['--diff', '--verbose', '--output', '--report', '--junit'];

/** `ts-play attach`. */
export function attachCommand({ args, exit }: CommandContext): Command {
  const command = addServerOptions(new Command('attach'))
    .argument('<id>', 'the id of a run on Temporal, as --detach prints it')
    .addHelpText(
      'after',
      '\nShows the output from the start of the run, and exits with the exit code of the run. Ctrl-C cancels the run.',
    )
    .action(async (id: string, flags: RunFlags) => {
      const { temporal: address, namespace, report, junit, diff } = flags;
      try {
        const settings = await projectSettings('.');
        const records = fieldsIn({ report, junit, diff });
        const job = await attachedJob(id, { address, namespace }, records, whenHungUp());
        const how = { args: argsFor(id) ?? args, ...(job.request.drift && { reporter: driftReporter }) };
        exit(await runJob(job, flags, outputOf(flags, settings.output), how));
      } catch (thrown) {
        exit(failedCommand(thrown, outputOf(flags)));
      }
    });
  for (const option of runProgram([]).options)
    if (SHARED.includes(option.long ?? '')) command.addOption(option);
  return command;
}
