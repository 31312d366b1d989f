import { basename } from 'node:path';
import { inputError } from '../util/errors.ts';
import { lines, type Script, sh } from '../util/sh.ts';
import { withPipeChecks } from '../util/shell/pipe-checks.ts';

/** The largest script in bytes. It is sent with the command, not as a file. */
const MAX_SCRIPT = 1024 * 1024;

/** As after a login: the home folder, and the locale of the host. */
const asLogin = sh`unset LC_ALL; cd 2>/dev/null || :`;

/**
 * The script for a command line. One word is code for the shell, as in `'df -h | tail -1'`. Several words are a program and its
 * arguments, which no shell changes.
 */
export function commandScript(words: readonly string[]): Script {
  const [first = '', ...others] = words;
  return lines(asLogin, others.length === 0 ? sh`eval ${withPipeChecks(first)}` : sh`${words}`);
}

/**
 * Runs a script of the controller, with the interpreter in its first line or else with `sh`.
 * @param file the name of the script; the host gets a file with the same name
 * @throws PlayError `input` for a file that is no script
 */
export function fileScript(file: string, content: Buffer, args: readonly string[]): Script {
  const interpreter = interpreterOf(file, content);
  const name = basename(file) === '-' ? 'stdin' : basename(file);
  // dash runs no EXIT trap when a signal ends it, so each signal has a trap that exits.
  return sh`folder=$(umask 077; mktemp -d) || exit 1
trap 'rm -rf -- "$folder"' EXIT
trap 'exit 129' HUP; trap 'exit 130' INT; trap 'exit 143' TERM
printf %s ${content.toString('base64')} | base64 -d >"$folder"/${name} || exit 1
${asLogin}
${interpreter} "$folder"/${name} ${args}
exit "$?"`;
}

/** The words of the first line after `#!`. As in the kernel, all after the interpreter is one argument. */
function interpreterOf(file: string, content: Buffer): readonly string[] {
  if (content.length > MAX_SCRIPT || content.includes(0)) {
    throw inputError(content.includes(0) ? 'this file is not a script' : 'the script is larger than 1 MiB', {
      where: { file },
      next: 'copy it first, and then run it: ts-play copy --help',
    });
  }
  const [first = ''] = content.toString('utf8', 0, 4096).split('\n');
  if (!first.startsWith('#!')) return ['/bin/sh'];
  if (first.endsWith('\r')) {
    throw inputError('the script has Windows line endings (CRLF), which its interpreter does not accept', {
      where: { file, line: 1 },
      next: `convert it: sed -i 's/\\r$//' ${file}`,
    });
  }
  const [, program = '/bin/sh', argument] = /^#!\s*(\S+)(?:\s+(.*\S))?\s*$/.exec(first) ?? [];
  return argument === undefined ? [program] : [program, argument];
}
