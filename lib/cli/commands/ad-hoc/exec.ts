import { readFile } from 'node:fs/promises';
import { Command, InvalidArgumentError } from 'commander';
import { execPlaybook } from '../../../adhoc/index.ts';
import { inputError, type PlayError } from '../../../util/errors.ts';
import { hasTerminal } from '../../../util/secrets/ask-secret.ts';
import type { Script } from '../../../util/sh.ts';
import { type AdHocFlags, runAdHoc, withRunOptions } from '../../ad-hoc.ts';
import type { CommandContext } from '../../context.ts';
import { failedCommand } from '../../process/failed.ts';

interface ExecFlags extends AdHocFlags {
  readonly script?: string;
  readonly timeLimit?: number;
}

const EXAMPLES = `
A single argument is run by the host's shell. Several arguments are run as a program and its arguments.

  ts-play exec web -i inventory.yml -- systemctl status nginx
  ts-play exec web -i inventory.yml 'df -h | grep /var'
  ts-play exec web -i inventory.yml -b --script fix.sh -- --force`;

/** `ts-play exec`. */
export function execCommand(context: CommandContext): Command {
  const command = new Command('exec')
    .usage('[options] <pattern> -- <command...>')
    .argument('<pattern>', 'the hosts, as in a playbook: web, web[0:2], all:!db')
    .argument('[command...]', 'the command, or the arguments of the script')
    .option('--script <file>', 'run a local script; - reads it from stdin')
    .option('--time-limit <seconds>', 'timeout for the command on each host', seconds)
    .addHelpText('after', EXAMPLES)
    .action(async (pattern: string, words: readonly string[], flags: ExecFlags) => {
      try {
        refuseAmbiguous(words, context.args);
        const { script, title } = await scriptOf(words, flags);
        const playbook = execPlaybook(pattern, script, { title, timeLimit: flags.timeLimit });
        context.exit(await runAdHoc(playbook, { flags }, context));
      } catch (thrown) {
        context.exit(failedCommand(thrown, flags.output ?? 'plain'));
      }
    });
  // In `exec web df -h`, the option belongs to df.
  command.on('beforeHelp', () => {
    const [pattern = '-', program = '-'] = command.args;
    if (!pattern.startsWith('-') && !program.startsWith('-'))
      throw misplaced('it is unclear which options belong to the command', command.args.slice(1));
  });
  return withRunOptions(command);
}

async function scriptOf(
  words: readonly string[],
  flags: ExecFlags,
): Promise<{ readonly script: Script; readonly title: string }> {
  const { script: file, listHosts } = flags;
  const { commandScript, fileScript } = await import('../../../adhoc/command-script.ts');
  if (file !== undefined) {
    if (file === '-') refuseTwoReaders(flags);
    const content = await readFile(file === '-' ? '/dev/stdin' : file).catch((error: Error) => {
      throw inputError(`can't read the script ${file}`, { why: error.message });
    });
    return { script: fileScript(file, content, words), title: [file, ...words].join(' ') };
  }
  if (words.join('').trim() === '' && !listHosts) {
    throw inputError('no command given', { next: 'ts-play exec PATTERN -i inventory.yml -- uptime' });
  }
  refuseTemplates(words);
  return { script: commandScript(words), title: words.join(' ') };
}

/** Refuses to read a script and a password from stdin. @throws PlayError `input` */
function refuseTwoReaders({ askPass, askBecomePass }: ExecFlags): void {
  const option = askPass ? '-k' : askBecomePass ? '-K' : undefined;
  if (option === undefined || hasTerminal()) return;
  throw inputError(`--script - and ${option} can't both read stdin`, {
    why: `there is no terminal, so ${option} would read the password from stdin, where the script is`,
    next: `save the script and type: --script FILE ${option}\nor set ${askPass ? 'ansible_password' : 'ansible_become_password'} in the inventory instead of ${option}`,
  });
}

/**
 * Refuses the templates that people know from Ansible. Other braces stay as they are: `docker ps --format '{{.Names}}'`.
 * @throws PlayError `input`
 */
function refuseTemplates(words: readonly string[]): void {
  const [template] =
    /\{\{\s*(?:inventory_hostname|group_names|groups|hostvars|ansible_\w+)\b.*?\}\}/.exec(words.join(' ')) ??
    [];
  if (template === undefined) return;
  throw inputError(`the command contains a template, but exec does not evaluate templates: ${template}`, {
    why: 'the host would get the unevaluated text, with its braces',
    next: 'use a shell expression such as $(hostname), or write a playbook, whose tasks can read all variables',
  });
}

/**
 * Without `--`, the options of the command would be taken for those of ts-play: `exec web ls -l /tmp` would limit the hosts.
 * @throws PlayError `input`
 */
function refuseAmbiguous(words: readonly string[], args: readonly string[]): void {
  const [first = ''] = words;
  const separator = args.indexOf('--');
  if (separator >= 0) {
    if (words.length === args.length - separator - 1) return;
    throw misplaced(`"${first}" is before the --, but only the pattern and options may be there`, words);
  }
  const isLast = args.at(-1) === first;
  if (words.length === 0 || (words.length === 1 && (isLast || /\s/.test(first)))) return;
  throw misplaced('it is unclear which options belong to the command', words);
}

function misplaced(what: string, words: readonly string[]): PlayError {
  return inputError(what, {
    next: `put -- before the command: ts-play exec PATTERN -i inventory.yml -- ${words.join(' ')} …`,
  });
}

function seconds(value: string): number {
  const count = Number(value);
  if (Number.isInteger(count) && count > 0 && count <= 1_000_000) return count;
  throw new InvalidArgumentError('It must be a number of seconds.');
}
