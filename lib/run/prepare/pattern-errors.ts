import type { Play, Playbook } from '../../model/play.ts';
import { missingValues } from '../../model/vars/values.ts';
import { PlayError } from '../../util/errors.ts';
import type { Mistakes } from '../../util/mistakes.ts';

/** Returns a function that matches a pattern of the playbook, or notes its mistake. A group that many plays miss is one mistake. */
export function patternErrors(
  { plays }: Playbook,
  isSet: (name: string) => boolean,
  mistakes: Mistakes,
): <T>(pattern: string, match: () => T) => T | undefined {
  const noted = new Set<string>();
  return (pattern, match) => {
    try {
      return match();
    } catch (thrown) {
      if (!(thrown instanceof PlayError)) throw thrown;
      const same = plays.filter(({ hosts }) => hosts === pattern);
      if (!noted.has(thrown.what)) mistakes.add(withNeededVars(thrown, same, isSet));
      noted.add(thrown.what);
      return undefined;
    }
  };
}

/**
 * Adds the variables that these plays require to an error in their host pattern. Without hosts they can't be checked, and the
 * user would learn of them only in the next run.
 */
function withNeededVars(
  error: PlayError,
  plays: readonly Play[],
  isSet: (name: string) => boolean,
): PlayError {
  const required = plays.flatMap(({ roles = [], vars }) => [
    ...roles.flatMap(({ schema, given }) => missingValues(schema, given)),
    ...(vars === undefined ? [] : missingValues(vars, {})),
  ]);
  const unset = [...new Set(required)].filter((name) => !isSet(name));
  if (unset.length === 0) return error;
  const next = [error.next, `the hosts will also need these variables: ${unset.join(', ')}`];
  return new PlayError({ ...error.toTrouble(), next: next.filter(Boolean).join('\n') });
}
