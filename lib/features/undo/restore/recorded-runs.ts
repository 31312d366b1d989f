// Loads the records of all hosts and users before anything is planned.

import { basename } from 'node:path';
import type { StepContext } from '../../../model/step.ts';
import { failedError, PlayError } from '../../../util/errors.ts';
import { inventoryOption } from '../../../util/inventory-option.ts';
import { strictFailure } from '../../../validation/rules/strict.ts';
import { canRollbackAffectLogin } from '../confirmed/login-risk.ts';
import type { StoredRun } from '../store/format.ts';
import { type Attempt, idsOf, RETRY_MS } from './attempts.ts';
import { type History, hasChanges, historyOf, isValueChanged } from './history.ts';
import { isRestoredWithout } from './milestones.ts';
import { type HostRun, type Records, recordsFact, type Store, storeFact } from './read.ts';
import { describeRun, newestFirst } from './run-order.ts';

/** The most runs that an error lists. */
const MAX_LISTED = 20;

export type Context = Pick<
  StepContext<unknown>,
  'query' | 'warn' | 'report' | 'check' | 'group' | 'admission'
> & {
  readonly hosts: readonly { readonly name: string }[];
};

/** The records of one user on one host. */
export interface Account {
  readonly host: string;
  readonly store: Store;
  /** By the name of the run. */
  readonly records: ReadonlyMap<string, Records>;
  /** Another inventory name of the same machine, which rolls back these records. */
  readonly aliasOf?: string | undefined;
}

/** Whether undo may select a run of a host by itself. */
export type IsCandidate = (host: string, run: StoredRun) => boolean;

/** @param ids the runs to load; default: the newest run that has changed a host, and the runs after it */
export async function loadAccounts(
  { hosts, query }: Context,
  custom: string | undefined,
  ids: readonly string[],
  isCandidate: IsCandidate = () => true,
): Promise<readonly Account[]> {
  const stores = await query(hosts, storeFact(custom));
  const wanted = [...ids];
  let accounts = await accountsWith(wanted, stores, query);
  if (ids.length > 0) return accounts;
  for (const { id } of candidatesIn(accounts, isCandidate)) {
    wanted.push(id);
    accounts = await accountsWith(wanted, stores, query);
    if (mayHaveEffect(id, accounts)) break;
  }
  return accounts;
}

/** The candidates up to the newest that has changed a host, newest first. */
export function lastRuns(accounts: readonly Account[], isCandidate: IsCandidate): readonly HostRun[] {
  const runs: HostRun[] = [];
  for (const run of candidatesIn(accounts, isCandidate)) {
    runs.push(run);
    if (mayHaveEffect(run.id, accounts)) break;
  }
  return runs;
}

function candidatesIn(accounts: readonly Account[], isCandidate: IsCandidate): Iterable<HostRun> {
  return newestFirst(
    accounts.map(({ host, store }) => ({ runs: store.runs.filter((run) => isCandidate(host, run)) })),
  );
}

/** Records that were not read must not lead to an older run. */
function mayHaveEffect(id: string, accounts: readonly Account[]): boolean {
  return accounts.some(({ store, records }) => {
    const own = records.get(id);
    return own ? hasEffect(historyOf(store.directory, [own])) : store.runs.some((run) => run.id === id);
  });
}

/** Also counts restarts, and changes that undo does not cover. A retry that fails like the run before it has no effect. */
function hasEffect(history: History): boolean {
  return (
    hasChanges(history) ||
    history.unrecorded.length > 0 ||
    history.entries.some(
      ({ about }) =>
        about.lost.length > 0 || about.repeats.some((each) => !each.isCommand && !each.completesValues),
    )
  );
}

async function accountsWith(
  wanted: readonly string[],
  stores: ReadonlyMap<string, Store>,
  query: Context['query'],
): Promise<readonly Account[]> {
  const accounts = [...stores].map(async ([host, store]) => {
    const runs = store.runs.filter(({ id }) => wanted.includes(id));
    const answers = await Promise.all(
      runs.map((run) => query([{ name: host }], recordsFact(store.directory, run))),
    );
    const records = answers.flatMap((answer) => answer.get(host) ?? []);
    return { host, store, records: new Map(records.map((each) => [each.run.id, each])) };
  });
  return withAliases(await Promise.all(accounts));
}

/** Inventory names of one machine share their records, and concurrent rollbacks of the same files would fail each other. */
function withAliases(accounts: readonly Account[]): readonly Account[] {
  const owners = new Map<string, string>();
  return accounts.map((account) => {
    const [entry] = [...account.records.values()].flatMap(({ entries }) => entries);
    if (entry === undefined) return account;
    // The name of an entry is random.
    const key = `${account.store.identity} ${entry.prefix}`;
    const aliasOf = owners.get(key);
    owners.set(key, aliasOf ?? account.host);
    return { ...account, aliasOf };
  });
}

