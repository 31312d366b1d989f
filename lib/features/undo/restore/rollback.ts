import { RECORDS_UPDATE } from '../../../model/results/events.ts';
import type { Task } from '../../../model/task.ts';
import { check } from '../../../tasks/commands/check.ts';
import { fail } from '../../../tasks/commands/messages.ts';
import { failedError, type PlayError } from '../../../util/errors.ts';
import { inventoryOption } from '../../../util/inventory-option.ts';
import { sh } from '../../../util/sh.ts';
import type { StoredRun } from '../store/format.ts';
import { customStore } from '../store/location.ts';
import { actionsOf, changesOf } from './actions.ts';
import { type Attempt, changedPlaces, idsOf } from './attempts.ts';
import { currentFact } from './current.ts';
import { isRemovedWithoutCopy } from './history.ts';
import type { RollbackOptions, UndoneRun, UndoProposal } from './options.ts';
import { changedMeanwhile, requireSameRuns, runsIn } from './other-runs.ts';
import { type Plan, planOf } from './plan.ts';
import { isProcedure, type Procedures, procedureError } from './procedures.ts';
import { restartsWithMixedFiles, timerSeconds } from './protection.ts';
import { storeFact } from './read.ts';
import {
  type Account,
  announce,
  type Context,
  checkExcludedHosts,
  historyIn,
  loadAccounts,
  possiblyRetried,
  runsToUndo,
} from './recorded-runs.ts';
import { describeResults, failureOf, missedRestarts, resultOf, sumOf, type UndoResult } from './result.ts';
import { runsAfter } from './run-order.ts';
import { tasksOf } from './tasks.ts';
import { withSpaceForTimer } from './timer-space.ts';
import { urgencyOf } from './urgency.ts';

const NO_RECORDS = 'has no records of this run: they have expired, or were never written';
const UNVERIFIED = 'the rollback of this host is incomplete, and has no verified result: run undo again';
const MAX_SECONDS = 3600;

/** One `ts-play undo`: loads the records, plans, asks, and collects the results of each host. */
export class Rollback {
  readonly #options: RollbackOptions;
  readonly #attempts: readonly Attempt[];
  readonly #procedures: Procedures | undefined;
  /** By the index of the target. */
  readonly #accounts = new Map<number, readonly Account[]>();
  readonly #results = new Map<Account, { readonly plan: Plan; readonly result: UndoResult }>();
  /** The selected hosts of all targets, including unreachable hosts. */
  readonly #selected = new Set<string>();
  /** The targets whose rollback the operator has declined. */
  readonly #declined = new Set<number>();
  /** The hosts whose result waits for the rollback of another user's changes. */
  readonly #unreported = new Set<string>();
  readonly #warned = new Set<Account>();
  /** By host. With `serial`, a higher number goes first. */
  readonly urgency = new Map<string, number>();
  /** Newest first. */
  #runs: readonly StoredRun[] = [];
  /** Rejects once another run has got in the way. That stops the later plays, too. */
  #undisturbed = Promise.resolve();

  constructor(options: RollbackOptions, attempts: readonly Attempt[], procedures?: Procedures) {
    this.#procedures = procedures;
    this.#options = options;
    this.#attempts = attempts;
  }

