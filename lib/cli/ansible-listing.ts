import { EXIT } from '../model/results/exit-code.ts';
import { type Opening, openJob } from '../request/job.ts';
import { withExternalPlays } from '../run/prepare/external-playbooks.ts';
import { makePlaybook } from '../run/prepare/make.ts';
import { ansibleTerminal, ansibleVerbosity } from '../util/ansible-program.ts';
import type { RunFlags } from './context.ts';
import { requestFields } from './options/request.ts';
import { terminalForAnsible } from './process/ansible-terminal.ts';
import { writeErr } from './process/terminal.ts';

/** Has Ansible print the lists or the syntax check of a YAML playbook. @returns the exit code @throws PlayError `input` */
export async function listWithAnsible(path: string, flags: RunFlags, opening: Opening): Promise<number> {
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
  await withExternalPlays(playbook, options, (text) => writeErr(`warning: ${text}\n`));
  return EXIT.ok;
}
