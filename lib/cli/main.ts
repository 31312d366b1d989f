import { type Command, CommanderError } from 'commander';
import { setUpLoader } from '../load/loader.ts';
import { useTypeCheck } from '../load/type-check-switch.ts';
import { EXIT } from '../model/results/exit-code.ts';
import type { Output } from '../report/options.ts';
import { printable } from '../report/text/printable.ts';
import { lastEvents } from '../run/emit.ts';
import { inputError, type PlayError } from '../util/errors.ts';
import { inProcessScope } from '../util/run-scope.ts';
import { redactConsole } from '../util/secrets/redacted-console.ts';
import { addCommands } from './commands.ts';
import type { RunFlags } from './context.ts';
import { helpFooter, helpHeader, withFoldedHelp } from './options/help.ts';
import { runProgram } from './options/program.ts';
import { failedCommand, showStacksFor } from './process/failed.ts';
import { guarded, whileLoading } from './process/guard.ts';
import { writeErr } from './process/terminal.ts';
import type { Shipped } from './shipped.ts';
import { rejectMisplacedCommand, rejectUnknownCommand } from './unknown-command.ts';

let ran = false;

/** Whether this process has run a playbook on hosts: by then V8 has compiled most of the program. */
export function hasRun(): boolean {
  return ran;
}

/** The command line. @returns the process's exit code, see {@link EXIT} */
export function main(args: readonly string[], shipped: Shipped): Promise<number> {
  showStacksFor(args);
  setUpLoader({ ...shipped, whileLoading, isOneShot: true, notice: (text) => writeErr(`${text}\n`) });
  const failed = (error: PlayError) => failedCommand(error, outputOf(args));
  return inProcessScope(() => {
    // A playbook may keep a reference to `console.log` when it is loaded.
    redactConsole();
    return guarded(failed, () => runMain(args, shipped));
  });
}

async function runMain(args: readonly string[], shipped: Shipped): Promise<number> {
  if (isHelpCommand(args)) return printHelp(helpTopic(args), shipped).catch((thrown) => codeOf(thrown, args));
  let exitCode = 0;
  // An unknown option may be a parameter of the playbook: hold all output back until that is known.
  const held: (readonly [NodeJS.WriteStream, string])[] = [];
  const program: Command = runProgram(args)
    .addHelpText('before', () => `${helpHeader(program)}\n`)
    .addHelpText('after', () => `\n${helpFooter(shipped)}`)
    .hook('preSubcommand', (_, command) => rejectMisplacedCommand(command.name(), args))
    .configureOutput({
      writeOut: (text) => held.push([process.stdout, text]),
      writeErr: (text) => held.push([process.stderr, text]),
    })
    .action(async (playbook: string | undefined, flags: RunFlags, command: Command) => {
      if (playbook === undefined) {
        command.outputHelp({ error: true });
        exitCode = usageError('no playbook was given', args);
        return;
      }
      // For `-v help`. This call throws, and the handler below prints the help.
      if (playbook === 'help') command.help();
      if (flags.typeCheck === false || flags.confirmRemoval !== undefined) {
        // The option may belong to a parameter of the playbook.
        exitCode = await runWithParams(playbook, args);
        return;
      }
      const { runCommand } = await import('./run-command.ts');
      exitCode = await runCommand(playbook, flags, { args });
      ran = worked(flags, exitCode);
    });
  const exit = (code: number) => {
    exitCode = code;
  };
  // A run of a playbook file needs no other command, unless it prints the help.
  const isRun =
    /^[^-].*\.\w+$/.test(args[0] ?? '') && !args.some((word) => /^(?:--help|-\w*h\w*)$/.test(word));
  if (!isRun)
    await addCommands(program, args[0], {
      shipped,
      args,
      exit,
      run: (words) => runMain(words, shipped),
    });
  try {
    rejectUnknownCommand(args);
    await program.parseAsync([...args], { from: 'user' });
  } catch (thrown) {
    if (program.args[0] === 'help') return runMain(program.args, shipped);
    const playbook = playbookBefore(thrown, program, args);
    if (playbook !== undefined) return runWithParams(playbook, args);
    flush();
    if (hasExcessArguments(thrown, program))
      writeErr('Give one playbook, and pass values as options. To list them: ts-play PLAYBOOK --help\n');
    return codeOf(thrown, args);
  }
  flush();
  return exitCode || Number(process.exitCode ?? 0);

  function flush(): void {
    for (const [stream, text] of held) stream.write(stream === process.stderr ? printable(text) : text);
  }
}

