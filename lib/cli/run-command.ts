import { loadExternalPlays } from '../extras/ansible/index.ts';
import { loadTemporalRun } from '../extras/temporal/index.ts';
import { listPlays } from '../features/listing.ts';
import { prepareRun } from '../features/run.ts';
import type { Job } from '../job/job.ts';
import { isAnsiblePlaybook } from '../load/find-playbook.ts';
import { EXIT } from '../model/results/exit-code.ts';
import { warningText } from '../report/text/text.ts';
import { type Opening, openJob } from '../request/job.ts';
import { makePlaybook } from '../run/prepare/make.ts';
import { ansibleTerminal, ansibleVerbosity } from '../util/ansible-program.ts';
import { PlayError } from '../util/errors.ts';
import { maskedMessage, withoutSecrets } from '../util/secrets/redact.ts';
import type { RunFlags } from './context.ts';
import { hostLines, listedTags, taskLines } from './list.ts';
import { rejectParamsTakenByNpm } from './options/npm-options.ts';
import { requestFields } from './options/request.ts';
import { withParentRun } from './parent-run.ts';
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
