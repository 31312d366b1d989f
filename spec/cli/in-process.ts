import type { Command } from 'commander';
import { addCommands } from '../../lib/cli/commands.ts';
import type { CommandContext } from '../../lib/cli/context.ts';
import { setUpLoader } from '../../lib/load/loader.ts';
import { shipped } from '../../roles/program/main.ts';
import type { Workplace } from './command.ts';

/**
 * What a command prints on stdout. It runs in this process, which saves the time to start the program.
 * @throws the error of the command
 */
export async function outputOf(
  place: Workplace,
  command: (context: CommandContext) => Command,
  ...args: readonly string[]
): Promise<string> {
  setUpLoader(shipped);
  const before = process.cwd();
  const { write } = process.stdout;
  const written: string[] = [];
  process.chdir(place.folder);
  process.stdout.write = (text: string | Uint8Array) => {
    written.push(String(text));
    return true;
  };
  try {
    const given = { shipped, args: [...args], exit: () => {}, run: async () => 0 };
    const context: CommandContext = {
      ...given,
      addCommands: (program, used) => addCommands(program, used, context),
    };
    await command(context)
      .exitOverride()
      .parseAsync([...args], { from: 'user' });
  } finally {
    process.stdout.write = write;
    process.chdir(before);
  }
  return written.join('');
}
