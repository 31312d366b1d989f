// The inventory names of one machine share their records, so a rollback can't select only one of these names.
import { failedError } from '../../util/errors.ts';
import type { StoredRun } from '../store/format.ts';
import type { Account } from './recorded-runs.ts';

/** @returns warnings, with `force` @throws PlayError `failed` if the rollback would include the changes of an excluded host */
export function checkExcludedHosts(
  accounts: readonly Account[],
  runs: readonly StoredRun[],
  excluded: ReadonlySet<string | undefined>,
  force = false,
): readonly string[] {
  if (excluded.size > 0 && runs.every(({ version }) => version === 1))
    return ['these records name no hosts, so undo includes all inventory names of each selected machine'];
  const texts = accounts.flatMap(({ host, records }) =>
    runs
      .flatMap(({ id }) => records.get(id)?.entries ?? [])
      .filter(({ about }) => excluded.has(about.host))
      .map(({ about }) => `the rollback of ${host} includes the changes of ${about.host}`),
  );
  const shared = [...new Set(texts)];
  if (force || shared.length === 0) return shared;
  throw failedError('undo cannot roll back only some inventory names of a machine, and has changed nothing', {
    why: shared.join('\n'),
    next: 'to roll back the changes of all these names, add the missing names to --limit',
  });
}
