// The inventory names of one machine share their records, so a rollback can't select only one of these names.
import { PlayError } from '../../util/errors.ts';
import type { StoredRun } from '../store/format.ts';
import type { Account } from './survey.ts';

/**
 * Describes each host whose rollback would include the changes of an excluded host.
 * @param excluded the hosts of the inventory that are not selected
 */
export function sharedWithExcluded(
  accounts: readonly Account[],
  runs: readonly StoredRun[],
  excluded: ReadonlySet<string | undefined>,
): readonly string[] {
  const texts = accounts.flatMap(({ host, records }) =>
    runs
      .flatMap(({ id }) => records.get(id)?.entries ?? [])
      .filter(({ about }) => excluded.has(about.host))
      .map(({ about }) => `the rollback of ${host} includes the changes of ${about.host}`),
  );
  return [...new Set(texts)];
}

/** @param shared from {@link sharedWithExcluded} */
export function excludedHostsError(shared: readonly string[]): PlayError {
  return new PlayError({
    kind: 'failed',
    what: 'undo cannot roll back only some inventory names of a machine, and has changed nothing',
    why: shared.join('\n'),
    next: 'to roll back the changes of all these names, add the missing names to --limit',
  });
}
