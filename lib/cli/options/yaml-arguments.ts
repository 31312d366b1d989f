// With a YAML playbook, the command line also accepts everything that `ansible-playbook` accepts.
import { parseArgs } from 'node:util';
import { type Command, Option } from 'commander';
import { BECOME_METHODS } from '../../connection/become/become-user.ts';
import { isAnsiblePlaybook } from '../../load/find-playbook.ts';
import { inputError } from '../../util/errors.ts';
import { writeErr } from '../process/terminal.ts';
import { rejectMissingValue } from './missing-value.ts';

/** The options that are passed on to Ansible. */
const PASSED = [
  '-c, --connection <type>',
  '-T, --timeout <seconds>',
  '-M, --module-path <path>',
  '--force-handlers',
  '--flush-cache',
  '--ssh-common-args <args>',
  '--ssh-extra-args <args>',
  '--scp-extra-args <args>',
  '--sftp-extra-args <args>',
  '--become-password-file <file>',
  '--become-pass-file <file>',
  '--connection-password-file <file>',
  '--conn-pass-file <file>',
];

const ALIASES = new Map([
  ['--inventory-file', '--inventory'],
  ['--key-file', '--private-key'],
]);

/** Makes a command collect further playbooks and Ansible's own options in `ansibleArgs`, if its playbook is YAML. */
export function withYamlArguments(command: Command): Command {
  const parse = command.parseOptions.bind(command);
  let replaced: readonly string[] = [];
  command.parseOptions = (args) => {
    const split = args.some(isAnsiblePlaybook) ? splitArguments(args, command.options) : undefined;
    if (!split) return parse(args);
    command.setOptionValue('ansibleArgs', split.passed);
    // Ansible uses only the last limit.
    const limits = split.own.filter(isLimit);
    replaced = limits.filter((limit) => limit !== limits.at(-1));
    const last = split.own.findLastIndex(isLimit);
    return parse(split.own.filter((word, index) => !isLimit(word) || index === last));
  };
  return command.hook('preAction', () => {
    for (const limit of replaced)
      writeErr(
        `warning: a later --limit replaces ${limit}; to combine patterns, separate them with commas\n`,
      );
  });
}

function isLimit(word: string): boolean {
  return word.startsWith('--limit=');
}

function splitArguments(
  given: readonly string[],
  ours: readonly Option[],
): { own: string[]; passed: string[] } | undefined {
  const theirs = PASSED.map((flags) => new Option(flags));
  const options = [...ours, ...theirs];
  const args = given.map((word) => word.replace(/^--[^=]+/, (name) => fullName(name, options)));
  const tokens = tokensOf(args, options);
  const [playbook, ...passed] = tokens.flatMap((token) => (token.kind === 'positional' ? token.value : []));
  if (playbook === undefined || ![playbook, ...passed].every(isAnsiblePlaybook)) return undefined;
  rejectMissingValue({ options }, args);
  const own = [playbook];
  for (const token of tokens.filter((each) => each.kind === 'option')) {
    const { name, rawName } = token;
    // Ansible reads `-e=a=b` as `-e a=b`.
    const value =
      token.inlineValue && !rawName.startsWith('--') ? token.value.replace(/^=/, '') : token.value;
    const option = theirs.find((each) => each.name() === name);
    if (option?.required && value === undefined)
      throw inputError(`the option ${rawName} needs a value`, { next: option.flags });
    const isPassed = option || (name === 'become-method' && !BECOME_METHODS.some((each) => each === value));
    (isPassed ? passed : own).push(value === undefined ? rawName : `--${name}=${value}`);
  }
  return { own, passed };
}

/** Ansible accepts any unambiguous prefix of an option, such as `--syntax`. */
function fullName(given: string, options: readonly Option[]): string {
  const matches = options.filter(
    ({ long, hidden }) => long === given || (!hidden && long?.startsWith(given)),
  );
  return ALIASES.get(given) ?? (matches.length === 1 ? matches[0]?.long : undefined) ?? given;
}

function tokensOf(args: string[], options: readonly Option[]) {
  const entries = options.map(
    ({ long = '', short, required }) =>
      [
        long.slice(2),
        { type: required ? 'string' : 'boolean', ...(short && { short: short.slice(1) }) },
      ] as const,
  );
  return parseArgs({ args, options: Object.fromEntries(entries), strict: false, tokens: true }).tokens;
}
