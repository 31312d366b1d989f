// Every option of a run is declared here. Flags, validation and configuration keys are derived from this table.
import { BECOME_METHODS } from '../host/become/become-user.ts';
import type { ProjectConfig } from '../model/config.ts';
import type { RunRequest } from '../model/results/run-request.ts';
import {
  callback,
  checkKinds,
  count,
  either,
  filled,
  flag,
  having,
  hidden,
  internal,
  type Kind,
  type Kinds,
  listOf,
  object,
  oneOf,
  seconds,
  someFilled,
  text,
  texts,
} from '../util/kinds.ts';
import type { RunOptions } from './options.ts';

/** The public types that can have an option. */
interface Places {
  readonly request: RunRequest;
  readonly run: RunOptions;
  readonly config: ProjectConfig;
}
type Place = keyof Places;
export type OptionName = { [P in Place]: keyof Places[P] }[Place];
type PlaceOf<Name> = { [P in Place]: Name extends keyof Places[P] ? P : never }[Place];
type Word<Name, P> = P extends PlaceOf<Name> ? ` ${P}` : '';
type PlaceList<Name> =
  `${Word<Name, 'request'>}${Word<Name, 'run'>}${Word<Name, 'config'>}` extends ` ${infer List}`
    ? List
    : never;

/** `places` must name exactly the types that have the option. A field of a request needs a flag, or `false` for none. */
type Row<Name> = readonly [
  places: PlaceList<Name>,
  validation: Kind | Readonly<Record<PlaceOf<Name>, Kind>>,
  ...(Name extends keyof RunRequest ? [flag: string, help: string] | [flag: false] : []),
];

/** Also the validation of `TS_PLAY_UNDO`. */
export const UNDO: Kind = [
  (value) => typeof value === 'boolean' || (typeof value === 'string' && /^\/.*[^/]$/.test(value)),
  'true, false or an absolute path without a final slash',
];
const JOURNAL: Kind = [(value) => value === false || filled[0](value), 'a directory or false'];
const OUTPUTS = ['live', 'plain', 'json'];

