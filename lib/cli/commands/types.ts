import { existsSync, writeFileSync } from 'node:fs';
import { dirname, relative, resolve } from 'node:path';
import { Command } from 'commander';
import { readTypes, sourcesFor, staleTypes } from '../../features/types/stale-types.ts';
import { inventoryPartOf, inventoryText, typesText, withPlayFiles } from '../../features/types/type-text.ts';
import { TYPES_FILE } from '../../features/types/types-file.ts';
import { requireDecrypted } from '../../inventory/vars/vault-errors.ts';
import type { LoadedPlaybook } from '../../load/load-playbook.ts';
import { rolesDefinedIn } from '../../load/var-types.ts';
import { EXIT } from '../../model/results/exit-code.ts';
import type { RoleSource } from '../../model/role-source.ts';
import { readSources, settle } from '../../request/sources.ts';
import { inputError } from '../../util/errors.ts';
import { originOf } from '../../validation/mistakes/unknown-keys.ts';
import { playFiles, withAbsoluteVarsFiles } from '../../variables/play-files.ts';
import type { CommandContext } from '../context.ts';
import { requestFields } from '../options/request.ts';
import { writeOut } from '../process/terminal.ts';
import { findPlaybooks } from '../project/playbooks.ts';
import { loadGiven } from '../project/plays.ts';
import { addSourceOptions, type SourceFlags } from '../project/sources.ts';

/** `ts-play types`. */
export function typesCommand({ exit }: CommandContext): Command {
  const command = new Command('types')
    .argument('[playbooks...]', 'default: all in this directory and in playbooks/')
    .option('--check', 'write nothing; exit code 2 if the file is missing or stale')
    .action(
      async (given: readonly string[], { check, ...flags }: SourceFlags & { readonly check?: true }) => {
        const paths = given.length > 0 ? given : findPlaybooks(process.cwd());
        const settled = await settle({ playbook: paths[0] ?? '', ...requestFields(flags) });
        if (paths.length === 0 && settled.request.inventory === undefined)
          throw inputError('there is no playbook in this directory or in playbooks/, and no inventory', {
            next: 'name them: ts-play types site.ts -i inventory.yml',
          });
        const loaded: LoadedPlaybook[] = [];
        for (const path of paths) loaded.push(await loadGiven(path));
        const roles = rolesDefinedIn(loaded.flatMap(({ files }) => files));
        const inventory =
          settled.request.inventory === undefined ? undefined : (await readSources(settled, '')).inventory;
        requireDecrypted(inventory?.hosts.values() ?? []);
        const file = resolve(TYPES_FILE);
        const before = existsSync(file) ? readTypes(file) : undefined;
        // Without an inventory, the types of the last one stay.
        const text = typesText(
          roles,
          withPlayFiles(
            loaded.flatMap(varsFilesOf),
            inventory ? inventoryText(inventory, sourcesFor(file, inventory)) : inventoryPartOf(before ?? ''),
          ),
        );
        const name = relative('.', file);
        if (text === before) return writeOut(`${name} is up to date\n`);
        if (!check) {
          writeFileSync(file, text);
          return writeOut(`wrote ${name}${inventory ? '' : '; add -i for the variables of an inventory'}\n`);
        }
        const stale = before === undefined ? undefined : staleTypes(file, roles, inventory);
        writeOut(
          `${stale ?? `${name} is ${before === undefined ? 'missing' : 'stale'}: run ts-play types`}\n`,
        );
        exit(EXIT.failed);
      },
    );
  return addSourceOptions(command, ['--inventory']);
}

/** The plays of a parametric playbook are unknown without its parameters. */
function varsFilesOf({ path, playbook }: LoadedPlaybook): readonly RoleSource[] {
  return ('plays' in playbook ? playbook.plays : [])
    .filter(Boolean)
    .flatMap(
      (play) =>
        playFiles(withAbsoluteVarsFiles(play, originOf(play) ?? originOf(playbook), dirname(path))) ?? [],
    );
}
