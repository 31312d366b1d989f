import type { Command } from 'commander';
import type { Playbook } from '../model/play.ts';
import { adHocReporter } from '../report/ad-hoc.ts';
import type { ReporterOptions } from '../report/options.ts';
import type { CommandContext, RunFlags } from './context.ts';
import { withOptionsOfRun } from './options/run-options.ts';

/** Options of a run that select or check tasks of a playbook. */
const ONLY_PLAYBOOKS = new Set(
  [
    'role',
    'tags',
    'skip-tags',
    'list-tags',
    'list-tasks',
    'start-at-task',
    'step',
    'confirm-removal',
    'syntax-check',
    'no-write',
    'resume',
    'run-validators',
  ].map((name) => `--${name}`),
);
/** Options that need tasks with a state. */
const NEED_STATE = new Set(['--check', '--diff', '--diff-scripts']);
/** Options that concern the lock of a host. */
const NEED_LOCK = new Set(['--wait', '--follow']);

/**
 * Adds the options of a run that choose the hosts, the login and the output. A new option of a run is added by itself.
 * With `hasState`, the command changes a state, so it has `--check` and `--diff`. With `isReadOnly`, it waits for no other run.
 */
export function withRunOptions(command: Command, { hasState = false, isReadOnly = false } = {}): Command {
  return withOptionsOfRun(
    command,
    (long) =>
      ONLY_PLAYBOOKS.has(long) || (NEED_STATE.has(long) && !hasState) || (NEED_LOCK.has(long) && isReadOnly),
  );
}

export interface AdHocRun {
  /** The flags of {@link withRunOptions}. */
  readonly flags: AdHocFlags;
  /** Shows for each host whether something changed. */
  readonly showsResults?: boolean;
}

export type AdHocFlags = Omit<RunFlags, 'role' | 'tags' | 'skipTags' | 'write'>;

/** Runs the playbook of an ad hoc command like any other, with the same options. @returns the exit code */
export async function runAdHoc(
  playbook: Playbook,
  { flags, showsResults = false }: AdHocRun,
  { args }: Pick<CommandContext, 'args'>,
): Promise<number> {
  const { runCommand } = await import('./run-command.ts');
  return runCommand(
    playbook.name ?? 'ad hoc',
    { ...flags, journal: false },
    {
      playbook,
      usage: `ts-play ${playbook.name} PATTERN`,
      args,
      reporter: (options: ReporterOptions) => adHocReporter(options, showsResults),
    },
  );
}
