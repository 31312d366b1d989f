// Performs an opened job and shows it. `ts-play attach` shares this code with the commands that run a playbook.
import type { RequestContext } from '../job/check-request.ts';
import type { Job } from '../job/job.ts';
import { perform, type RequestResult } from '../job/perform.ts';
import { expectedDurations } from '../journal/durations.ts';
import { isAnsiblePlaybook } from '../load/find-playbook.ts';
import type { RunRequest } from '../model/results/run-request.ts';
import type { Output, Verbosity } from '../report/options.ts';
import type { Opening } from '../request/job.ts';
import { ansibleTerminal, ansibleVerbosity } from '../util/ansible-program.ts';
import { inputError } from '../util/errors.ts';
import { askSecret } from '../util/secrets/ask-secret.ts';
import { quote } from '../util/sh.ts';
import { confirmer } from './confirm.ts';
import type { RunFlags } from './context.ts';
import { terminalForAnsible, warningsReporter } from './process/ansible-terminal.ts';
import { printError } from './process/failed.ts';
import { writeErr } from './process/terminal.ts';
import { type ReportedOptions, reported } from './reported.ts';

/** In what a command differs from others that run a playbook. */
export interface RunCommand
  extends Pick<RequestContext, 'playbook' | 'executor'>,
    Pick<Opening, 'usage' | 'vault'> {
  /** The words of the command line, for the journal and the reports. */
  readonly args: readonly string[];
  /** Replaces the questions for passwords. */
  readonly passwords?: Pick<RequestContext, 'password' | 'becomePassword'>;
  /** Shows the run on a terminal or in a log, instead of the usual reporter. */
  readonly reporter?: ReportedOptions['reporter'];
  /** Default: `openJob`. */
  open?(request: RunRequest, opening: Opening): Promise<Job>;
}

/** The live view has no room for scripts. Without a terminal it is the same as plain. */
export function outputOf({ output: given, verbose = 0, step }: RunFlags, setting?: Output): Output {
  if (given === 'ansible') return 'plain';
  const output = given ?? setting;
  // It would draw over the questions.
  if (step && output !== 'json') return 'plain';
  return output ?? (verbose >= 3 ? 'plain' : 'live');
}

/** Performs a job, and shows it. @returns the exit code */
export async function runJob(
  given: Job,
  flags: RunFlags,
  output: Output,
  { args, reporter, executor, passwords: known }: RunCommand,
): Promise<number> {
  const { request, playbook, options } = given;
  // With questions, hosts take turns: the output of others would be between them.
  const job = flags.step
    ? { ...given, options: { ...options, confirm: confirmer(options.check), forks: 1 } }
    : given;
  const showsAnsible = flags.output === 'ansible';
  if (showsAnsible && !isAnsiblePlaybook(request.playbook))
    throw inputError('--output ansible needs a YAML playbook', { next: 'use --output plain' });
  ansibleTerminal().current = terminalForAnsible(showsAnsible);
  const passwords = known ?? (await askPasswords(request));
  ansibleVerbosity().level = flags.verbose ?? 0;
  const shown = {
    output,
    verbosity: Math.min(flags.verbose ?? 0, 3) as Verbosity,
    diff: request.diff ?? false,
    printsReports: playbook.printsReports,
    reporter: showsAnsible ? warningsReporter : reporter,
    expected: expectedDurations(request.journal, request.playbook),
  };
  return reported(shown, async (view, signal) => {
    const result = await perform(job, { ...passwords, executor, reporters: [view], signal }, args);
    printRecords(job, result);
    return result.exitCode;
  });
}

async function askPasswords({ askPass, askBecomePass }: RunRequest): Promise<RequestContext> {
  const password = askPass
    ? await askSecret('SSH password: ', 'set ansible_password in the inventory instead of -k', true)
    : undefined;
  const becomePassword = askBecomePass
    ? await askSecret(
        // As in Ansible.
        password === undefined ? 'BECOME password: ' : 'BECOME password [defaults to SSH password]: ',
        'set ansible_become_password in the inventory instead of -K',
        true,
        password,
      )
    : undefined;
  const ask = (question: string) =>
    askSecret(question, 'use an agent, or set ansible_ssh_private_key_passphrase');
  return {
    ...(password && { password }),
    ...(becomePassword && { becomePassword }),
    ...(process.stdin.isTTY && process.stderr.isTTY && { ask }),
  };
}

function printRecords({ appliesPlan }: Job, { journal, retryFile, warning, unwritten }: RequestResult): void {
  if (warning !== undefined) writeErr(`warning: ${warning}\n`);
  // Logs and programs don't continue runs.
  if (journal && retryFile && process.stderr.isTTY && !appliesPlan)
    writeErr(
      `to continue: ts-play resume ${journal.id}; to repeat your command for the unfinished hosts, add --limit ${quote(`@${retryFile}`)}\n`,
    );
  for (const error of unwritten) printError(error);
}
