import type { Command } from 'commander';
import type { Sources } from '../../job/open.ts';
import { readSources, settle } from '../../request/sources.ts';
import type { RunFlags } from '../context.ts';
import { runProgram } from '../options/program.ts';
import { requestFields } from '../options/request.ts';
import { addVaultOptions } from '../options/vault-options.ts';
import { writeErr } from '../process/terminal.ts';

/** The options of a run that select hosts and set variables. */
const SHARED: readonly string[] = ['--inventory', '--limit', '--extra-vars'];

/** The values of the options that `addSourceOptions` adds. */
export type SourceFlags = Pick<RunFlags, 'inventory' | 'limit' | 'extraVars'>;

/** Adds `-i`, `-l`, `-e` and the options for vault passwords to a command, with the same meaning and the same checks as for a run. */
export function addSourceOptions(command: Command, wanted = SHARED): Command {
  for (const option of runProgram([]).options)
    if (wanted.includes(option.long ?? '')) command.addOption(option);
  return addVaultOptions(command);
}

/**
 * Reads what the options name.
 * @param playbook its folder may contain variables, too
 * @param usage what to type, for the error that there is no inventory
 */
export async function loadSources(
  flags: SourceFlags,
  playbook: string | undefined,
  usage: string,
): Promise<Sources> {
  const request = { playbook: playbook ?? '', ...requestFields(flags) };
  const { inventory, extra } = await readSources(await settle(request), usage);
  for (const text of inventory.warnings ?? []) writeErr(`warning: ${text}\n`);
  return { inventory, extra };
}
