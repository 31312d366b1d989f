import { PassThrough } from 'node:stream';
import { loginWord } from '../../util/login-word.ts';
import { randomHex } from '../../util/random-hex.ts';
import { quote, type Script } from '../../util/sh.ts';
import type { CommandOptions, Connection, Exit } from '../connection.ts';
import { runFramed } from '../shell/channel.ts';
import { becomeError } from './become-error.ts';
import { Handshake } from './become-handshake.ts';
import type { BecomeUser } from './become-user.ts';

/** Time limit of a short script, in milliseconds. */
const SHORT_MS = 5000;

/**
 * Runs `/bin/sh`, also with arguments, on a host as another user. A password is sent only to the stdin of the program
 * that asks for it. The receivers get only the shell's own output. `onOpen` is called when its stdin can be sent.
 * @throws PlayError `failed` when the host refuses: a wrong password, a missing program or a missing permission
 */
export function runAs(
  connection: Connection,
  become: BecomeUser | undefined,
  shell: string,
  given: CommandOptions,
): Promise<Exit> {
  // The shell that stays open replaces the login shell.
  const hasEnd = shell.startsWith('/bin/sh -c ');
  // With `log_output`, sudo drops what it has not passed on when its command ends. An open stdin delays that end.
  const open = become && hasEnd && !given.stdin?.length ? new PassThrough() : undefined;
  const options = open ? { ...given, stdin: [open] } : given;
  const onEnd = () => void open?.end();
  const switching = become === undefined ? '' : withoutPassword(become);
  if (become !== undefined && switching === undefined) {
    const mark = randomHex(9);
    const line = (prefix: string) => withPassword(become, `exec ${prefix}${waiting(mark)}${shell}`);
    return new Handshake(connection, become, mark).run({ line, hasEnd, onEnd }, options);
  }
  const line = (prefix: string) => `${hasEnd ? '' : 'exec '}${switching}${prefix}${shell}`;
  const refusal = (noise: string, code: number | null) =>
    become && /sudo|doas|password|runas/i.test(noise) ? becomeError(become, noise, code) : undefined;
  return runFramed(connection, { line, hasEnd, onEnd, refusal }, options);
}

/** The command that runs a script, for {@link runAs}. */
export function scriptCommand(script: Script): string {
  return `/bin/sh -c ${loginWord(script.reveal())}`;
}

/**
 * Runs a short script with a channel of its own, and ignores its output.
 * @param limitMs the time limit, in milliseconds
 * @throws PlayError if it takes longer
 */
export async function runScript(
  connection: Connection,
  become: BecomeUser | undefined,
  script: Script,
  limitMs = SHORT_MS,
): Promise<void> {
  await runAs(connection, become, scriptCommand(script), { signal: AbortSignal.timeout(limitMs) });
}

/** The command prefix when no password can be asked for; `undefined` when one may be. */
function withoutPassword({
  user,
  method = 'sudo',
  program = method,
  password,
}: BecomeUser): string | undefined {
  if (password !== undefined || method === 'su') return undefined;
  return `${quote(program)} ${method === 'sudo' ? '-n -H' : '-n'} -u ${quote(user)} -- `;
}

/** The words before a command that ignore stdin up to the mark. So a password that nobody has read is never run as a command. */
function waiting(mark: string): string {
  return `/bin/sh -c 'while IFS= read -r line; do [ "$line" = "$0" ] && exec "$@"; done; exit 1' ${mark} `;
}

/** The command line that may ask for a password. Its messages are in English, because they are parsed. */
function withPassword({ user, method = 'sudo', program = method }: BecomeUser, code: string): string {
  const [name, path] = [quote(user), quote(program)];
  switch (method) {
    case 'sudo':
      return `env LC_ALL=C SUDO_PROMPT='[sudo] password: ' ${path} -S -H -u ${name} -- /bin/sh -c ${loginWord(code)}`;
    case 'su':
      return `env LC_ALL=C ${path} -s /bin/sh -c ${loginWord(code)} ${name}`;
    case 'doas':
      return `env LC_ALL=C SHELL=/bin/sh /bin/sh -c ${loginWord(onTerminal(path, `-u ${name}`, code))}`;
  }
}

/**
 * doas reads passwords only from a terminal. `script` creates one, while the streams of the shell stay those of the
 * command. What appears on the terminal is discarded, because it would mix with the shell's output; its first character
 * is the question. Then the first line of stdin is the password.
 */
function onTerminal(doas: string, user: string, code: string): string {
  const shell = `/bin/sh -c ${quote(code)}`;
  return `if ${doas} -n ${user} -- true </dev/null 2>/dev/null; then exec ${doas} -n ${user} -- ${shell}; fi
command -v ${doas} >/dev/null || { echo 'doas: not found' >&2; exit 127; }
command -v script >/dev/null || { echo 'script: not found' >&2; exit 127; }
exec 3<&0 4>&1 5>&2; unset TMOUT
answer() { IFS= read -r line; printf '%s\\n' "$line"; }
question() { [ -z "$(head -c 1)" ] || printf 'password: ' >&5; cat >/dev/null; }
code=$({ { answer | script -qec ${quote(`${doas} ${user} -- ${shell} <&3 >&4 2>&5`)} /dev/null; echo $? >&6; } | question; } 6>&1)
exit "$code"`;
}
