import { Command, Option } from 'commander';
import { listBlocks, resolveBlock } from '../../../adhoc/pruned-blocks.ts';
import { type AdHocFlags, runAdHoc, withRunOptions } from '../../ad-hoc.ts';
import type { CommandContext } from '../../context.ts';

type Flags = AdHocFlags & { remove?: string; forget?: string; adopt?: true; force?: true };

/** `ts-play pruned-blocks`. */
export function prunedBlocksCommand(context: CommandContext): Command {
  const command = new Command('pruned-blocks')
    .argument('<pattern>', 'the hosts, as in a playbook: web, web[0:2], all:!db')
    .option('--remove <block>', 'remove the resources of this block that no other block has')
    .option('--adopt', 'with --remove: also remove what the block has not created')
    .option('--force', 'with --remove: terminate the processes of removed users')
    .addOption(
      new Option('--forget <block>', 'keep the resources, and delete their records').conflicts([
        'remove',
        'adopt',
        'force',
      ]),
    )
    .action(async (pattern: string, { remove, forget, adopt, force, ...flags }: Flags) => {
      const name = remove ?? forget;
      if (name === undefined && (adopt || force)) command.error('--adopt and --force need --remove BLOCK');
      const playbook =
        name === undefined
          ? listBlocks(pattern)
          : resolveBlock(pattern, remove === undefined ? 'forget' : 'remove', { name, adopt, force });
      context.exit(await runAdHoc(playbook, { flags, showsResults: name !== undefined }, context));
    });
  return withRunOptions(command, { hasState: true });
}
