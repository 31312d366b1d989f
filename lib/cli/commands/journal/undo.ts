import { Command } from 'commander';
import { adHocReporter } from '../../../report/ad-hoc.ts';
import { printable } from '../../../report/text/printable.ts';
import { openUndoing } from '../../../request/undo.ts';
import { describeChange } from '../../../run/converge/outcome.ts';
import type { UndoProposal } from '../../../undo/restore/playbook.ts';
import { inputError } from '../../../util/errors.ts';
import { type AdHocFlags, withRunOptions } from '../../ad-hoc.ts';
import type { CommandContext } from '../../context.ts';
import { ask } from '../../process/ask.ts';
import { failedCommand } from '../../process/failed.ts';
import { writeErr } from '../../process/terminal.ts';
import { runCommand } from '../../run-command.ts';

/** The most lines of one kind that are shown for a host. */
const MAX_LINES = 200;

interface UndoFlags {
  readonly yes?: boolean;
  readonly force?: boolean;
}

/** `ts-play undo`. */
export function undoCommand({ args, exit }: CommandContext): Command {
  const command = new Command('undo')
    .argument(
      '[run]',
      'the number of a run, or the name of its records; default: the last one that changed something',
    )
    .option('-y, --yes', 'do not ask')
    .option('--force', "do without your playbook's gates or lock, and without files that have no copy")
    .option('-C, --check', 'only show what would be put back')
    .action(async (run: string | undefined, { yes, force, ...flags }: AdHocFlags & UndoFlags) => {
      let isUnasked = false;
      const approve = async (proposals: readonly UndoProposal[]) => {
        writeErr(`${proposals.flatMap(linesOf).map(printable).join('\n')}\n`);
        isUnasked = !process.stdin.isTTY || !process.stderr.isTTY;
        return !isUnasked && /^y(es)?$/i.test((await ask('Take it back? (y)es, (N)o: ')).trim());
      };
      const code = await runCommand('undo', flags, {
        args,
        usage: 'ts-play undo',
        reporter: (options) => adHocReporter(options, true),
        open: ({ playbook: _, ...changes }, { playbook: _none, ...opening }) =>
          openUndoing(run, changes, { ...opening, force, approve: yes ? undefined : approve }),
      });
      const unasked = () =>
        inputError("undo has changed nothing: it can't ask without a terminal", { next: 'add --yes' });
      exit(isUnasked ? failedCommand(unasked(), flags.output ?? 'plain') : code);
    });
  return withRunOptions(command);
}

function linesOf({ host, run, changes, handlers, refused, lost }: UndoProposal): readonly string[] {
  const some = (verb: string, all: readonly string[]) =>
    [...all.slice(0, MAX_LINES), ...(all.length > MAX_LINES ? [`${all.length - MAX_LINES} more`] : [])].map(
      (text) => `  ${verb} ${text}`,
    );
  return [
    `${host}: ${run.playbook}, run by ${run.who} at ${run.since} (${run.id})`,
    ...some('put back', changes.map(describeChange)),
    ...some('run the handler', handlers),
    ...some('refuse', refused),
    ...some("can't take back", lost),
  ];
}
