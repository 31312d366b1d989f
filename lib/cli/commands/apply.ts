import { Command } from 'commander';
import type { ExtraVars } from '../../inventory/vars/extra-vars.ts';
import { runOfPlan } from '../../saved-plan/apply.ts';
import type { Migration } from '../../saved-plan/compare.ts';
import { readPlan, refuseOtherSources } from '../../saved-plan/file.ts';
import { useVaultPasswords } from '../../vault/current.ts';
import type { CommandContext, RunFlags } from '../context.ts';
import { applyOptions, flagsOfPlan, refuseHidden } from '../options/plan-options.ts';
import { namesPasswords, type VaultFlags, vaultOptions } from '../options/vault-options.ts';
import { failedCommand } from '../process/failed.ts';
import { writeErr } from '../process/terminal.ts';

const HELP = `
It has the options of the plan, unless you give others. Type it in the same folder as the plan. A host that has changed since the plan
was made fails, and nothing is changed there.`;

/** `ts-play apply`. */
export function applyCommand({ shipped, args, exit }: CommandContext): Command {
  return applyOptions(new Command('apply'))
    .addHelpText('after', HELP)
    .action(async (file: string, given: RunFlags & VaultFlags, command: Command) => {
      try {
        const { loadWithFiles, runCommand } = await import('../run-command.ts');
        const plan = await readPlan(file);
        const { playbook } = plan.start;
        const flags = flagsOfPlan(plan.start.args, command);
        if (!namesPasswords(given) && namesPasswords(flags)) await useVaultPasswords(vaultOptions(flags));
        const loaded = await loadWithFiles(playbook, shipped);
        refuseOtherSources(plan, loaded);
        const migration = plan.start.basisVersion === undefined ? await migrationOf(shipped) : undefined;
        const asked = {
          playbook: loaded.playbook,
          usage: `ts-play apply ${file}`,
          extraVars: (extra: ExtraVars) => refuseHidden(extra, file),
          run: runOfPlan(plan, given.limit !== undefined, migration),
        };
        exit(await runCommand(playbook, flags, shipped, asked, args));
      } catch (thrown) {
        exit(failedCommand(thrown, given.output ?? 'plain'));
      }
    });
}

async function migrationOf(shipped: CommandContext['shipped']): Promise<Migration> {
  const { firstBasis } = await import('../../saved-plan/first-basis/migration.ts');
  const migration = await firstBasis(shipped);
  writeErr(`warning: ${migration.warning}\n`);
  return migration;
}
