import { Command, InvalidArgumentError } from 'commander';
import type { UndoOptions, UndoProposal } from '../../../features/undo/restore/options.ts';
import { withoutLiveView } from '../../../report/live/suspension.ts';
import { printable } from '../../../report/text/printable.ts';
import { openUndoing } from '../../../request/undo.ts';
import { inputError } from '../../../util/errors.ts';
import { withoutSecrets } from '../../../util/secrets/redact.ts';
import { type AdHocFlags, withRunOptions } from '../../ad-hoc.ts';
import type { CommandContext } from '../../context.ts';
import { failedCommand } from '../../process/failed.ts';
import { ask, writeErr } from '../../process/terminal.ts';
import { runCommand } from '../../run-command.ts';
import { headingOf, proposalText, undoReporter } from './undo-reporter.ts';

interface UndoFlags {
  readonly temporal?: string | false;
  readonly yes?: boolean;
  readonly force?: boolean;
  readonly serial?: number;
  readonly within?: number;
  readonly loginUser?: string;
  readonly loginPort?: number;
  readonly loginAddress?: string;
}

/** `ts-play undo`. */
export function undoCommand({ args, exit }: CommandContext): Command {
  const command = new Command('undo')
    .argument(
      '[run]',
      'the number of a run, or the name of its undo records; default: the last run that changed the hosts',
    )
    .option('-y, --yes', 'do not ask')
    .option(
      '--force',
      "skip the playbook's gates and lock, and roll back changes even if related changes must stay",
    )
    .option(
      '--serial <number>',
      'roll back this many hosts at a time, and stop after a failed batch',
      integer,
    )
    .option('-C, --check', 'only show what would be restored')
    .option('-D, --diff', 'accepted as in a run; the list has no contents, because old ones may be secret')
    .option(
      '--within <seconds>',
      'timeout of a rollback that may affect logins; default: at least 60',
      integer,
    )
    .option('--login-user <user>', 'the SSH user after the rollback, if it changes')
    .option('--login-port <port>', 'the SSH port after the rollback, if it changes', integer)
    .option('--login-address <address>', 'the address after the rollback, if it changes')
    .option('--temporal <address>', "connect through the workers of this server; default: the run's server")
    .option('--no-temporal', 'connect from this machine, even if the run used Temporal')
    .option('--namespace <name>', "Temporal's namespace; default: the run's namespace")
    .option('--queue <name>', "the task queue of hosts without ts_play_queue; default: the run's queue")
    .action(async (run: string | undefined, given: Omit<AdHocFlags, 'temporal'> & UndoFlags) => {
      const { yes, force, within, loginUser: user, loginPort: port, loginAddress: address, ...rest } = given;
      const { temporal: server, namespace, queue, serial, diff: _diff, ...flags } = rest;
      const temporal =
        (server ?? namespace ?? queue) === undefined
          ? undefined
          : server !== false && { address: server, namespace, queue };
      const login = (user ?? port ?? address) === undefined ? undefined : { user, port, address };
      const selection = new EventTarget();
      const onSelected: UndoOptions['onSelected'] = (...runs) => {
        writeErr(`${printable(withoutSecrets(headingOf(...runs)))}\n`);
        selection.dispatchEvent(new Event('selected'));
      };
      let isUnasked = false;
      const approve = (proposals: readonly UndoProposal[]) =>
        withoutLiveView(async () => {
          process.stderr.write(`${proposalText(proposals, process.stderr, flags.verbose ?? 0)}\n`);
          isUnasked = !process.stdin.isTTY || !process.stderr.isTTY;
          return !isUnasked && /^y(es)?$/i.test((await ask('Roll back? (y)es, (N)o: ')).trim());
        });
      const code = await runCommand('undo', flags, {
        args,
        usage: 'ts-play undo',
        reporter: (options) => undoReporter(options, selection),
        open: ({ playbook: _, ...changes }, { playbook: _none, ...opening }) =>
          openUndoing(run, changes, {
            ...opening,
            force,
            serial,
            within,
            login,
            approve: yes ? undefined : approve,
            onSelected,
            temporal,
          }),
      });
      const unasked = () =>
        inputError("undo has changed nothing: it can't ask for confirmation without a terminal", {
          next: 'add --yes',
        });
      exit(isUnasked ? failedCommand(unasked(), flags.output ?? 'plain') : code);
    });
  return withRunOptions(command);
}

function integer(text: string): number {
  if (!/^\d+$/.test(text)) throw new InvalidArgumentError('It must be a whole number.');
  return Number(text);
}