  async load(target: number, context: Context): Promise<readonly Account[]> {
    const { id, ids: selected = [], store, seen } = this.#options;
    const ids = [id ?? [], selected, ...this.#attempts.map(({ places }) => idsOf(places))].flat();
    for (const { name } of context.hosts) this.#selected.add(name);
    await this.#require(async () => {
      const hasWaited = await context.admission?.awaitOthers(context.hosts);
      if (hasWaited && (seen || this.#accounts.size > 0)) throw changedMeanwhile();
    });
    const accounts = await loadAccounts(context, customStore(store), ids);
    await this.#require(async () => requireSameRuns(seen, accounts));
    this.#accounts.set(target, accounts);
    return accounts;
  }

  /** Selects the runs, asks for approval, and claims the hosts. @throws PlayError `failed` if the run can't be rolled back at all */
  async prepare(target: number, context: Context): Promise<void> {
    const accounts = await this.load(target, context);
    if (accounts.length === 0) return;
    if (this.#runs.length === 0) this.#selectRuns(context);
    await this.#requireProcedures(accounts, context);
    const { serial } = this.#options;
    const rank = async (account: Account) => {
      const ofHandlers = await urgencyOf(account.host, historyIn(account, this.#runs), context);
      const hasFailed = this.#attempts[0]?.failedHosts.includes(account.host);
      this.urgency.set(account.host, ofHandlers + (hasFailed ? 1 : 0));
    };
    if (serial !== undefined) await Promise.all(accounts.map(rank));
    if (await this.#isApproved(accounts, context)) await this.#require(() => this.#claim(accounts, context));
    else this.#declined.add(target);
  }

  #require(step: () => Promise<void>): Promise<void> {
    this.#undisturbed = this.#undisturbed.then(step);
    return this.#undisturbed;
  }

  async #claim(accounts: readonly Account[], { admission, query, hosts }: Context): Promise<void> {
    if (!admission) return;
    const changed = await admission.claim();
    if (changed !== undefined) throw changedMeanwhile(changed);
    // A reboot removes the stamps from which the claim tells a change.
    const stores = await query(hosts, storeFact(customStore(this.#options.store)));
    requireSameRuns(
      runsIn(accounts),
      [...stores].map(([host, store]) => ({ host, store })),
    );
  }

  async #isApproved(accounts: readonly Account[], context: Context): Promise<boolean> {
    const { approve } = this.#options;
    const [run] = this.#runs;
    if (!approve || !run || context.check) return true;
    const plans = [...(await this.#plans(accounts, context))];
    if (plans.every(([, plan]) => actionsOf(plan).length === 0)) return true;
    return approve(plans.map(([{ host }, plan]) => proposalOf(host, run, plan)));
  }

  /** The tasks of each host of a batch. It plans again, because the hosts may have changed since the approval. */
  async tasks(target: number, context: Context): Promise<ReadonlyMap<string, readonly Task[]>> {
    const batch = new Set(context.hosts.map(({ name }) => name));
    const accounts = this.#accounts.get(target)?.filter(({ host }) => batch.has(host)) ?? [];
    const plans = this.#declined.has(target) ? undefined : await this.#plans(accounts, context);
    const tasksFor = (account: Account) => {
      const plan = plans?.get(account);
      if (plan) return this.#tasksOf(account, plan, context);
      if (this.#unreported.has(account.host) && !this.#hasLaterRecords(account)) return [fail(UNVERIFIED)];
      if (!plans) return [];
      return account.aliasOf ? aliasTasks(account, context) : this.#withoutRecords(account, context);
    };
    return new Map(accounts.map((account) => [account.host, tasksFor(account)]));
  }

  /** @throws PlayError `failed` if files would be restored without the handler that drains and restarts their host */
  async #requireProcedures(own: readonly Account[], context: Context): Promise<void> {
    for (const account of [...this.#accounts.values()].flat()) {
      const { host, aliasOf } = account;
      const handlers = historyIn(account, this.#runs).handlers.filter(isProcedure);
      await this.#procedures?.search(host, handlers, this.#selected, context.query);
      const missing = handlers.find((each) => !this.#procedures?.tasksOf(host, each));
      if (missing)
        throw procedureError(
          host,
          missing,
          "it is a list of tasks, so undo needs the run's journal, and a playbook that defines it without templates; if its step reads facts, they must be readable and give the same tasks as in the run",
        );
      if (!handlers[0] || !own.includes(account)) continue;
      if (aliasOf)
        throw procedureError(
          host,
          handlers[0],
          `${aliasOf} is the same machine, so the two can't take turns`,
        );
      for (const [, plan] of await this.#plan(account, context))
        if (timerSeconds(plan, actionsOf(plan), this.#options.force ?? false))
          throw procedureError(
            host,
            handlers[0],
            "the rollback may affect logins, and the host's timer cannot run a list of tasks",
          );
    }
  }

  /** Whether a later play rolls back more changes of the account's host. */
  #hasLaterRecords(account: Account): boolean {
    const targetOf = (one: Account) =>
      [...this.#accounts].find(([, all]) => all.includes(one))?.[0] ?? Infinity;
    return this.#recordedOn(account.host).some((each) => !each.aliasOf && targetOf(each) > targetOf(account));
  }

  #selectRuns({ group, hosts, warn }: Context): void {
    const { id, force, serial, onSelected } = this.#options;
    const accounts = [...this.#accounts.values()].flat();
    const runs = runsToUndo(accounts, this.#attempts, id, warn);
    if (runs[0]) {
      const later = runsAfter(
        runs[0].id,
        accounts.map(({ store }) => store),
      );
      onSelected?.(
        summaryOf(runs[0]),
        later.filter((each) => !runs.some((run) => run.id === each.id)).map(summaryOf),
      );
    }
    const excluded = new Set(group('all').flatMap(({ name }) => (this.#selected.has(name) ? [] : name)));
    for (const text of checkExcludedHosts(accounts, runs, excluded, force)) warn(text);
    for (const run of runs) {
      announce(run, runs[0] ?? run, this.#attempts, warn);
      if (run.guard !== undefined && !(force && run.isOwnGuard)) throw guardError(run);
      if (run.guard !== undefined) warn(`undo skips ${run.guard} of ${run.playbook}`);
    }
    const earlier = id === undefined ? possiblyRetried(accounts, runs) : undefined;
    if (earlier)
      warn(
        `the last run changed no file; to roll back the run at ${earlier.since} too: ts-play undo ${earlier.id}${inventoryOption()}`,
      );
    if (serial === undefined && hosts.length > 1 && runs.some(({ isRolling }) => isRolling))
      throw failedError(
        'the run has changed its hosts in turns, and undo would restore all of them at once',
        {
          next: `add --serial 1 for one host at a time, or --serial ${hosts.length} for all at once`,
        },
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
    const users = new Set(selected && changedPlaces(selected, host).map(({ become }) => become));
    return users.size > this.#recordedOn(host).length ? [fail(`the host ${NO_RECORDS}`)] : [];
  }

  async #plans(accounts: readonly Account[], context: Context): Promise<ReadonlyMap<Account, Plan>> {
    const owners = accounts.filter(({ aliasOf }) => !aliasOf);
    const plans = new Map((await Promise.all(owners.map((each) => this.#plan(each, context)))).flat());
    for (const [account, plan] of plans) {
      if (this.#warned.has(account) || !restartsWithMixedFiles(plan)) continue;
      this.#warned.add(account);
      context.warn(`${account.host}: undo repeats a restart with a mix of old and new files`);
    }
    return plans;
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
      procedure: (handler) => this.#procedures?.tasksOf(host, handler),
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
    if (finished.length < accounts.length) {
      this.#unreported.add(host);
      return this.#hasLaterRecords(account) ? undefined : failedError(UNVERIFIED);
    }
    this.#unreported.delete(host);
    const plans = [...this.#results].flatMap(([each, own]) => (each.host === host ? own.plan : []));
    const sum = sumOf(finished.map((each) => each.result));
    const attempts = this.#attempts.filter(({ relation }) => relation !== 'previous');
    const expired = idsOf(attempts.flatMap((attempt) => changedPlaces(attempt, host)))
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
  return failedError(`undo cannot roll back this run of ${playbook}, and has changed nothing`, {
    why: `the playbook protects its changes with ${guard}; undo would change all hosts at once, without that protection`,
    next: `restore the old variables, and run the playbook again${isOwnGuard ? '; or add --force, and --serial 1 for one host at a time' : ''}`,
  });
}

function summaryOf({ id, playbook, who, since }: StoredRun): UndoneRun {
  return { id, playbook, who, since };
}

function proposalOf(host: string, run: StoredRun, plan: Plan): UndoProposal {
  const actions = actionsOf(plan);
  const { remaining, irreversible } = resultOf(host, plan);
  return {
    host,
    run: summaryOf(run),
    changes: actions.filter(({ title }) => title !== RECORDS_UPDATE).flatMap(changesOf),
    handlers: [...new Set(actions.toReversed().flatMap(({ handlers }) => handlers.map(({ name }) => name)))],
    refused: remaining,
    lost: irreversible,
  };
}
