import { Command, Option } from 'commander';
import { version } from '../../util/package.ts';
import { nearest } from '../../util/text/nearest.ts';
import { replacementOf } from './ansible-options.ts';
import { withGroupedHelp } from './help.ts';
import { rejectMissingValue } from './missing-value.ts';
import { rejectOptionsTakenByNpm } from './npm-options.ts';
import { runFlags } from './run-flags.ts';
import { addTemporalOptions } from './temporal-options.ts';
import { addVaultAliases } from './vault-options.ts';
import { withYamlArguments } from './yaml-arguments.ts';

/** Options that are newer than the parameters of playbooks, so a parameter with the same name keeps its flag. */
const YIELDING = new Map([
  ['type-check', 'typeCheck'],
  ['confirm-removal', 'confirmRemoval'],
]);

/**
 * `ts-play [playbook]` with the options of every run.
 * @param params the playbook's parameters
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
    );
  const taken = params.map((name) => YIELDING.get(name.replaceAll('_', '-')));
  for (const [name, option] of runFlags()) if (!taken.includes(name)) program.addOption(option);
  addVaultAliases(program)
    .option('--step', 'ask before each change')
    .option('-v, --verbose', 'more output; repeat for more, up to -vvv', counted, 0)
    .addOption(
      new Option('--output <kind>', 'default: live on a terminal, otherwise plain').choices([
        'live',
        'plain',
        'json',
        'ansible',
      ]),
    )
    .option('--list-hosts', 'list the hosts of each play and stop')
    .option('--list-tasks', 'list the tasks of each play and stop')
    .option('--list-tags', 'list the tags of the playbook and stop')
    .option('--syntax-check', 'check types, inventory and variables without contacting a host, and stop');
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
