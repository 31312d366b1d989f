import { join } from 'node:path';
import { type Command, Help, type Option } from 'commander';
import { EXIT } from '../../model/results/exit-code.ts';
import { COLUMNS, fold } from '../../report/text/fold.ts';
import { packageRoot } from '../../util/package.ts';
import type { Shipped } from '../shipped.ts';

/** The options of a run by their heading. The others are below `Options:`. */
const OPTION_GROUPS = {
  'Selection:': 'limit role tags skip-tags start-at-task resume',
  'Vault:': 'vault-id vault-password-file ask-vault-pass',
  'Login:': 'user private-key ask-pass accept-new become become-user become-method ask-become-pass',
  'Output:': 'verbose output report junit',
  'Without a run:': 'list-hosts list-tasks list-tags syntax-check',
  'Temporal:': 'temporal namespace queue slice worker-timeout detach',
};

/** The commands by their heading. The others are below `Project:`. */
const COMMAND_GROUPS = {
  'Without a playbook:': 'exec ping facts copy fetch pending-handlers pruned-blocks',
  'Before a change:': 'drift plan apply',
  'Earlier runs:': 'runs show resume report undo',
  'On Temporal:': 'worker attach',
  'Experiments:': 'lab demo',
};

const EXAMPLES = `Examples:
  ts-play init                             create a project
  ts-play site.ts -i inventory.yml -C -D   dry run, with diffs
  ts-play site.ts -i inventory.yml -l web  make the changes on the group web

ts-play help NAME describes a command, playbook, task type, cluster variable,
setting, warning code or lint rule.`;

/** The last paragraph in the help of `ts-play` and of each playbook. */
export const EXIT_CODES = `Exit codes: ${EXIT.ok} ok, ${EXIT.input} usage or input error, ${EXIT.failed} hosts failed, ${EXIT.unreachable} hosts unreachable,
${EXIT.aborted} interrupted, ${EXIT.unexpected} unexpected error.`;

/** The first screen of `ts-play --help`. */
export function helpHeader(program: Command): string {
  const groups = Map.groupBy(program.createHelp().visibleCommands(program), (command) => command.helpGroup());
  const rows = [...groups].map(([heading, commands]) =>
    fold(` ${heading.padEnd(21)}${commands.map((command) => command.name()).join(' ')}`, COLUMNS, 20),
  );
  const usage = `Usage: ts-play PLAYBOOK [options]\n       ts-play COMMAND [options]`;
  return [usage, program.description(), rows.join('\n'), EXAMPLES].join('\n\n');
}

/** The end of `ts-play --help`: the shipped playbooks, the manual's location and the exit codes. */
export function helpFooter({ playbooks = {} }: Shipped): string {
  const rows = Object.entries(playbooks).map(([file, summary]) => `  ${file.padEnd(20)}${summary}`);
  return [
    ...(rows.length > 0 ? [`Shipped playbooks:\n${rows.join('\n')}`] : []),
    `Manual:\n  ${join(packageRoot, 'README.md')}`,
    EXIT_CODES,
  ].join('\n\n');
}

/** Commander prints `(default: [])` for each repeatable option, which tells the reader nothing. */
function optionDescription(this: Help, option: Option): string {
  return Help.prototype.optionDescription.call(this, option).replace(' (default: [])', '');
}

/** The build adds `npx` only to our own literals, and Commander composes this text. */
function commandUsage(this: Help, command: Command): string {
  const usage = Help.prototype.commandUsage.call(this, command);
  return usage.replace(/^ts-play (.*)/, (_, rest) => `ts-play ${rest}`);
}

/** Groups the help of `ts-play` itself. Commands that take over its options get their groups, too. */
export function withGroupedHelp(program: Command): Command {
  for (const option of program.options)
    option.helpGroup(headingOf(option.name(), OPTION_GROUPS) ?? 'Options:');
  return program.configureHelp({
    optionDescription,
    // The groups of commands are the parts of one list.
    formatHelp: (command, helper) =>
      Help.prototype.formatHelp
        .call(helper, command, helper)
        .replace(/^.*?(?=Arguments:)/s, (start) => (command.parent ? start : ''))
        .replace(/\n\n(?= \S)/, '\n\nCommands:\n')
        .replaceAll(/\n\n(?= \S)/g, '\n'),
  });
}

/** The heading of a command in the help. */
export function groupOfCommand(name: string): string {
  return ` ${headingOf(name, COMMAND_GROUPS) ?? 'Project:'}`;
}

/** Makes the help of a command and of its subcommands fit the terminal, with the texts that they add. */
export function withFoldedHelp(command: Command): Command {
  for (const each of command.commands) withFoldedHelp(each);
  command.configureHelp({ ...command.configureHelp(), optionDescription, commandUsage });
  return command.configureOutput({
    writeOut(text) {
      // Commander would end the process, but `help` prints more after the usage.
      command.exitOverride();
      const columns = process.stdout.columns || COLUMNS;
      const paragraphs = text.replaceAll(/^\S.*(?:\n\S.*)*/gm, (lines) =>
        lines.search('\n|$') > COLUMNS ? fold(lines.replaceAll('\n', ' '), columns, 0) : lines,
      );
      // A wrapped example would be pasted as two commands, and the first might lack --check.
      process.stdout.write(
        paragraphs.replaceAll(/^(?! {2}(?:\w+ ){0,2}ts-play ).+/gm, (line) => fold(line, columns)),
      );
    },
  });
}

function headingOf(name: string, groups: Readonly<Record<string, string>>): string | undefined {
  return Object.entries(groups).find(([, names]) => names.split(' ').includes(name))?.[0];
}
