import { relative } from 'node:path';
import { type AnsibleCommand, ansibleProgram, ansibleTerminal } from '../../../util/ansible-program.ts';
import { failedError, inputError } from '../../../util/errors.ts';
import { hasWord } from '../../../util/has-word.ts';
import { withoutSecrets } from '../../../util/secrets/redact.ts';
import { quote } from '../../../util/sh.ts';
import type { ExternalContext, OpenPlaybook, PlayJob, PlayResult, RunnablePlay } from '../run/jobs.ts';
import type { PlayOutline } from './messages.ts';
import { Progress } from './progress.ts';
import { Recap } from './recap.ts';
import { runPlay } from './run-play.ts';
import { AnsibleSession } from './session.ts';
import { standIn } from './stand-in.ts';

/**
 * Has Ansible load a playbook. The same process runs it later, so Ansible starts only once.
 * @throws PlayError `input` if it can't be loaded
 */
export async function openPlaybook(
  path: string,
  context: ExternalContext,
  command?: AnsibleCommand,
): Promise<OpenPlaybook> {
  const file = relative('.', path);
  ansibleProgram('ansible-playbook', `the playbook ${file}`);
  const session = new AnsibleSession(context, path, command);
  const stop = await session.loaded;
  const { warnings, errors } = session.takeOutput();
  const isListing = command?.args.some((arg) => /^--(list-|syntax-check)/.test(arg));
  if (isListing && stop.type === 'exit' && stop.how === 'exit code 0')
    return { plays: [], logins: undefined, warnings, close: () => session.close() };
  if (stop.type !== 'pause')
    throw inputError(`Ansible can't load the playbook ${file}`, {
      why: errors,
      next: adviceFor(errors, file),
    });
  const outlines = stop.plays ?? [];
  const recap = command && new Recap();
  const isIdle = command !== undefined && outlines.every(({ hosts }) => hosts.length === 0);
  const [unparsed] = stop.unparsed ?? [];
  if (isIdle && unparsed !== undefined) {
    await session.close();
    throw inputError(
      `no play has hosts, because Ansible can't read the inventory ${relative('.', unparsed)}`,
      {
        why: warnings.join('\n'),
        next: 'correct the inventory, or name another one with -i',
      },
    );
  }
  return {
    plays: outlines.map(
      (outline, index): RunnablePlay => ({
        ...outline,
        file,
        standIn: standIn(() => file),
        // Events do not redact the names of plays.
        name: outline.isNameTemplated ? withoutSecrets(outline.name) : outline.name,
        mayRead: (name) => hasWord(outline.sources, name),
        run: (job) => runOutlined(session, outline, index, job, recap),
        wholeRun: recap,
      }),
    ),
    logins: stop.logins,
    warnings: isIdle ? [...warnings, 'no play has hosts; check the inventory and --limit'] : warnings,
    close: () => session.close(),
  };
}

function adviceFor(errors: string, file: string): string {
  if (/must be a list of plays/i.test(errors))
    return `if it is the inventory: ts-play site.yml -i ${quote(file)}`;
  if (/decrypt|vault secret/i.test(errors))
    return 'give the password with --vault-password-file FILE or --ask-vault-pass';
  if (/is undefined/.test(errors)) return 'set the variable with -e NAME=VALUE';
  if (/was not found|couldn't resolve/i.test(errors))
    return 'correct the name, or install it: ansible-galaxy install -r requirements.yml';
  return `check it: ansible-playbook --syntax-check ${file}`;
}

/** Shortens Ansible's errors to one line with their messages and positions. */
function withoutExcerpts(errors: string): string {
  return errors.replaceAll(/, but may\s+be elsewhere.*?(?=\nERROR!|$)/gs, '').replaceAll(/\n+/g, '; ');
}

async function runOutlined(
  session: AnsibleSession,
  { roles, tasks }: PlayOutline,
  play: number,
  job: PlayJob,
  recap: Recap | undefined,
): Promise<PlayResult> {
  const progress = new Progress(job, (role) => role ?? roles.length, recap);
  let hosts: readonly string[] = [];
  const stop = await runPlay(session, {
    job,
    progress,
    order: { play, removed: job.removedHosts, continuing: [], hasStartTask: job.hasStartTask },
    async exclude(all) {
      hosts = await job.start(all);
      // Ansible handles failed hosts itself: `meta: clear_host_errors` can revive them.
      return all.filter((host) => !hosts.includes(host) && !job.removedHosts.includes(host));
    },
  });
  if (stop.type === 'exit')
    throw failedError(`ansible-playbook has ended with ${stop.how}`, { why: stop.errors });
  if (stop.type === 'end') recap?.finish(stop);
  const { failed = [] } = stop;
  const isAborted = stop.type === 'end' && stop.isAborted;
  const isUnstarted = (host: string) => isAborted && tasks.length > 0 && !progress.hosts.includes(host);
  const stopped = hosts.filter(
    (host) => !progress.failed.includes(host) && (failed.includes(host) || isUnstarted(host)),
  );
  // Without any failed task, the run would otherwise succeed.
  if (progress.failed.length === 0 && recap === undefined)
    progress.stop(isAborted ? hosts : stopped, stop.errors, 'Ansible has stopped the play');
  else {
    // Older versions of Ansible report a role that can't be included only on standard error.
    if (stopped.length > 0 && stop.errors && !ansibleTerminal().current?.showsOutput)
      job.warn(withoutExcerpts(stop.errors));
    job.halt(stopped);
  }
  return { failed, isAborted };
}
