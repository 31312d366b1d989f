import type { Command } from 'commander';
import { positive } from './run-flags.ts';

/** The flags of a run on Temporal, as commander gives them. */
export interface TemporalFlags {
  readonly temporal?: string;
  readonly namespace?: string;
  readonly queue?: string;
  readonly detach?: boolean;
  readonly slice?: number;
  readonly workerTimeout?: number;
}

/** Adds the options of a server to a command that always needs one. */
export function addServerOptions(command: Command): Command {
  return addNamespace(
    command.option('--temporal <address>', "the server, as HOST:PORT (default: Temporal's configuration)"),
  );
}

/** Adds `--temporal` to a run. Its other options exist only with it, so that parameters of a playbook keep these names. */
export function addTemporalOptions(command: Command, args: readonly string[]): Command {
  command.option('--temporal <address>', 'run through the workers of this Temporal server, as HOST:PORT');
  const isHelp = args.every((word) => [command.name(), '-h', '--help'].includes(word));
  if (!isHelp && !args.some((word) => /^--temporal(=|$)/.test(word))) return command;
  return addNamespace(command)
    .option(
      '--queue <name>',
      'with --temporal: the task queue of hosts without ts_play_queue (default: ts-play)',
    )
    .option('--slice <hosts>', 'with --temporal: hosts per activity (default: the number of forks)', positive)
    .option(
      '--worker-timeout <seconds>',
      'with --temporal: timeout after which an unresponsive worker is considered lost (default: 20)',
      positive,
    )
    .option('--detach', 'with --temporal: print the id of the run for ts-play attach, and exit');
}

function addNamespace(command: Command): Command {
  return command.option(
    '--namespace <name>',
    "Temporal's namespace (default: TEMPORAL_NAMESPACE, or default)",
  );
}