async function printHelp(topic: readonly string[], shipped: Shipped): Promise<number> {
  const [name] = topic;
  if (name === 'help') return printHelp(topic.slice(1), shipped);
  if (name === undefined) return runMain(['--help'], shipped);
  const { text, usage, isUsageLast } = (await import('./reference/help-topic.ts')).helpOf(topic, shipped);
  if (isUsageLast) process.stdout.write(`${text}\n`);
  const exitCode = usage ? await runMain([...usage, '--help'], shipped) : EXIT.ok;
  if (text && !isUsageLast) process.stdout.write(`${usage ? '\n' : ''}${text}`);
  return exitCode;
}

/** Whether the arguments are `help`, `help TOPIC` or `--help TOPIC`. */
function isHelpCommand([first = '', topic = '-']: readonly string[]): boolean {
  return first === 'help' || (['--help', '-h'].includes(first) && !topic.startsWith('-'));
}

/** The option after `help`, or else the words up to the first option. After an option or `--`, `--help` could be read as a value. */
function helpTopic([, ...words]: readonly string[]): readonly string[] {
  const end = words.findIndex((word) => word.startsWith('-'));
  if (/^(?!-h$|--help$)--?\w/.test(words[0] ?? '')) return words.slice(0, 1);
  return end < 0 ? words : words.slice(0, end);
}

/** The playbook before an unknown option or `--help`: both may belong to the playbook. */
function playbookBefore(thrown: unknown, program: Command, args: readonly string[]): string | undefined {
  if (!(thrown instanceof CommanderError)) return undefined;
  // As a parameter, this option may have no value.
  const isDoubtful = args.includes('--confirm-removal');
  if (!isDoubtful && !['commander.unknownOption', 'commander.helpDisplayed'].includes(thrown.code))
    return undefined;
  const isLast = thrown.code === 'commander.optionMissingArgument' && args.at(-1) === '--confirm-removal';
  const [first] = isLast ? runProgram(args).parseOptions(args.slice(0, -1)).operands : program.args;
  const commands = program.commands.map((command) => command.name());
  return first === undefined || first.startsWith('-') || commands.includes(first) ? undefined : first;
}

/** Whether a playbook is followed by another argument, as in `drain.ts mq2`. */
function hasExcessArguments(thrown: unknown, { args, commands }: Command): boolean {
  const isCommand = commands.some((command) => command.name() === args[0]);
  return thrown instanceof CommanderError && thrown.code === 'commander.excessArguments' && !isCommand;
}

/** Runs a playbook whose parameters are also options of the command line. */
async function runWithParams(given: string, args: readonly string[]): Promise<number> {
  const { openPlaybook } = await import('../load/load-playbook.ts');
  const { runCommand } = await import('./run-command.ts');
  const { addParams, paramsIn } = await import('./options/params.ts');
  const { usePlaybookHelp } = await import('./options/playbook-help.ts');
  let exitCode = 0;
  try {
    if (args.includes('--no-type-check')) useTypeCheck(false);
    const { playbook } = await openPlaybook(given);
    const hasParams = 'make' in playbook;
    const program = withFoldedHelp(
      runProgram(args, hasParams ? Object.keys(playbook.params.properties) : []),
    );
    usePlaybookHelp(program, given, playbook, hasParams ? addParams(program, playbook) : undefined);
    program.action(async (path: string, flags: RunFlags) => {
      const params = hasParams && { vars: paramsIn(program, playbook) };
      exitCode = await runCommand(path, { ...flags, ...params }, { playbook, args });
      ran = worked(flags, exitCode);
    });
    await program.parseAsync([...args], { from: 'user' });
  } catch (thrown) {
    if (thrown instanceof CommanderError) return codeOf(thrown, args);
    return failedCommand(thrown, outputOf(args));
  }
  return exitCode || Number(process.exitCode ?? 0);
}

function worked({ listHosts, listTasks, listTags, syntaxCheck }: RunFlags, exitCode: number): boolean {
  return !listHosts && !listTasks && !listTags && !syntaxCheck && exitCode !== EXIT.input;
}

function codeOf(thrown: unknown, args: readonly string[]): number {
  if (thrown instanceof CommanderError)
    return thrown.exitCode === 0 ? EXIT.ok : usageError(thrown.message, args);
  return failedCommand(thrown, outputOf(args));
}

/** With `--output json` even a usage error ends with a recap. @returns the exit code */
function usageError(message: string, args: readonly string[]): number {
  if (outputOf(args) === 'json') {
    const recap = lastEvents(inputError(message.replace(/^error: /, ''))).at(-1);
    process.stdout.write(`${JSON.stringify(recap)}\n`);
  }
  return EXIT.input;
}

/** Reads `--output` before the flags are parsed, so that parsing errors have the right format. */
function outputOf(args: readonly string[]): Output {
  const at = args.indexOf('--output');
  return args.includes('--output=json') || (at >= 0 && args[at + 1] === 'json') ? 'json' : 'plain';
}
