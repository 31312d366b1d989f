// What the interfaces do not say about an option of a run. Its validation is generated from them.
import type { RunRequest } from '../model/results/run-request.ts';

/**
 * - `login`: a rollback reaches the hosts with the value that its run had.
 * - `path`: in the configuration file, it starts in the folder of that file.
 * - `ansible`: `ansible-playbook` gets the engine's value, under the same flag.
 */
type Trait = 'login' | 'path' | 'ansible';

type Row = readonly [traits: readonly Trait[], ...([flag: string, help: string] | [])];

/** Each field of a request. Flags appear in the help in this order. */
export const OPTIONS: Readonly<Record<keyof RunRequest, Row>> = {
  version: [[]],
  playbook: [[]],
  inventory: [
    ['login', 'path'],
    '-i, --inventory <source>',
    'inventory: a file, a script, a directory, or hosts: web1,web2; repeatable',
  ],
  limit: [[], '-l, --limit <pattern>', 'only these hosts'],
  roles: [[], '--role <name>', 'only this role; repeatable'],
  tags: [['ansible'], '-t, --tags <tags>', 'only tasks with these tags, separated by commas'],
  skipTags: [['ansible'], '--skip-tags <tags>', 'skip tasks with these tags'],
  check: [['ansible'], '-C, --check', 'dry run: predict the changes without making them'],
  startAtTask: [['ansible'], '--start-at-task <title>', 'skip all tasks before this one; * is a wildcard'],
  resume: [[], '--resume <run>', 'skip the roles that this earlier run finished'],
  diff: [['ansible'], '-D, --diff', 'show the changes in text files'],
  diffScripts: [[], '--diff-scripts', 'in the diff of a dry run, also show scripts and arguments'],
  runValidators: [[], '--run-validators', 'in a dry run, check new content with its validate command'],
  confirmRemoval: [
    [],
    '--confirm-removal <block>',
    'let this pruned block exceed maxRemoved, or remove the resources of another host; repeatable',
  ],
  extraVars: [[], '-e, --extra-vars <vars>', 'key=value, {json} or @file; overrides all other variables'],
  vaultId: [
    ['login', 'path'],
    '--vault-id <id@source>',
    'vault password: NAME@FILE, NAME@prompt or FILE; repeatable',
  ],
  vaultPasswordFile: [
    ['login'],
    '--vault-password-file <file>',
    'file with the vault password, or a program that prints it',
  ],
  askVaultPass: [['login'], '-J, --ask-vault-pass', 'ask for the vault password'],
  forks: [
    ['ansible'],
    '-f, --forks <n>',
    'number of hosts to work on in parallel (default: 20; without a playbook: 100)',
  ],
  user: [['login', 'ansible'], '-u, --user <name>', 'login user for hosts that have none in the inventory'],
  privateKey: [
    ['login', 'path'],
    '--private-key <file>',
    'login key for hosts that have none in the inventory',
  ],
  askPass: [['login'], '-k, --ask-pass', 'ask for the password of the login user'],
  become: [['login'], '-b, --become', 'privilege escalation: run tasks as another user'],
  becomeUser: [['login'], '--become-user <name>', 'the user to become (default: root); needs -b'],
  becomeMethod: [
    ['login', 'ansible'],
    '--become-method <method>',
    'how hosts become another user (default: sudo)',
  ],
  askBecomePass: [['login'], '-K, --ask-become-pass', 'ask for the password of sudo, su or doas'],
  wait: [[], '--wait', 'wait for other runs that are changing the same hosts, instead of failing'],
  follow: [[], '--follow', 'like --wait, and show the output of their changes'],
  write: [[], '--no-write', 'show changes of the inventory file instead of writing them'],
  acceptNew: [[], '--accept-new', 'accept and save the host keys of new hosts'],
  waitForLogin: [[], '--wait-for-login <seconds>', 'retry the first login to each host for this long'],
  report: [[], '--report <file>', 'also write the run as one HTML page, with diffs'],
  junit: [[], '--junit <file>', 'also write a JUnit report for CI servers'],
  typeCheck: [[], '--no-type-check', 'load TypeScript files without checking their types'],
  ownInventory: [[]],
  vars: [[]],
  redacted: [[]],
  ansibleArgs: [[]],
  drift: [[]],
  scripts: [[]],
  journal: [['path']],
  undo: [['login']],
};

/** The values of the options with a trait, as entries. */
export function withTrait(
  trait: Trait,
  values: object,
): readonly (readonly [name: string, value: unknown])[] {
  return Object.entries(OPTIONS).flatMap(([name, [traits]]) => {
    const value: unknown = Reflect.get(values, name);
    return traits.includes(trait) && value !== undefined ? [[name, value] as const] : [];
  });
}
