/** A command line that must be refused before any host is contacted. */
export interface BadInput {
  readonly title: string;
  readonly files?: Readonly<Record<string, string>>;
  /** After `ts-play`. */
  readonly args: readonly string[];
}

const SITE = ['../site.mjs', '-i', '../hosts.yml'];

const inventory = (title: string, text: string): BadInput => ({
  title,
  files: { 'hosts.yml': text },
  args: ['../site.mjs', '-i', 'hosts.yml'],
});
const option = (title: string, ...args: readonly string[]): BadInput => ({ title, args: [...SITE, ...args] });
const playbook = (title: string, name: string, text: string): BadInput => ({
  title,
  files: { [name]: text },
  args: [name, '-i', '../hosts.yml'],
});
const vars = (line: string) => `all:\n  vars:\n    ${line}\n    color: red\n  hosts:\n    web1:\n`;
const play = (rest: string) =>
  `import { definePlaybook } from 'ts-play';\nexport default definePlaybook({\n  plays: [{ name: 'p', ${rest} }],\n});\n`;

/** The number 7, encrypted with the password "right". */
const VAULTED = `$ANSIBLE_VAULT;1.1;AES256
61366236353138643061353762633031643733386437306636653666663236333564666264646431
3438653038366563356435343166313835633836666637380a383633656561323264363364663262
35653230626239303732396436313764303963383236626138386137663638313936626165383837
6264656162383564350a623934383665643639363566326563373238316463643463303233653464
3035`;
const vaulted = vars(`mark_count: !vault |\n${VAULTED.replaceAll(/^/gm, '      ')}`);

