import { Command } from 'commander';
import { suggest } from '../completion/suggest.ts';
import { wordsOf } from '../completion/words.ts';
import type { CommandContext } from '../context.ts';
import { runProgram } from '../options/program.ts';
import { writeOut } from '../process/terminal.ts';

/**
 * `ts-play complete LINE`: the completion scripts of shells call it. It prints one word a line, with its description after a tab,
 * and nothing if the line has a mistake.
 */
export function completeCommand({ addCommands }: CommandContext): Command {
  return new Command('complete').argument('<line>').action(async (line: string) => {
    const [, ...words] = wordsOf(line);
    // With an action, there is no command `help`, as in the real program.
    const program = runProgram(words).action(() => {});
    await addCommands(program, words.length > 1 ? words[0] : undefined);
    const found = await suggest(program, words).catch(() => []);
    const lines = found.map(({ word, description }) => (description ? `${word}\t${description}` : word));
    writeOut(lines.map((each) => `${each.replaceAll('\n', ' ')}\n`).join(''));
  });
}
