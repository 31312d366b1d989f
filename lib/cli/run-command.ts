import { loadExternalPlays } from '../extras/ansible/index.ts';
import { loadTemporalRun } from '../extras/temporal/index.ts';
import { listPlays } from '../features/listing.ts';
import { prepareRun } from '../features/run.ts';
import type { Job } from '../job/job.ts';
import { isAnsiblePlaybook } from '../load/find-playbook.ts';
import { EXIT } from '../model/results/exit-code.ts';
import type { RunRequest } from '../model/results/run-request.ts';
import { warningText } from '../report/text/text.ts';
import { type Opening, openJob } from '../request/job.ts';
import { makePlaybook } from '../run/prepare/make.ts';
import type { ParentRun } from '../run/prepare/parent-run.ts';
import { ansibleTerminal, ansibleVerbosity } from '../util/ansible-program.ts';
import { PlayError } from '../util/errors.ts';
import { maskedMessage, withoutSecrets } from '../util/secrets/redact.ts';
import { secret } from '../util/secrets/secret.ts';
import type { RunFlags } from './context.ts';
import { hostLines, listedTags, taskLines } from './list.ts';
import { rejectParamsTakenByNpm } from './options/npm-options.ts';
import { requestFields } from './options/request.ts';
import { terminalForAnsible, withoutPrintedReason } from './process/ansible-terminal.ts';
import { failedCommand } from './process/failed.ts';
import { writeErr, writeOut } from './process/terminal.ts';
import { outputOf, type RunCommand, runJob } from './run-job.ts';
import { syntaxLines, unreadable } from './syntax-check.ts';

/** Makes a request of the flags, has the library perform it, and prints. @returns the exit code */
export async function runCommand(playbook: string, flags: RunFlags, given: RunCommand): Promise<number> {
  let output = outputOf(flags);
  try {
    const [request, command] = withParentRun({ playbook, ...requestFields(flags) }, given);
    const isListed = flags.listHosts || flags.listTasks || flags.listTags || flags.syntaxCheck;
    if (isListed && flags.output === 'ansible' && isAnsiblePlaybook(playbook))
      return await listWithAnsible(playbook, flags, command);
    const fleet =
      flags.temporal === undefined || isListed ? undefined : (await loadTemporalRun())(flags, command.args);
    const job = await (fleet?.open ?? command.open ?? openJob)(request, {
      ...command,
      onSettled({ settings }) {
        output = outputOf(flags, settings.output);
      },
    });
    if ('make' in job.playbook)
      rejectParamsTakenByNpm(Object.keys(job.playbook.params.properties), command.args);
    if (isListed) return await printPrepared(job, flags);
    if (fleet && flags.detach) return await fleet.detach(job).then(() => EXIT.ok);
    return await runJob(job, flags, output, { ...command, ...(fleet && { executor: fleet.executor }) });
  } catch (thrown) {
    if (flags.output === 'ansible' && thrown instanceof PlayError)
      return failedCommand(new PlayError(withoutPrintedReason(thrown.toTrouble())), output);
    return failedCommand(thrown, output);
  }
}

async function printPrepared(
  { playbook, options }: Job,
  { listHosts, listTasks, listTags }: RunFlags,
): Promise<number> {
  const isList = Boolean(listHosts || listTasks || listTags);
  const prepared = await prepareRun(
    playbook,
    { ...options, designOnly: true, syntaxCheck: true },
    false,
    listTasks || listTags ? 'tasks' : isList ? 'hosts' : 'check',
  );
  const warn = (text: string) => prepared.warnings.add(text, 'incomplete-list');
  const plays = listTasks ? await listPlays(prepared, warn) : [];
  const tags = listTags ? listedTags(prepared) : [];
  const warnings = prepared.warnings.events.map((event) => warningText(event));
  // Ansible has variables and filters that ts-play's templates lack.
  if (!isList && !isAnsiblePlaybook(options.playbookName ?? ''))
    warnings.push(...unreadable(prepared.options.inventory));
  for (const text of warnings) writeErr(`warning: ${maskedMessage(text)}\n`);
  const lines = [
    ...(listHosts ? hostLines(prepared) : []),
    ...(listTasks ? taskLines(plays) : []),
    ...(listTags ? [`tags: ${withoutSecrets(tags.join(', '))}`] : []),
    ...(isList ? [] : syntaxLines(prepared, options)),
  ];
  writeOut(`${lines.join('\n')}\n`);
  return EXIT.ok;
}

/** Has Ansible print the lists or the syntax check of a YAML playbook. @returns the exit code @throws PlayError `input` */
async function listWithAnsible(path: string, flags: RunFlags, opening: Opening): Promise<number> {
  const request = { playbook: path, ...requestFields(flags) };
  const listings = Object.entries({
    '--list-hosts': flags.listHosts,
    '--list-tasks': flags.listTasks,
    '--list-tags': flags.listTags,
    '--syntax-check': flags.syntaxCheck,
  }).flatMap(([option, isSet]) => (isSet ? option : []));
  const job = await openJob(
    { ...request, ansibleArgs: [...(request.ansibleArgs ?? []), ...listings] },
    opening,
  );
  ansibleTerminal().current = terminalForAnsible(true);
  ansibleVerbosity().level = flags.verbose ?? 0;
  const { playbook, options } = await makePlaybook(job.playbook, job.options);
  const withExternalPlays = await loadExternalPlays();
  await withExternalPlays(playbook, options, (text) => writeErr(`warning: ${text}\n`));
  return EXIT.ok;
}

/** If another run has started this process, adopts its working directory, variables, passwords and login options. */
function withParentRun(own: RunRequest, command: RunCommand): readonly [RunRequest, RunCommand] {
  const text = process.env['TS_PLAY_PARENT_RUN'];
  if (!text) return [own, command];
  // Programs that this run starts must not get the passwords.
  delete process.env['TS_PLAY_PARENT_RUN'];
  const { cwd, request, vaultPasswords, password, becomePassword } = JSON.parse(text) as ParentRun;
  process.chdir(cwd);
  return [
    {
      ...request,
      // A journal could not mask the secret parameters of the parent's playbook.
      journal: false,
      ...own,
      extraVars: [...(request.extraVars ?? []), ...(own.extraVars ?? [])],
      vars: { ...request.vars, ...own.vars },
    },
    {
      ...command,
      vault: { passwords: vaultPasswords },
      passwords: {
        ...(password !== undefined && { password: secret(password) }),
        ...(becomePassword !== undefined && { becomePassword: secret(becomePassword) }),
      },
    },
  ];
}
