import { join, relative } from 'node:path';
import { Command } from 'commander';
import type { CommandContext } from '../../../cli/context.ts';
import { print } from '../../../cli/process/terminal.ts';
import { reported } from '../../../cli/reported.ts';
import type { Demo, Shipped } from '../../../cli/shipped.ts';
import { loadInventory } from '../../../inventory/load.ts';
import { loadPlaybook } from '../../../load/load-playbook.ts';
import { defaultCacheDir } from '../../../run/options.ts';
import { execute, type RunResult } from '../../../run/run.ts';
import { PlayError } from '../../../util/errors.ts';
import { packageRoot } from '../../../util/package.ts';
import { readProfile } from '../image/profile.ts';
import { labUp } from '../lab.ts';

/** `ts-play demo`. */
export function demoCommand({ shipped, exit }: CommandContext): Command {
  return new Command('demo')
    .option('--name <lab>', 'the lab to use', 'lab')
    .action(async (flags: { readonly name: string }) => {
      if (shipped.demo !== undefined) exit(await runDemo(flags.name, shipped.demo, shipped));
    });
}

/**
 * Boots the lab, runs the demo's playbook, runs it again to show that nothing changes, then reports the state of the
 * hosts. The lab stays up.
 * @returns 0 only if all steps succeed and the second run changes nothing
 */
async function runDemo(lab: string, demo: Demo, shipped: Shipped): Promise<number> {
  const inventories = demo.inventories.map((path) => `-i ${path}`).join(' ');
  heading(`1. The lab: three Debian hosts with systemd, in their own network`);
  const profile = await readProfile(join(packageRoot, demo.profile));
  await labUp({ name: lab, profile, say: print });

  heading(`2. ts-play ${demo.playbook} ${inventories}`);
  const first = await runOnLab(lab, demo.playbook);
  if (first.exitCode !== 0) return first.exitCode;

  heading('3. The same playbook again: nothing changes');
  const second = await runOnLab(lab, demo.playbook);
  if (second.exitCode !== 0) return second.exitCode;
  const changed = Object.values(second.hosts).reduce((sum, host) => sum + host.changed, 0);

  if (changed > 0) {
    throw new PlayError({ kind: 'failed', what: `the second run made ${changed} changes` });
  }

  heading(`4. ts-play ${demo.report} ${inventories}: the state, as the hosts report it`);
  const status = await runOnLab(lab, demo.report);
  if (status.exitCode !== 0) return status.exitCode;
  heading('What to try next');
  const isDefault = lab === 'lab';
  const pathOf = (file: string): string => relative('.', join(packageRoot, file));
  print(
    demo.next(isDefault ? '' : ` --name ${lab}`, isDefault ? '' : ` -e lab_name=${lab}`, pathOf).join('\n'),
  );
  return 0;

  async function runOnLab(lab: string, path: string): Promise<RunResult> {
    const { playbook } = await loadPlaybook(join(packageRoot, path), defaultCacheDir(), shipped);
    const inventory = await loadInventory(demo.inventories.map((file) => join(packageRoot, file)));
    return reported({ output: 'live', verbosity: 0, diff: false }, ({ onEvent }, signal) =>
      execute(playbook, {
        inventory,
        playbookName: path,
        extraVars: { vars: { lab_name: lab }, loose: new Set() },
        onEvent,
        signal,
      }),
    );
  }
}

function heading(text: string): void {
  print(`\n${text}\n`);
}
