// Gives a command of a role what Ansible's own connections would, and finds the wishes that the run's connection can't meet.
import type { ForeignJob } from '../../model/foreign.ts';
import { PlayError } from '../../util/errors.ts';
import { lines, type Script, sh } from '../../util/sh.ts';
import type { CopyMessage, ExecMessage } from './messages.ts';

type Job = Pick<ForeignJob, 'inventory' | 'extraVars'>;

/** Where relative paths start if the host is the controller; undefined for other hosts. */
export function localFolder(job: Job, host: string, playbookFolder: string): string | undefined {
  return given(job, host, 'ansible_connection') === 'local' ? playbookFolder : undefined;
}

/**
 * Goes to the folder in which Ansible starts a command: become does not change it. A user who can't enter it stays at home.
 * @param folder that of {@link localFolder}. On the controller, a command also has its `PATH`
 */
export function entering(user: string | null, login: string | undefined, folder: string | undefined): Script {
  const home = user !== null && login !== undefined && /^\w[\w.-]*$/.test(login) && `cd ~${login}`;
  const path = user === null && process.env['PATH'];
  return lines(
    sh`unset LC_ALL; cd 2>/dev/null || :`,
    home !== false && sh`eval ${home} 2>/dev/null || :`,
    folder !== undefined && sh`cd ${folder} 2>/dev/null || :`,
    folder !== undefined && typeof path === 'string' && sh`export PATH=${path}`,
  );
}

/** @throws PlayError `failed` if the role has set `ansible_host`: the command would run on another machine than it means */
export function refuseOtherAddress(job: Job, { host, address }: ExecMessage | CopyMessage): void {
  const known = ['ansible_host', 'ansible_ssh_host'].map((name) => given(job, host, name) ?? host);
  // Only Ansible knows the value of a template.
  if (!address || known.some((each) => typeof each !== 'string' || each === address)) return;
  throw new PlayError({
    kind: 'failed',
    what: `a role has set ansible_host to ${address}, but the run's connection stays`,
    next: 'add that machine to the inventory, and reach it with delegate_to',
  });
}

/** Whether the role, and not the inventory, has asked for another login than the run has. */
export function isOtherLogin(job: Job, { host, login }: ExecMessage, real: string | undefined): boolean {
  const known = given(job, host, 'ansible_user') ?? real;
  return Boolean(login && real) && login !== real && typeof known === 'string' && login !== known;
}

function given({ inventory, extraVars }: Job, host: string, name: string): unknown {
  return extraVars.get(name) ?? inventory.hosts.get(host)?.vars.get(name);
}
