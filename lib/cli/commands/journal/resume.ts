import { resolve } from 'node:path';
import { Command, Option } from 'commander';
import { listRuns } from '../../../journal/list.ts';
import { readRun } from '../../../journal/read.ts';
import type { RecordedRun } from '../../../model/results/recorded-run.ts';
import { openJob } from '../../../request/job.ts';
import { lastRun } from '../../../request/last-run.ts';
import { refuseResume } from '../../../request/resume.ts';
import { runsFolder } from '../../../request/runs-folder.ts';
import { requestOf } from '../../../request/stored.ts';
import { inputError, messageOf } from '../../../util/errors.ts';
import { quote } from '../../../util/sh.ts';
import type { CommandContext, RunFlags } from '../../context.ts';
import { requestFields } from '../../options/request.ts';
import { addVaultOptions, type VaultFlags, vaultOptions } from '../../options/vault-options.ts';
import { writeErr } from '../../process/terminal.ts';
import { runCommand } from '../../run-command.ts';

/** `ts-play resume`. */
export function resumeCommand({ run, exit }: CommandContext): Command {
  return addVaultOptions(new Command('resume'))
    .argument(
      '[run]',
      'the number of a run or the path of its journal; default: the last run in this directory',
    )
    .addOption(new Option('--output <kind>', "default: the run's").choices(['live', 'plain', 'json']))
    .addHelpText(
      'after',
      `
Repeats the run's command line in the same directory, and skips the roles that already succeeded on each host.
Vault options replace the run's vault options; their paths are relative to the run's directory.
If you have changed variables or roles, run the playbook again instead: that takes only seconds longer.`,
    )
    .action(
      async (given: string | undefined, { output, ...flags }: VaultFlags & Pick<RunFlags, 'output'>) => {
        const journals = await runsFolder();
        const recorded = await (given === undefined ? lastRunHere(journals) : readRun(given, journals));
        const resume = resolve(recorded.file);
        const args = withOutput(withVault(resumingArgs(recorded, resume), flags), output);
        try {
          process.chdir(recorded.start.folder);
        } catch (thrown) {
          throw inputError(`can't enter the run's working directory: ${recorded.start.folder}`, {
            why: messageOf(thrown),
          });
        }
        if (recorded.start.args.length === 0) {
          // A program has started the run.
          const request = requestOf(recorded.start, { ...requestFields(flags), resume });
          return exit(
            await runCommand(
              request.playbook,
              { ...(output && { output }) },
              { args: [], open: (_, opening) => openJob(request, opening) },
            ),
          );
        }
        writeErr(`ts-play ${args.map(quote).join(' ')}\n`);
        exit(await run(args));
      },
    );
}

/** Replaces the vault options of a command line, if the flags contain any. */
function withVault(args: readonly string[], flags: VaultFlags): readonly string[] {
  const { vaultIds = [], passwordFiles = [], ask } = vaultOptions(flags);
  const given = [
    ...vaultIds.flatMap((id) => ['--vault-id', id]),
    ...passwordFiles.flatMap((file) => ['--vault-password-file', file]),
    ...(ask ? ['--ask-vault-pass'] : []),
  ];
  const isKept = (word: string, index: number) =>
    !/^(?:-J$|--(?:ask-)?vault-)/.test(word) && !/^--vault-[^=]+$/.test(args[index - 1] ?? '');
  return given.length === 0 ? args : [...args.filter(isKept), ...given];
}

function withOutput(args: readonly string[], output: string | undefined): readonly string[] {
  return output === undefined ? args : [...withoutOption(args, '--output'), '--output', output];
}

function withoutOption(args: readonly string[], option: string): readonly string[] {
  return args.filter((word, index) => word.split('=')[0] !== option && args[index - 1] !== option);
}

/** The last run in the working directory. @throws PlayError `input` if there are only runs of other directories */
async function lastRunHere(journals: string): ReturnType<typeof readRun> {
  const own = await lastRun('resume', journals);
  if (own) return own;
  const [last] = await listRuns(journals);
  if (!last) return readRun(undefined, journals);
  throw inputError('no run was started in this directory', {
    why: `the last run, ${last.id}, ran ${last.start.playbook} in ${last.start.folder}`,
    next: `to resume that run: ts-play resume ${last.id}`,
  });
}

/** The command line that resumes a run. @throws PlayError `input` if the run can't be resumed */
function resumingArgs(recorded: RecordedRun, run: string): readonly string[] {
  refuseResume(recorded, run);
  const { args, folder } = recorded.start;
  // A run that resumed another one has finished what that one did.
  const own = withoutOption(args, '--resume');
  const resuming = [...own, '--resume', run];
  if (!own.some((word) => word.includes('***'))) return resuming;
  throw inputError(`the command line of run ${run} had secrets, and journals don't contain them`, {
    next: `type it again, with the secrets instead of ***: cd ${quote(folder)} && ts-play ${resuming.map(quote).join(' ')}`,
  });
}
