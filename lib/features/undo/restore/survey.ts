// Any controller may have made the last run, so undo reads the records of all hosts before it chooses the hosts to roll back.
import type { Playbook } from '../../../model/play.ts';
import { asPlayError, type PlayError } from '../../../util/errors.ts';
import { customStore } from '../store/location.ts';
import type { SeenRuns } from './options.ts';
import { changedMeanwhile, runsIn } from './other-runs.ts';
import { type UserRun, type Users, usersFact } from './other-users.ts';
import { playOf, type Target } from './playbook.ts';
import type { HostRun } from './read.ts';
import { type Account, type Context, type IsCandidate, lastRuns, loadAccounts } from './recorded-runs.ts';

/** A host, and the user to become there. Without `become`, the options of the run decide. */
export interface Access {
  readonly host: string;
  readonly become?: Target['become'];
}

/** The records that several users can read on the hosts. */
export class Survey {
  readonly #found: (Account & Access)[] = [];
  readonly #users: (Users & Pick<Access, 'host'>)[] = [];
  /** The hosts of its run, including those that have not answered. */
  hosts: readonly string[] = [];
  readonly #isCandidate: IsCandidate;
  #error: PlayError | undefined;
  /** Set if another run has a host, or has changed one during the survey. */
  refusal: PlayError | undefined;

  constructor(isCandidate: IsCandidate) {
    this.#isCandidate = isCandidate;
  }

  /** The playbook that reads the records. */
  playbook(targets: readonly Target[], store?: string): Playbook {
    const plays = targets.map((target, i) => ({
      ...playOf(`find records ${i + 1}`, 'undo-records', target, async (context) => {
        if (!(await this.#isUndisturbed(context))) return new Map();
        try {
          const accounts = await loadAccounts(context, customStore(store), [], this.#isCandidate);
          for (const account of accounts) this.#found.push({ ...account, become: target.become });
          // A custom directory has one owner, and other users of `localhost` have other projects.
          const shared = customStore(store) ? [] : context.hosts.filter(({ name }) => name !== 'localhost');
          for (const [host, users] of await context.query(shared, usersFact()))
            this.#users.push({ ...users, host });
        } catch (thrown) {
          this.#error ??= asPlayError(thrown, 'failed');
        }
        return new Map();
      }),
      // A host that rejects one user may accept the next.
      always: true,
    }));
    return { name: 'undo', plays };
  }

  async #isUndisturbed({ admission, hosts }: Context): Promise<boolean> {
    if (this.refusal) return false;
    try {
      if ((await admission?.awaitOthers(hosts)) && this.#found.length > 0) this.refusal = changedMeanwhile();
    } catch (thrown) {
      this.refusal = asPlayError(thrown, 'failed');
    }
    return !this.refusal;
  }

  get seen(): SeenRuns {
    return runsIn(this.#found);
  }

  /** The candidates up to the newest that has changed a host, newest first. @throws PlayError for unreadable records */
  lastRuns(): readonly HostRun[] {
    if (this.#error) throw this.#error;
    return lastRuns(this.#found, this.#isCandidate);
  }

  get stores(): readonly Account['store'][] {
    return this.#found.map(({ store }) => store);
  }

  /** The hosts that have not answered at all. */
  get unread(): readonly string[] {
    return [...new Set(this.hosts).difference(new Set(this.#found.map(({ host }) => host)))];
  }

  /** The hosts on which no user could read root's records, each with the time of their last change. */
  get unreadRoots(): ReadonlyMap<string, number> {
    const read = new Set(this.#found.flatMap(({ host, store }) => (store.hasRoots ? [] : host)));
    return new Map(
      this.#found.flatMap(({ host, store }) => (read.has(host) ? [] : [[host, store.rootsChanged ?? 0]])),
    );
  }

  /** The runs of the users whose records were not read, newest first. */
  get unreadRuns(): readonly (UserRun & Pick<Access, 'host'>)[] {
    const read = new Set(this.#users.map(({ host, reader }) => `${host} ${reader}`));
    return this.#users
      .flatMap(({ host, runs }) => runs.map((run) => ({ ...run, host })))
      .filter(({ host, user }) => !read.has(`${host} ${user}`))
      .sort((a, b) => b.began - a.began);
  }

  /** The users with such runs whom root can become. */
  get otherUsers(): readonly Access[] {
    const asRoot = new Set(this.#users.flatMap(({ host, reader }) => (reader === 'root' ? host : [])));
    return this.unreadRuns.flatMap(({ host, user }) => (asRoot.has(host) ? { host, become: user } : []));
  }

  /** Where these runs have records. Of the users who share a store, the first one counts. */
  accessTo(ids: readonly string[]): readonly Access[] {
    const recorded = this.#found.filter(({ store }) => store.runs.some(({ id }) => ids.includes(id)));
    const byStore = Map.groupBy(recorded, ({ host, store }) => `${host} ${store.directory}`);
    return [...byStore.values()].flatMap(([first]) => first ?? []);
  }
}
