import { Command } from 'commander';
import { type InventoryFlags, showInventory } from '../inventory/show.ts';
import { writeOut } from '../process/terminal.ts';
import { addSourceOptions } from '../project/sources.ts';

/** `ts-play inventory`. */
export function inventoryCommand(): Command {
  const command = new Command('inventory')
    .usage(
      '--list|--host <name>|--graph [group] [playbook]\n       ts-play inventory --explain <variable> <host> [playbook]',
    )
    .argument('[words...]', 'a playbook: adds the variables next to it, and the variables of its roles')
    .option('--list', 'all groups, hosts and variables as JSON, in the format of ansible-inventory')
    .option('--host <name>', 'the variables of one host as JSON')
    .option('--graph [group]', 'the tree of groups and hosts')
    .option('--vars', 'with --graph: also the variables')
    .option(
      '--explain <variable>',
      'every place that sets a variable of a host, and which one takes precedence',
    )
    .action(async (words: readonly string[], flags: InventoryFlags) => {
      writeOut(`${await showInventory(words, flags)}\n`);
    });
  return addSourceOptions(command);
}
