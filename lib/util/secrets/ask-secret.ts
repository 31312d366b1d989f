import { closeSync, openSync, readSync, writeSync } from 'node:fs';
import { ReadStream } from 'node:tty';
import { inputError, PlayError } from '../errors.ts';
import { orInterrupted } from '../interrupt.ts';
import { orUndefined } from '../or-undefined.ts';
import { Secret } from './secret.ts';

/** Characters that were typed before the next question was asked. */
const ahead: string[] = [];

/**
 * Asks a question on the terminal, without showing the answer. Standard input and output may be redirected.
 * @param advice what to do instead, for the error if there is no terminal
 * @param mayRead without a terminal, the answer may be the next line of standard input
 * @param usual what an empty answer means
 * @throws PlayError `input` without a terminal or an answer, `aborted` for Ctrl-C
 */
export async function askSecret(
  question: string,
  advice: string,
  mayRead = false,
  usual?: Secret,
): Promise<Secret> {
  const terminal = openTerminal();
  const piped = terminal === undefined && mayRead ? nextLine() : '';
  const answer = terminal === undefined ? piped : await prompt(terminal, question);
  if (answer !== '') return new Secret(answer);
  if (usual !== undefined) return usual;
  if (terminal !== undefined) throw inputError('no password was entered', { next: advice });
  throw inputError(`can't ask for a password: there is no terminal`, {
    why: `the prompt was "${question.trim()}"`,
    next: advice,
  });
}

async function prompt(terminal: number, question: string): Promise<string> {
  const input = new ReadStream(terminal);
  // The terminal then neither shows what is typed nor handles Ctrl-C itself.
  input.setRawMode(true);
  writeSync(terminal, question.replaceAll(/[^\P{Cc}\n]/gu, '?'));
  try {
    return await orInterrupted(readAnswer(input));
  } finally {
    input.setRawMode(false);
    writeSync(terminal, '\n');
    input.destroy();
  }
}

/** Reads one byte at a time, so that the lines after it stay in standard input. */
function nextLine(): string {
  const bytes: number[] = [];
  const byte = Buffer.alloc(1);
  while (readSync(0, byte) === 1 && byte[0] !== 10) bytes.push(byte.readUInt8());
  return Buffer.from(bytes).toString('utf8').replace(/\r$/, '');
}

/** Whether questions can be asked on a terminal, so that standard input is free for something else. */
export function hasTerminal(): boolean {
  const terminal = openTerminal();
  if (terminal !== undefined) closeSync(terminal);
  return terminal !== undefined;
}

function openTerminal(): number | undefined {
  return orUndefined(() => openSync('/dev/tty', 'r+'));
}

function readAnswer(input: ReadStream): Promise<string> {
  const answer: string[] = [];
  return new Promise((resolve, reject) => {
    const finish = () => resolve(answer.join(''));
    const take = (text: string) => {
      ahead.push(...text);
      for (let key = ahead.shift(); key !== undefined; key = ahead.shift()) {
        if (key === '\r' || key === '\n' || key === '\u0004') return finish();
        if (key === '\u0003') {
          ahead.length = 0;
          reject(new PlayError({ kind: 'aborted', what: 'interrupted' }));
        } else if (key === '\u007f' || key === '\b') answer.pop();
        else if (key === '\u0015') answer.length = 0;
        else answer.push(key);
      }
    };
    input.setEncoding('utf8').on('data', take).on('error', reject).on('end', finish);
    take('');
  });
}
