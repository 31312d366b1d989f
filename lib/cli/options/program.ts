import { Command, InvalidArgumentError, Option } from 'commander';
import { BECOME_METHODS } from '../../host/become/become-user.ts';
import { version } from '../../util/package.ts';
import { nearest } from '../../util/text/nearest.ts';
import { replacementOf } from './ansible-options.ts';
import { withGroupedHelp } from './help.ts';
import { rejectMissingValue } from './missing-value.ts';
import { rejectOptionsTakenByNpm } from './npm-options.ts';
import { addTemporalOptions, positive } from './temporal-options.ts';
import { addVaultOptions, several } from './vault-options.ts';
import { withYamlArguments } from './yaml-arguments.ts';

/**
 * `ts-play [playbook]` with the options of every run.
 * @param params the playbook's parameters; `type_check` keeps its options
 */
export function runProgram(args: readonly string[], params: readonly string[] = []): Command {
  const program = new Command('ts-play')
    .description('Runs a typed playbook on the hosts of an inventory.')
    .exitOverride()
    .hook('preAction', (_, command) => rejectMissingValue(command, args))
    .hook('preAction', (_, command) => rejectOptionsTakenByNpm(command, args))
    .enablePositionalOptions()
    .passThroughOptions(false)
    .argument(
      '[playbook]',
      'a TypeScript file whose default export is definePlaybook({ … }), or an Ansible playbook',
    )
    .option(
      '-i, --inventory <source>',
      'inventory: a file, a script, a directory, or hosts: web1,web2; repeatable',
      oneInventory,
    )
    .option('-l, --limit <pattern>', 'only these hosts', oneLimit)
    .option('--role <name>', 'only this role; repeatable', several, [])
    .option('-t, --tags <tags>', 'only tasks with these tags, separated by commas', someTags, [])
    .option('--skip-tags <tags>', 'skip tasks with these tags', collectList, [])
    .option('-C, --check', 'dry run: predict the changes without making them')
    .option('--start-at-task <title>', 'skip all tasks before this one; * is a wildcard', named)
    .option('--step', 'ask before each change')
    .option('--resume <run>', 'skip the roles that this earlier run finished', named)
    .option('-D, --diff', 'show the changes in text files')
    .option(
      '-e, --extra-vars <vars>',
      'key=value, {json} or @file; overrides all other variables',
      several,
      [],
    );
  addVaultOptions(program)
    .option(
      '-f, --forks <n>',
      'number of hosts to work on in parallel (default: 20; without a playbook: 100)',
      positive,
    )
    .option('-u, --user <name>', 'login user for hosts that have none in the inventory', named)
    .option('--private-key <file>', 'login key for hosts that have none in the inventory', named)
    .option('-k, --ask-pass', 'ask for the password of the login user')
    .option('-b, --become', 'privilege escalation: run tasks as another user')
    .option('--become-user <name>', 'the user to become (default: root); needs -b', named)
    .addOption(
      new Option('--become-method <method>', 'how hosts become another user (default: sudo)').choices(
        BECOME_METHODS,
      ),
    )
    .option('-K, --ask-become-pass', 'ask for the password of sudo, su or doas')
    .option('--wait', 'wait for other runs that are changing the same hosts, instead of failing')
    .option('--follow', 'like --wait, and show the output of their changes')
    .option('--no-write', 'show changes of the inventory file instead of writing them')
    .option('--accept-new', 'accept and save the host keys of new hosts')
    .option('-v, --verbose', 'more output; repeat for more, up to -vvv', counted, 0)
    .addOption(
      new Option('--output <kind>', 'default: live on a terminal, otherwise plain').choices([
        'live',
        'plain',
        'json',
        'ansible',
      ]),
    )
    .option('--report <file>', 'also write the run as one HTML page, with diffs', named)
    .option('--junit <file>', 'also write a JUnit report for CI servers', named)
    .option('--list-hosts', 'list the hosts of each play and stop')
    .option('--list-tasks', 'list the tasks of each play and stop')
    .option('--list-tags', 'list the tags of the playbook and stop')
    .option('--syntax-check', 'check types, inventory and variables without contacting a host, and stop');
  if (!params.some((name) => /^type[-_]check$/.test(name)))
    program.option('--no-type-check', 'load TypeScript files without checking their types');
  withGroupedHelp(withYamlArguments(addTemporalOptions(program, args)));
  // After a playbook, --version may be one of its parameters.
  if (args.length === 0 || /^(-V|--version|-h|--help)$/.test(args[0] ?? ''))
    program.version(version(), '-V, --version');
  // Commander would compare and print the option together with its value, which may be secret.
  return Object.assign(program, { unknownOption: (word: string) => refuseOption(program, word) });
}

/** Ends a program with an error for an unknown option. The error does not contain the option's value. */
export function refuseOption(program: Command, word: string): never {
  const [flag = word] = word.split('=');
  const known = program.options.flatMap(({ long, hidden }) => (long && !hidden ? long.slice(2) : []));
  const close = flag.startsWith('--') ? nearest(flag.slice(2), [...known, 'help']) : undefined;
  const advice = replacementOf(flag, known) ?? (close && `(Did you mean --${close}?)`);
  return program.error(`error: unknown option '${flag}'${advice === undefined ? '' : `\n${advice}`}`, {
    code: 'commander.unknownOption',
  });
}

/** For options that count how often they are given. */
export function counted(_: string, before: number): number {
  return before + 1;
}

function collectList(value: string, before: readonly string[]): string[] {
  return [
    ...before,
    ...value
      .split(',')
      .map((part) => part.trim())
      .filter(Boolean),
  ];
}

/** For `-i`: adds one inventory to those that were given before. */
export function oneInventory(value: string, before: readonly string[] = []): string[] {
  return [...before, named(value)];
}

function oneLimit(value: string, before?: string): string {
  if (before === undefined) return value;
  throw new InvalidArgumentError(
    `The option was given twice. Combine the patterns: --limit '${before},${value}'`,
  );
}

/** Refuses an empty name, such as an unset variable of the shell in `-u "$NAME"`. */
function named(value: string): string {
  if (value.trim() !== '') return value;
  throw new InvalidArgumentError('It must not be empty.');
}

/** An empty list of tags would select every task. */
function someTags(value: string, before: readonly string[]): string[] {
  const tags = collectList(value, before);
  if (tags.length > before.length) return tags;
  throw new InvalidArgumentError('It must name at least one tag.');
}