export const badInputs: Readonly<Record<string, readonly BadInput[]>> = {
  inventory: [
    inventory('a missing colon after a host', 'all:\n  hosts:\n    web1\n    web2:\n'),
    inventory('hosts without colons', 'all:\n  hosts:\n    web1\n    web2\n'),
    inventory('a tab', 'all:\n\thosts:\n\t\tweb1:\n'),
    inventory('wrong indentation', 'all:\n  hosts:\n    web1:\n   web2:\n'),
    inventory('a line below a value', 'all:\n  hosts:\n    web1: x\n      port: 22\n'),
    inventory('an item of a list among keys', 'all:\n  hosts:\n    web1:\n    - web2:\n'),
    inventory('a bracket that is not closed', 'all:\n  hosts: { web1: \nweb:\n'),
    inventory('a merge conflict', 'all:\n  hosts:\n<<<<<<< HEAD\n    web1:\n=======\n    web2:\n>>>>>>> b\n'),
    inventory('two mistakes', 'all:\n  vars:\n    a:1\n    b: "two\n  hosts:\n    web1:\n'),
    inventory('a key twice', 'all:\n  hosts:\n    web1:\n    web2:\n    web1:\n'),
    inventory('hosts as a list', 'all:\n  hosts:\n    - web1\n    - web2\n'),
    inventory('a misspelt section', 'all:\n  hosts:\n    web1:\n  chidlren:\n    web:\n'),
    inventory('a host directly in a group', 'web:\n  web1:\n'),
    inventory('a group that is a string', 'web: web1\n'),
    inventory('a variable with too little indentation', 'all:\n  hosts:\n    web1:\n    port: 22\n'),
    inventory('an empty file', '# nothing yet\n'),
    inventory('a range without an end', 'all:\n  hosts:\n    web[1:]:\n'),
    inventory('a range that begins after its end', 'all:\n  hosts:\n    web[3:1]:\n'),
    inventory('a host name that is a number', 'all:\n  hosts:\n    10:\n'),
    inventory('a port that does not exist', 'all:\n  hosts:\n    web1:99999:\n'),
    inventory('a group that contains itself', 'a:\n  children:\n    b:\nb:\n  children:\n    a:\n'),
    inventory(
      'a priority that is a word',
      'web:\n  vars:\n    ansible_group_priority: high\n  hosts:\n    web1:\n',
    ),
    inventory('two documents', 'all:\n  hosts:\n    web1:\n---\nall:\n'),
    inventory('a section that is not closed', '[web\nweb1\nweb2\n'),
    inventory('a value with spaces in INI', '[web]\nweb1 ansible_ssh_common_args=-o ProxyCommand="ssh -W"\n'),
    { title: 'a host without a comma', args: ['../site.mjs', '-i', 'web1'] },
    { title: 'a missing file', args: ['../site.mjs', '-i', '../hots.yml'] },
  ],
  variables: [
    inventory('a missing space after a colon', vars('size:1')),
    inventory('an equals sign instead of a colon', vars('size=1')),
    inventory('a quote that is not closed', vars('size: "1')),
    inventory('text after a quote', vars('path: "/opt"/bin')),
    inventory('a second colon', vars('note: attention: wet')),
    inventory('an @ without quotes', vars('mail: @example.org')),
    inventory('a backslash in double quotes', vars('path: "C:\\data"')),
    inventory('an alias that is a pattern', vars('domain: *.example.org')),
    inventory('a secret in the line', vars('db_password: "hunter2" hunter3')),
    inventory('a misspelt connection variable', vars('ansible_hots: 192.0.2.1')),
    option('a port that is a word', '-e', 'ansible_port=ssh'),
    option('a port that is too high', '-e', 'ansible_port=70000'),
    inventory('a number in quotes', vars('mark_count: "7"')),
    inventory('yes where a boolean is expected', vars('mark_on: "yes"')),
    inventory('a misspelt variable of a role', vars('mark_cuont: 1')),
    inventory('the wrong type of a variable of a role', vars('mark_count: many')),
    option('-e without a value', '-e', 'color'),
    option('-e with an open quote', '-e', 'color="red'),
    option('-e with a file but no @', '-e', './vars.yml'),
    option('-e with a missing file', '-e', '@vars.yml'),
    option('-e with broken JSON', '-e', '{"color": "red"'),
  ],
  templates: [
    inventory('a template without quotes', vars('mark_count: {{ size }}')),
    inventory('text after a template without quotes', vars('path: {{ base }}/bin')),
    inventory('a template that is not closed', vars('mark_count: "{{ size"')),
    inventory('a template with an unknown variable', vars('mark_count: "{{ size }}"')),
    inventory('a template with an unknown filter', vars('mark_count: "{{ color | loud }}"')),
    inventory('a template that refers to itself', vars('mark_count: "{{ mark_count }}"')),
  ],
  vault: [
    inventory('a malformed value', vars('mark_count: !vault |\n      $ANSIBLE_VAULT;1.1;AES256\n      6162')),
    inventory('a value without a password', vaulted),
    {
      title: 'a wrong password',
      files: { 'hosts.yml': vaulted, wrong: 'wrong\n' },
      args: ['../site.mjs', '-i', 'hosts.yml', '--vault-password-file', 'wrong'],
    },
    inventory('a malformed file', '$ANSIBLE_VAULT;1.1;AES256\n61626364\n'),
  ],
  patterns: [
    option('a limit with a misspelt name', '-l', 'wbe1'),
    option('an exclusion that matches nothing', '-l', 'all:!wbe*'),
    option('a bracket that is not closed in a limit', '-l', 'all,we[b,!web1'),
    option('an index beyond the last host', '-l', 'web[7]'),
    option('a slice that is a range of characters', '-l', 'web[1-3]'),
    option('a regular expression with unsupported syntax', '-l', '~web(?>1)'),
    option('an exclusion of nothing', '-l', 'all:!'),
    option('a limit without hosts', '-l', 'web:!web'),
    option('a missing file of a limit', '-l', '@retry'),
    playbook('hosts of a play that do not exist', 'play.mjs', play("hosts: 'wbe', tasks: []")),
  ],
  keys: [
    option('a missing key', '--private-key', 'id_gone'),
    inventory('a missing key in the inventory', vars('ansible_ssh_private_key_file: id_gone')),
    inventory(
      'a missing key of a host with options of ssh',
      vars("ansible_ssh_common_args: '-o ServerAliveInterval=5'\n    ansible_ssh_private_key_file: id_gone"),
    ),
  ],
  playbooks: [
    { title: 'a missing playbook', args: ['../sit.mjs', '-i', '../hosts.yml'] },
    playbook('no plays', 'empty.mjs', 'export const plays = [];\n'),
    playbook('an error at the top', 'throws.mjs', "const why = 'on purpose';\nthrow new Error(why);\n"),
    playbook('a syntax error', 'syntax.mjs', 'export default {\n  plays: [ ;\n};\n'),
    playbook('a type error', 'types.ts', play('hosts: 42')),
    playbook('an unknown module', 'module.mjs', "import 'ts-paly';\nexport default { plays: [] };\n"),
    playbook('a play without hosts', 'hosts.mjs', play('tasks: []')),
  ],
  options: [
    { title: 'no inventory', args: ['../site.mjs'] },
    option('a misspelt option', '--chekc'),
    option('an option of Ansible', '-c', 'local'),
    { title: 'a pattern instead of a playbook', args: ['all', '-i', '../hosts.yml'] },
    option('an invalid number', '--forks', 'many'),
    option('an unknown kind of output', '--output', 'xml'),
    option('an empty user', '-u', ''),
    option('an empty list of tags', '-t', ''),
    option('a tag that no task has', '-t', 'nosuchtag'),
    option('a user to become without become', '--become-user', 'eve'),
    option('two limits', '-l', 'web1', '-l', 'web2'),
  ],
};
