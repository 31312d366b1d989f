import { inputError, type PlayError } from '../../util/errors.ts';
import { OTHER_FACTS } from '../facts/names.ts';

/** Settings, mostly of connections: they may be missing, and are never facts. */
export const SETTINGS =
  /^ansible_(?:ssh_(?!host_key_(?!checking$))|(?:become|sudo|su|paramiko|winrm|shell|scp|sftp|docker|podman|kubectl)_|(?:managed|pipelining|python_interpreter|host|port|user|password|pass|connection|become|private_key_file|private_key_passphrase|timeout|remote_tmp|network_os|group_priority|host_key_checking|async_dir)$)/;

interface Reason {
  readonly names: RegExp;
  /** Completes the sentence that begins with the name. */
  readonly is: string;
  readonly why: string;
  readonly next: string;
}

const ONE_VALUE = 'a variable of an inventory has the same value in all plays and runs';

/** Why variables that Ansible sets are not available in the templates of an inventory. The first match counts. */
const REASONS: readonly Reason[] = [
  {
    names: /^(?:ansible_)?play_(?:hosts|hosts_all|batch)$/,
    is: 'is the list of hosts of a play',
    why: ONE_VALUE,
    next: 'use "groups", or in a step of a role "hosts" and "playHosts"',
  },
  {
    names: /^ansible_check_mode$/,
    is: 'is an option of the run',
    why: ONE_VALUE,
    next: 'use "check" in a step of a role',
  },
  {
    names: /^ansible_(?:diff_mode|verbosity|forks|limit|run_tags|skip_tags)$/,
    is: 'is an option of the run',
    why: ONE_VALUE,
    next: 'write a literal value, or set a variable with -e',
  },
  {
    names: /^omit$/,
    is: 'leaves out an argument of a task',
    why: 'a template gives a value to a variable, and can not remove the variable',
    next: 'remove the variable, or write a default value',
  },
  {
    names: /^(?:item|ansible_(?:loop|loop_var|index_var))$/,
    is: 'belongs to the loop of a task',
    why: 'an inventory has no tasks',
    next: 'use {% for … %}, or the filter map',
  },
  {
    names:
      /^(?:role_(?:path|name)|ansible_(?:(?:parent_|dependent_)?role_(?:names?|paths)|play_(?:name|role_names)|search_path|collection_name))$/,
    is: 'belongs to a play or a role',
    why: ONE_VALUE,
    next: 'write a literal value',
  },
  {
    names: /^ansible_(?:version|config_file|playbook_python|inventory_sources)$/,
    is: 'describes Ansible',
    why: /* verbatim */ 'ts-play runs without Ansible',
    next: 'write a literal value',
  },
  {
    names: OTHER_FACTS,
    is: 'is a fact that ts-play does not read',
    why: 'docs/reference/jinja.md lists the facts',
    next: 'set it as a variable, or read it with defineFact in a step of a role',
  },
];

/** The error for a name that has a value in Ansible, but not here; `undefined` for other names. */
export function unavailable(name: string): PlayError | undefined {
  const reason = REASONS.find(({ names }) => names.test(name));
  return reason && inputError(`"${name}" ${reason.is}`, { why: reason.why, next: reason.next });
}
