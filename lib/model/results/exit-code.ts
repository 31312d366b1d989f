import { Cause } from '../../util/cause.ts';
import type { Kind, PlayError } from '../../util/errors.ts';

/** The exit codes of the command line; most are the same as Ansible's. The README and `--help` list them too. */
export const EXIT = {
  ok: 0,
  /** A usage error, a mistake in the input, or no task with the requested tags. */
  input: 1,
  /** A host failed, a gate did not hold, the linter found an error, or `ts-play drift` found a difference or could not check a task. */
  failed: 2,
  /** A host was unreachable, or its connection was lost. */
  unreachable: 4,
  /** Ctrl-C, SIGTERM or SIGHUP. */
  aborted: 130,
  /** An unexpected error. */
  unexpected: 250,
} as const;

const CODES: Readonly<Record<Kind, number>> = {
  input: EXIT.input,
  failed: EXIT.failed,
  unreachable: EXIT.unreachable,
  aborted: EXIT.aborted,
};

/** The exit code of a program that ends with this error. An error of kind `failed` that wraps another error was unexpected. */
export function exitCodeOf({ kind, cause }: Pick<PlayError, 'kind' | 'cause'>): number {
  return kind === 'failed' && cause !== undefined && !(cause instanceof Cause)
    ? EXIT.unexpected
    : CODES[kind];
}
