import { Command } from 'commander';
import { writeErr, writeOut } from '../process/terminal.ts';
import { schemaOfInventory, schemaOfVars } from '../schema/inventory-schema.ts';
import { modeline } from '../schema/modeline.ts';
import { usedBy } from '../schema/project-schema.ts';

/** `ts-play schema`. */
export function schemaCommand(): Command {
  return new Command('schema')
    .argument('[playbooks...]', 'default: all in this directory and in playbooks/')
    .option('--vars', 'the schema for files in group_vars and host_vars')
    .addHelpText(
      'after',
      `
Editors with the YAML language server then complete the names of variables and show mistakes:
  ts-play schema > inventory.schema.json
  ts-play schema --vars > vars.schema.json`,
    )
    .action(async (playbooks: readonly string[], { vars }: { readonly vars?: true }) => {
      const used = await usedBy(playbooks);
      const schema = vars ? schemaOfVars(used) : schemaOfInventory(used);
      writeOut(`${JSON.stringify(schema, undefined, 2)}\n`);
      writeErr(`${vars ? HINT_VARS : HINT}\n`);
    });
}

const HINT = `first line of the inventory: ${modeline('inventory.schema.json')}`;
const HINT_VARS = `first line of each file in group_vars and host_vars: ${modeline('../vars.schema.json')}`;
