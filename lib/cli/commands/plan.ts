import { Command } from 'commander';
import { EXIT } from '../../model/results/exit-code.ts';
import { run } from '../../run/run.ts';
import { planAt } from '../../saved-plan/file.ts';
import { quote } from '../../util/sh.ts';
import type { CommandContext, RunFlags } from '../context.ts';
import { planOptions } from '../options/plan-options.ts';
import { failedCommand } from '../process/failed.ts';
import { writeErr } from '../process/terminal.ts';

const HELP = `
Changes nothing. To look at the plan: ts-play show plan.json --diff. To make its changes: ts-play apply plan.json
Parameters of the playbook are given with -e name=value.`;

/** `ts-play plan`. */
export function planCommand({ shipped, args, exit }: CommandContext): Command {
  return planOptions(new Command('plan'))
    .addHelpText('after', HELP)
    .action(async (given: string, flags: RunFlags & { readonly out: string }) => {
      try {
        const { loadWithFiles, runCommand } = await import('../run-command.ts');
        const loaded = await loadWithFiles(given, shipped);
        const asked = {
          playbook: loaded.playbook,
          usage: `ts-play plan ${given} -o ${flags.out}`,
          extraVars: <T>(extra: T) => extra,
          run: ((playbook, options) =>
            run(playbook, { ...options, basis: true, diff: true })) satisfies typeof run,
          documents: [planAt(flags.out, loaded)],
        };
        const code = await runCommand(given, { ...flags, check: true, write: false }, shipped, asked, args);
        if (code === EXIT.ok && process.stderr.isTTY)
          writeErr(`to make these changes: ts-play apply ${quote(flags.out)}\n`);
        exit(code);
      } catch (thrown) {
        exit(failedCommand(thrown, flags.output ?? 'plain'));
      }
    });
}
