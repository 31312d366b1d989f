import type { Task } from '../../model/task.ts';
import { check } from '../../tasks/commands/check.ts';
import { fail } from '../../tasks/commands/messages.ts';
import { PlayError } from '../../util/errors.ts';
import { sh } from '../../util/sh.ts';
import type { StoredRun } from '../store/format.ts';
import { customStore } from '../store/location.ts';
import { actionsOf, changesOf } from './actions.ts';
import { type Attempt, idsOf } from './attempts.ts';
import { currentFact } from './current.ts';
import { checkExcludedHosts } from './excluded-hosts.ts';
import { isRemovedWithoutCopy } from './history.ts';
import type { UndoOptions, UndoProposal } from './options.ts';
import { missedRestarts } from './other-users.ts';
import { type Plan, planOf } from './plan.ts';
import { restartsWithMixedFiles, timerSeconds } from './protection.ts';
import { describeResults, failureOf, resultOf, sumOf, type UndoResult } from './result.ts';
import {
  type Account,
  type Context,
  historyIn,
  loadAccounts,
  possiblyRetried,
  runsToUndo,
} from './survey.ts';
import { tasksOf } from './tasks.ts';
import { withSpaceForTimer } from './timer-space.ts';

const NO_RECORDS = 'has no records of this run: they have expired, or were never written';
const MAX_SECONDS = 3600;

/** One `ts-play undo`: loads the records, plans, asks, and collects the results of each host. */
export class Rollback {
  readonly #options: UndoOptions;
  readonly #attempts: readonly Attempt[];
  /** By the index of the target. */
  readonly #accounts = new Map<number, readonly Account[]>();
  readonly #results = new Map<Account, { readonly plan: Plan; readonly result: UndoResult }>();
  /** The selected hosts of all targets, including unreachable hosts. */
  readonly #selected = new Set<string>();
  /** Newest first. */
  #runs: readonly StoredRun[] = [];

  constructor(options: UndoOptions, attempts: readonly Attempt[]) {
    this.#options = options;
    this.#attempts = attempts;
  }

