const SETTING = (name: string) => `write it as a variable: -e ${name}=…`;
const MODULE =
  'to run a command on hosts: ts-play exec PATTERN -i inventory.yml -- uptime\ninstead of modules: ts-play ping, facts, copy and fetch';

/** What replaces the options of Ansible and other tools that ts-play does not have. */
const REPLACEMENTS: Readonly<Record<string, string>> = {
  '-m': MODULE,
  '--module-name': MODULE,
  '-a': MODULE,
  '--args': MODULE,
  '-c': SETTING('ansible_connection'),
  '--connection': SETTING('ansible_connection'),
  '-T': SETTING('ansible_timeout'),
  '--timeout': SETTING('ansible_timeout'),
  '--ssh-common-args': SETTING('ansible_ssh_common_args'),
  '--ssh-extra-args': SETTING('ansible_ssh_extra_args'),
  '--become-password-file': 'use -K, and pipe the password to standard input',
  '--force-handlers': 'for Ansible playbooks and roles, set ANSIBLE_FORCE_HANDLERS=true',
  '--flush-cache': "to clear Ansible's fact cache: ansible all -i inventory.yml -m meta -a clear_facts",
  '--rollback': 'to roll back the last run: ts-play undo',
  '--detach': 'only runs on Temporal can be detached: add --temporal ADDRESS',
  '--playbook-dir': 'start ts-play in that directory',
};

/**
 * The advice for an option that people know from another tool.
 * @param known the names of the command's own options
 */
export function replacementOf(option: string, known: readonly string[]): string | undefined {
  if (option === '--dry-run')
    return known.includes('check')
      ? 'for a dry run, use --check'
      : 'this command has no option for a dry run';
  return Object.hasOwn(REPLACEMENTS, option) ? REPLACEMENTS[option] : undefined;
}
