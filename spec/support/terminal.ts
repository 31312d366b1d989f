// Runs a command line on a pseudo-terminal, and returns what a user sees when it has ended.
import { spawnSync } from 'node:child_process';

const ESCAPE = '\u001b';
const CONTROL = new RegExp(`(\r|\n|${ESCAPE}\\[[?\\d;]*[A-Za-ln-z])`);

/** The text that stays after the live display has erased its frames. It keeps the color sequences. */
function screenOf(output: string): string {
  const lines = [''];
  let row = 0;
  for (const part of output.split(CONTROL)) {
    if (part === '\n') row += 1;
    else if (part === `${ESCAPE}[1A`) row -= 1;
    else if (part === `${ESCAPE}[2K` || part === `${ESCAPE}[K`) lines[row] = '';
    else if (!CONTROL.test(part)) lines[row] = (lines[row] ?? '') + part;
  }
  return lines.join('\n').trimEnd();
}

export function onTerminal(line: string, options: { readonly cwd: string; readonly env: NodeJS.ProcessEnv }) {
  // The terminal is so wide that a long temporary path folds no line.
  const { status, stdout } = spawnSync('script', ['-qec', `stty cols 200 rows 50; ${line}`, '/dev/null'], {
    cwd: options.cwd,
    env: { ...options.env, SHELL: '/bin/sh', TERM: 'xterm' },
    encoding: 'utf8',
    timeout: 120_000,
  });
  return { code: status, stdout: screenOf(stdout) };
}