  async load(target: number, context: Context): Promise<readonly Account[]> {
    const { id, store } = this.#options;
    const ids = [id ?? [], ...this.#attempts.map(({ places }) => idsOf(places))].flat();
    for (const { name } of context.hosts) this.#selected.add(name);
    const accounts = await loadAccounts(context, customStore(store), ids);
    this.#accounts.set(target, accounts);
    return accounts;
  }

  /** The tasks of each host of a target. @throws PlayError `failed` if the run can't be rolled back at all */
  async tasks(target: number, context: Context): Promise<ReadonlyMap<string, readonly Task[]>> {
    const accounts = await this.load(target, context);
    if (accounts.length === 0) return new Map();
    if (this.#runs.length === 0) this.#selectRuns(context);
    const owners = accounts.filter(({ aliasOf }) => !aliasOf);
    const plans = await this.#approvedPlans(owners, context);
    if (plans === undefined) return new Map();
    const tasksFor = (account: Account) => {
      const plan = plans.get(account);
      if (plan) return this.#tasksOf(account, plan, context);
      return account.aliasOf ? aliasTasks(account, context) : this.#withoutRecords(account, context);
    };
    return new Map(accounts.map((account) => [account.host, tasksFor(account)]));
  }

  #selectRuns({ group, hosts, warn }: Context): void {
    const { id, force } = this.#options;
    const accounts = [...this.#accounts.values()].flat();
    const runs = runsToUndo(accounts, this.#attempts, id);
    const excluded = new Set(group('all').flatMap(({ name }) => (this.#selected.has(name) ? [] : name)));
    for (const text of checkExcludedHosts(accounts, runs, excluded, force)) warn(text);
    for (const run of runs) {
      if (run.guard !== undefined && !(force && run.isOwnGuard)) throw guardError(run);
      if (run.guard !== undefined) warn(`undo skips ${run.guard} of ${run.playbook}`);
      if (this.#attempts[0]?.places.every((place) => place.id !== run.id) ?? run !== runs[0])
        warn(`undo includes the earlier run of ${run.playbook} at ${run.since}`);
    }
    const earlier = id === undefined ? possiblyRetried(accounts, runs) : undefined;
    if (earlier)
      warn(
        `the last run changed no file; to roll back the run at ${earlier.since} too: ts-play undo ${earlier.id}`,
      );
    if (hosts.length > 1 && runs.some(({ isRolling }) => isRolling))
      warn(
        'undo ignores serial and restores the files of all hosts at once: use --limit for one host at a time',
      );
    this.#runs = runs;
  }

  /** The accounts of a host that have something to roll back. */
  #recordedOn(host: string): readonly Account[] {
    const all = [...this.#accounts.values()].flat();
    return all.filter((each) => each.host === host && this.#runs.some(({ id }) => each.records.has(id)));
  }

  /** Only a journal tells that the run has changed a host without records. */
  #withoutRecords({ host }: Account, { warn }: Context): readonly Task[] {
    const [selected] = this.#attempts;
    if (!selected && this.#options.id !== undefined) warn(`${host} ${NO_RECORDS}`);
    const users = new Set(selected?.places.flatMap((place) => (place.host === host ? [place.become] : [])));
    return users.size > this.#recordedOn(host).length ? [fail(`the host ${NO_RECORDS}`)] : [];
  }

  /** @returns undefined if the operator declines */
  async #approvedPlans(
    accounts: readonly Account[],
    context: Context,
  ): Promise<ReadonlyMap<Account, Plan> | undefined> {
    const { approve } = this.#options;
    const [run] = this.#runs;
    const planAll = async () =>
      new Map((await Promise.all(accounts.map((each) => this.#plan(each, context)))).flat());
    const plans = await planAll();
    for (const [{ host }, plan] of plans)
      if (restartsWithMixedFiles(plan))
        context.warn(`${host}: undo repeats a restart with a mix of old and new files`);
    const hasActions = [...plans.values()].some((plan) => actionsOf(plan).length > 0);
    if (!approve || !run || context.check || !hasActions) return plans;
    const isApproved = await approve([...plans].map(([{ host }, plan]) => proposalOf(host, run, plan)));
    // The hosts may have changed while the question was open.
    return isApproved ? planAll() : undefined;
  }

  async #plan(account: Account, { query }: Context): Promise<readonly (readonly [Account, Plan])[]> {
    const recorded = this.#recordedOn(account.host);
    if (!recorded.includes(account)) return [];
    const history = historyIn(account, this.#runs);
    const removedElsewhere = recorded
      .flatMap((other) => (other === account ? [] : historyIn(other, this.#runs).paths))
      .flatMap((each) => (isRemovedWithoutCopy(each) ? each.path : []));
    const answers = await query([{ name: account.host }], currentFact(history));
    const options = { force: this.#options.force ?? false, removedElsewhere };
    return [...answers.values()].map((current) => [
      account,
      withSpaceForTimer(planOf(history, current, options), options),
    ]);
  }

  #tasksOf(account: Account, plan: Plan, context: Context): readonly Task[] {
    const { host } = account;
    const { force = false, login, within } = this.#options;
    const predicted = resultOf(host, plan);
    for (const text of predicted.irreversible) context.warn(`${host}: undo can't roll back ${text}`);
    if (context.check) {
      for (const text of predicted.remaining) context.warn(`${host}: undo would keep ${text}`);
      this.#report(account, plan, predicted, context);
    }
    const actions = actionsOf(plan);
    const isRolling = this.#runs.some((run) => run.isRolling);
    const seconds = timerSeconds(plan, actions, force);
    // The timer also runs while a host waits for the handlers of the other hosts.
    const takesTurns = isRolling || actions.some(({ handlers }) => handlers.some((each) => each.oneAtATime));
    const turns = takesTurns ? context.hosts.length : 1;
    return tasksOf(plan, actions, {
      check: context.check,
      isRolling,
      confirmation: seconds ? { login, within: within ?? Math.min(seconds * turns, MAX_SECONDS) } : undefined,
      verify: (after, trash) => {
        const failure = this.#report(account, plan, { ...resultOf(host, plan, after), trash }, context);
        if (failure) throw failure;
      },
    });
  }

  /** Reports a host when all its accounts have a result: an earlier failure would skip the others. @returns its failure */
  #report(account: Account, plan: Plan, result: UndoResult, context: Context): PlayError | undefined {
    const { host } = account;
    // The engine assesses a task again if its first assessment throws.
    const isRepeated = this.#results.has(account);
    this.#results.set(account, { plan, result });
    const accounts = this.#recordedOn(host).filter(({ aliasOf }) => !aliasOf);
    const finished = accounts.flatMap((each) => this.#results.get(each) ?? []);
    if (finished.length < accounts.length) return undefined;
    const plans = [...this.#results].flatMap(([each, own]) => (each.host === host ? own.plan : []));
    const sum = sumOf(finished.map((each) => each.result));
    const places = this.#attempts.flatMap(({ places, relation }) => (relation === 'previous' ? [] : places));
    const expired = idsOf(places.filter((place) => place.host === host))
      .filter((id) => !accounts.some(({ records }) => records.has(id)))
      .map((id) => `the part ${id} of this run: its records have expired, or were never written`);
    const data = { host, ...sum, remaining: [...sum.remaining, ...missedRestarts(plans), ...expired] };
    const saved = data.trash.map((directory) => `; the replaced files are in ${directory}`).join('');
    if (!isRepeated)
      context.report({
        title: 'undo',
        text: `${host}: ${describeResults([data], context.check)}${saved}`,
        data,
      });
    // A build on the controller belongs to the deployment on the other hosts.
    const isBuild = host === 'localhost' && this.#selected.size > 1;
    return isBuild && data.remaining.length === 0 ? undefined : failureOf(data, plans);
  }
}

/** An alias has nothing to roll back, but a host without any task would count as not finished. */
function aliasTasks({ host, aliasOf }: Account, { warn }: Context): readonly Task[] {
  warn(`${host} is the same machine as ${aliasOf}, whose rollback includes the changes of both`);
  return [check({ that: `the records are shared with ${aliasOf}`, probe: sh`:`, holds: () => true })];
}

function guardError({ playbook, guard, isOwnGuard }: StoredRun): PlayError {
  return new PlayError({
    kind: 'failed',
    what: `undo cannot roll back this run of ${playbook}, and has changed nothing`,
    why: `the playbook protects its changes with ${guard}; undo would change all hosts at once, without that protection`,
    next: `restore the old variables, and run the playbook again${isOwnGuard ? '; or add --force, and --limit for one host at a time' : ''}`,
  });
}

function proposalOf(host: string, { id, playbook, who, since }: StoredRun, plan: Plan): UndoProposal {
  const actions = actionsOf(plan);
  const { remaining, irreversible } = resultOf(host, plan);
  return {
    host,
    run: { id, playbook, who, since },
    changes: actions.flatMap(changesOf),
    handlers: [...new Set(actions.toReversed().flatMap(({ handlers }) => handlers.map(({ name }) => name)))],
    refused: remaining,
    lost: irreversible,
  };
}