/** The runs to roll back, newest first. @throws PlayError `failed` if no host has records of the selected run */
export function runsToUndo(
  accounts: readonly Account[],
  attempts: readonly Attempt[],
  id: string | undefined,
  warn: Context['warn'],
): readonly StoredRun[] {
  const loaded = new Map(
    accounts.flatMap(({ records }) => [...records].map(([name, { run }]) => [name, run] as const)),
  );
  if (loaded.size === 0) throw noRecords(accounts, id);
  if (attempts.length === 0) return [...candidatesIn(accounts, (_, run) => loaded.has(run.id))];
  const runs: StoredRun[] = [];
  let left = attempts[0]?.leaves;
  for (const { places, relation, number } of attempts) {
    if (relation === 'previous' && accounts.some((account) => hasChanges(historyIn(account, runs)))) break;
    const own = accounts.flatMap(({ records }) => idsOf(places).flatMap((each) => records.get(each) ?? []));
    const changed = own.filter((each) => hasChanges(historyOf('', [each])));
    if (relation === 'retried') {
      if (changed.length > 0 && changed.every((each) => isRestoredWithout(each, runs))) break;
      const later = accounts.map((each) => historyIn(each, runs));
      if (hasOwnLoginChange(changed, later)) {
        left = number;
        break;
      }
    }
    // Each client that attaches to a run on Temporal writes its own journal.
    const recorded = idsOf(places).flatMap((each) => loaded.get(each) ?? []);
    runs.push(...recorded.filter((run) => !runs.includes(run)));
  }
  if (left !== undefined)
    warn(`undo keeps the changes of the failed run ${left}; to roll it back too: ts-play undo ${left}`);
  return runs;
}

/** Warns about a run that is not the last one. @throws PlayError `failed` if it belongs to another playbook */
export function announce(
  run: StoredRun,
  newest: StoredRun,
  attempts: readonly Attempt[],
  warn: Context['warn'],
): void {
  const attempt = attempts.find(({ places }) => idsOf(places).includes(run.id));
  // Without a journal, only a failed run without changes leads to an earlier run. The paths differ between checkouts.
  const isForeign = attempt ? attempt.isForeign : basename(run.playbook) !== basename(newest.playbook);
  if (isForeign) {
    const what = `the last run has failed without a change, and the run before it belongs to ${run.playbook}`;
    const error = strictFailure(what, 'other-playbook').toTrouble();
    const target = attempt?.number ?? run.id + inventoryOption();
    throw new PlayError({ ...error, next: `${error.next}: ts-play undo ${target}` });
  }
  if (attempt ? attempt !== attempts[0] : run !== newest)
    warn(`undo includes the earlier run of ${run.playbook} at ${run.since}`);
}

/** Whether a run changed logins, and later runs changed only other things. A presumed retry must not restore a revoked key. */
function hasOwnLoginChange(run: readonly Records[], later: readonly History[]): boolean {
  const namesIn = ({ paths, values }: History) => [
    ...paths.map(({ path }) => path),
    ...[...values.values()]
      .flat()
      .filter(isValueChanged)
      .map(({ name }) => name),
  ];
  const own = new Set(run.flatMap((each) => namesIn(historyOf('', [each]))));
  const others = new Set(later.flatMap(namesIn));
  return others.size > 0 && [...own].some((name) => canRollbackAffectLogin(name) && !others.has(name));
}

/** The run of the same playbook shortly before these runs, if they changed no file or setting. Only a journal tells whether they retried it. */
export function possiblyRetried(
  accounts: readonly Account[],
  runs: readonly StoredRun[],
): StoredRun | undefined {
  const oldest = runs.at(-1);
  if (!oldest || accounts.some((account) => hasChanges(historyIn(account, runs)))) return undefined;
  return newestFirst(accounts.map(({ store }) => store)).find(({ playbook, since }) => {
    const age = Date.parse(oldest.since) - Date.parse(since);
    return playbook === oldest.playbook && age > 0 && age <= RETRY_MS;
  });
}

/** @param runs newest first */
export function historyIn({ store, records }: Account, runs: readonly StoredRun[]): History {
  return historyOf(
    store.directory,
    runs.toReversed().flatMap(({ id }) => records.get(id) ?? []),
  );
}

function noRecords(accounts: readonly Account[], id: string | undefined): PlayError {
  const stores = accounts.map(({ store }) => store);
  const known = newestFirst(stores).take(MAX_LISTED).map(describeRun).toArray();
  // With a journal, undo uses become only where the run used it.
  const byName =
    id === undefined
      ? ''
      : `, and name the records: ts-play undo ${id} -b${inventoryOption() || ' -i INVENTORY'}`;
  return failedError(`the hosts have no records of ${id === undefined ? 'a run' : `the run ${id}`}`, {
    why: known.length > 0 ? `they have:\n${known.join('\n')}` : 'records expire, and can be switched off',
    next: stores.some(({ hasRoots }) => hasRoots) ? `root has records: add -b${byName}` : undefined,
  });
}

// The inventory names of one machine share their records, so a rollback can't select only one of these names.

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