/** Flags appear in the help in this order. */
export const OPTIONS: { readonly [Name in OptionName]: Row<Name> } = {
  version: ['request', [(value) => value === 1, '1, the only version that this ts-play reads'], false],
  playbook: ['request', text, false],
  inventory: [
    'request run config',
    {
      request: [
        someFilled[0],
        `${someFilled[1]}; an inventory from data goes into the argument after the request`,
      ],
      run: having('the result of await loadInventory(…)', 'hosts', 'groups'),
      config: someFilled,
    },
    '-i, --inventory <source>',
    'inventory: a file, a script, a directory, or hosts: web1,web2; repeatable',
  ],
  limit: ['request run', text, '-l, --limit <pattern>', 'only these hosts'],
  roles: ['request run', texts, '--role <name>', 'only this role; repeatable'],
  tags: ['request run', texts, '-t, --tags <tags>', 'only tasks with these tags, separated by commas'],
  skipTags: ['request run', texts, '--skip-tags <tags>', 'skip tasks with these tags'],
  check: ['request run', flag, '-C, --check', 'dry run: predict the changes without making them'],
  startAtTask: [
    'request run',
    { request: filled, run: text },
    '--start-at-task <title>',
    'skip all tasks before this one; * is a wildcard',
  ],
  resume: ['request', filled, '--resume <run>', 'skip the roles that this earlier run finished'],
  diff: ['request run config', flag, '-D, --diff', 'show the changes in text files'],
  diffScripts: [
    'request run config',
    flag,
    '--diff-scripts',
    'in the diff of a dry run, also show scripts and arguments',
  ],
  runValidators: [
    'request run',
    flag,
    '--run-validators',
    'in a dry run, check new content with its validate command',
  ],
  confirmRemoval: [
    'request run',
    someFilled,
    '--confirm-removal <block>',
    'let this pruned block exceed maxRemoved, or remove the resources of another host; repeatable',
  ],
  extraVars: [
    'request run',
    {
      request: [texts[0], "a list such as ['name=value']; vars takes an object"],
      run: having("the result of await parseExtraVars(['name=value'])", 'vars'),
    },
    '-e, --extra-vars <vars>',
    'key=value, {json} or @file; overrides all other variables',
  ],
  vaultId: [
    'request config',
    someFilled,
    '--vault-id <id@source>',
    'vault password: NAME@FILE, NAME@prompt or FILE; repeatable',
  ],
  vaultPasswordFile: [
    'request',
    someFilled,
    '--vault-password-file <file>',
    'file with the vault password, or a program that prints it',
  ],
  askVaultPass: ['request', flag, '-J, --ask-vault-pass', 'ask for the vault password'],
  forks: [
    'request run config',
    { request: count, run: count, config: [(value) => Number.isFinite(value) && count[0](value), count[1]] },
    '-f, --forks <n>',
    'number of hosts to work on in parallel (default: 20; without a playbook: 100)',
  ],
  user: [
    'request run config',
    { request: filled, run: text, config: filled },
    '-u, --user <name>',
    'login user for hosts that have none in the inventory',
  ],
  privateKey: [
    'request config',
    filled,
    '--private-key <file>',
    'login key for hosts that have none in the inventory',
  ],
  askPass: ['request', flag, '-k, --ask-pass', 'ask for the password of the login user'],
  become: [
    'request run config',
    { request: flag, run: either(flag, text), config: flag },
    '-b, --become',
    'privilege escalation: run tasks as another user',
  ],
  becomeUser: [
    'request config',
    filled,
    '--become-user <name>',
    'the user to become (default: root); needs -b',
  ],
  becomeMethod: [
    'request run',
    { request: oneOf(BECOME_METHODS), run: text },
    '--become-method <method>',
    'how hosts become another user (default: sudo)',
  ],
  askBecomePass: ['request', flag, '-K, --ask-become-pass', 'ask for the password of sudo, su or doas'],
  wait: [
    'request run',
    flag,
    '--wait',
    'wait for other runs that are changing the same hosts, instead of failing',
  ],
  follow: ['request run', flag, '--follow', 'like --wait, and show the output of their changes'],
  write: ['request run', flag, '--no-write', 'show changes of the inventory file instead of writing them'],
  acceptNew: ['request run config', flag, '--accept-new', 'accept and save the host keys of new hosts'],
  waitForLogin: [
    'request run config',
    [(value) => Number.isFinite(value) && seconds[0](value), seconds[1]],
    '--wait-for-login <seconds>',
    'retry the first login to each host for this long',
  ],
  report: ['request', filled, '--report <file>', 'also write the run as one HTML page, with diffs'],
  junit: ['request', filled, '--junit <file>', 'also write a JUnit report for CI servers'],
  typeCheck: ['request', flag, '--no-type-check', 'load TypeScript files without checking their types'],
  ownInventory: ['request', flag, false],
  vars: ['request', object, false],
  redacted: ['request', flag, false],
  ansibleArgs: ['request', texts, false],
  drift: ['request run', flag, false],
  scripts: ['request run', flag, false],
  journal: ['request config', JOURNAL, false],
  undo: ['request run config', UNDO, false],
  output: ['config', [oneOf(OUTPUTS)[0], OUTPUTS.join(', ')]],
  publicVars: ['config', texts],
  playbookName: ['run', text],
  syntaxCheck: ['run', flag],
  designOnly: ['run', flag],
  privateKeyFile: ['run', text],
  password: ['run', hidden],
  becomePassword: ['run', hidden],
  vault: ['run', object],
  reconnectSeconds: ['run', seconds],
  cacheDir: ['run', text],
  connections: ['run', listOf(object)],
  connect: ['run', callback],
  signal: ['run', having('an AbortSignal', 'aborted')],
  onEvent: ['run', callback],
  ask: ['run', callback],
  confirm: ['run', callback],
  basis: ['run', internal(flag)],
  basisOf: ['run', internal(callback)],
  refuse: ['run', internal(callback)],
  finished: ['run', internal(callback)],
  made: ['run', internal(callback)],
  hashKey: ['run', internal(callback)],
};

/** The validation of each option that a request, a run or the configuration has. */
export function kindsIn<P extends Place>(place: P): Kinds<Places[P]> {
  const entries = Object.entries(OPTIONS)
    .filter(([, [places]]) => places.includes(place))
    .map(([name, [, validation]]) => [name, Reflect.get(validation, place) ?? validation]);
  return Object.fromEntries(entries);
}

/** The validation of the options that the engine accepts. */
export const RUN_OPTIONS = kindsIn('run');

/** @throws PlayError `input` for unknown options and wrong values: a misspelt `check` must not change hosts */
export function checkOptions(options: RunOptions): void {
  checkKinds(options, 'a run', RUN_OPTIONS, 'inventory');
}
