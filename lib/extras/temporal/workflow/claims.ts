// When the first part wants to change a host, the run claims all its hosts, or none, and renews the claims until its end.
// It waits for other runs only without claims and without parts, which would keep the slots of the workers from those runs.

import {
  CancellationScope,
  condition,
  defineQuery,
  defineSignal,
  isCancellation,
  setHandler,
  sleep,
} from '@temporalio/workflow';
import {
  type ChangeRequest,
  CLAIMS_VERSION,
  type ClaimOrder,
  type ClaimResult,
  claimSeconds,
  PERMIT,
  type Permit,
  SAFE,
  type Stamps,
} from '../claims.ts';
import { type Outline, type Part, type PartResult, type Submission, ticketName } from '../protocol.ts';
import { control, orderClaims } from './calls.ts';
import { ClaimedHosts, type StoredHosts } from './claimed-hosts.ts';

/** A history can't be replaced while a part runs, so the duration doubles after so many activities. */
const DOUBLING = 500;
/** How many activities for claims run at the same time. */
const WINDOW = 8;
/** The longest pause between two attempts to claim the hosts, in milliseconds. */
const BACKOFF_MS = 1000;

/** What a new history needs. */
export interface StoredClaims extends StoredHosts {
  /** Set while the run has its hosts. */
  readonly term?: Term | undefined;
  readonly orders: number;
}

interface Term {
  /** When the last round of claims began. */
  readonly since: number;
  readonly seconds: number;
}

type Refusal = NonNullable<ClaimResult['refused']>;

/** The claims of a run. */
export class RunClaims {
  readonly #submission: Submission;
  readonly #outline: Outline;
  readonly #hosts: ClaimedHosts;
  readonly #requests = new Map<string, ChangeRequest>();
  readonly #permits = new Map<string, Permit>();
  /** The running parts that began before the claims. */
  readonly #early = new Map<number, CancellationScope>();
  readonly #firstOrder: number;
  #orders: number;
  #term: Term | undefined;
  #mayHaveClaims: boolean;
  #isPermitting = false;
  /** How long the workers needed for the last round. */
  #roundMs = 0;

  constructor(submission: Submission, outline: Outline, stored?: StoredClaims) {
    this.#submission = submission;
    this.#outline = outline;
    this.#hosts = new ClaimedHosts(outline, stored);
    this.#term = stored?.term;
    this.#mayHaveClaims = stored?.term !== undefined;
    this.#orders = this.#firstOrder = stored?.orders ?? 0;
    setHandler(defineSignal<[ChangeRequest]>(PERMIT), (request) => {
      this.#requests.set(request.id, request);
      this.#permit();
    });
    setHandler(defineQuery<Permit | undefined, [string]>(PERMIT), (id) => this.#permits.get(id));
  }

  get stored(): StoredClaims {
    return { ...this.#hosts.stored, term: this.#term, orders: this.#orders };
  }

  /**
   * Serves the parts that `work` starts, and cancels them if they must not change a host.
   * @returns a host that another run has changed before the first change of this one, which must then start again
   */
  async during(work: () => Promise<void>): Promise<string | undefined> {
    const [working, keeping] = [new CancellationScope(), new CancellationScope()];
    this.#requests.clear();
    const kept = keeping.run(() => this.#keep());
    const ended = Promise.allSettled([kept]);
    let isStopped = false;
    void ended.then(() => {
      isStopped = true;
      this.#isPermitting = false;
      working.cancel();
    });
    try {
      return void (await working.run(work));
    } catch (thrown) {
      if (!isStopped || !isCancellation(thrown) || CancellationScope.current().consideredCancelled)
        throw thrown;
    } finally {
      keeping.cancel();
      await ended;
    }
    const { host, waits } = await kept;
    if (!waits) return host;
    await this.#outlast(host);
    this.#hosts.forget();
    return host;
  }

  /** Runs a part, and runs it again if it has read a host before another run changed it. */
  async part(
    hosts: readonly string[],
    next: (claims: Part['claims']) => Part,
    run: (part: Part) => Promise<PartResult>,
  ): Promise<PartResult> {
    for (;;) {
      const isEarly = this.#term === undefined;
      const part = next(isEarly ? 'none' : 'all');
      const scope = new CancellationScope();
      if (isEarly) this.#early.set(part.number, scope);
      const result = await scope
        .run(() => run(part))
        .catch((thrown: unknown) => {
          const isOutdated = scope.consideredCancelled && !CancellationScope.current().consideredCancelled;
          if (!isOutdated || !isCancellation(thrown)) throw thrown;
        })
        .finally(() => this.#early.delete(part.number));
      if (!result || (this.#isPermitting && this.#hosts.changedSince(result.stamps))) continue;
      if (this.#term === undefined) this.#hosts.noteSeen(result.stamps);
      this.#hosts.notePart(hosts, result);
      return result;
    }
  }

  /** The claims in a zone without a worker are left to expire. */
  async release(): Promise<void> {
    if (!this.#mayHaveClaims) return;
    const release = (queue: string, order: ClaimOrder) =>
      control(this.#submission, queue, (on) => on.tsPlayClaims(order)).catch(() => ({}));
    await CancellationScope.nonCancellable(() => this.#forAll('release', 0, release));
    this.#mayHaveClaims = false;
  }

  /** Ends only if the parts must stop. */
  async #keep(): Promise<Refusal> {
    if (this.#term === undefined) await condition(() => this.#requests.size > 0);
    const conflict = this.#term === undefined && (await this.#claim());
    if (conflict) return conflict;
    this.#isPermitting = true;
    for (;;) {
      this.#permit();
      const { since = 0, seconds = 0 } = this.#term ?? {};
      await sleep(Math.max(1, since + (seconds * 1000) / 3 - Date.now()));
      this.#hosts.noteClaimed((await this.#round('renew')).stamps, true);
    }
  }

  async #claim(): Promise<Refusal | undefined> {
    for (;;) {
      this.#mayHaveClaims = true;
      const { refused, stamps } = await this.#round('claim');
      if (refused === undefined) {
        for (const { seen } of this.#requests.values()) this.#hosts.noteSeen(seen);
        const host = this.#hosts.noteClaimed(stamps, false);
        return host === undefined ? undefined : { host, waits: false };
      }
      await this.release();
      if (refused.waits) return refused;
      // The other run may be giving up too. The last one to look wins.
      await this.#outlast(refused.host);
      await sleep(1 + Math.random() * BACKOFF_MS);
    }
  }

  /** @throws if the run may not wait as long as another run has the host */
  async #outlast(host: string): Promise<void> {
    await orderClaims(this.#submission, this.#hosts.queueOf(host), this.#order('wait', [host], 0));
  }

  async #round(kind: 'claim' | 'renew'): Promise<{ refused: Refusal | undefined; stamps: Stamps }> {
    const usual = claimSeconds(this.#outline.hosts.length, this.#submission.workerTimeout);
    const factor = 2 ** Math.floor((this.#orders - this.#firstOrder) / DOUBLING);
    const term = {
      since: Date.now(),
      seconds: Math.ceil(Math.max(usual * factor, (3 * this.#roundMs) / 1000)),
    };
    const results = await this.#forAll(kind, term.seconds, (queue, order) =>
      orderClaims(this.#submission, queue, order),
    );
    const refusals = results.flatMap(({ refused }) => refused ?? []);
    const total = results.reduce((sum, { durationMs = 0 }) => sum + durationMs, 0);
    this.#roundMs = total / Math.max(1, Math.min(WINDOW, results.length));
    if (refusals.length === 0) this.#term = term;
    return {
      refused: refusals.find(({ waits }) => !waits) ?? refusals[0],
      stamps: Object.assign({}, ...results.map(({ stamps }) => stamps)),
    };
  }

  /** Calls an activity for each group of hosts, until one is refused or fails. */
  async #forAll(
    kind: ClaimOrder['kind'],
    seconds: number,
    call: (queue: string, order: ClaimOrder) => Promise<ClaimResult>,
  ): Promise<readonly ClaimResult[]> {
    const groups = this.#hosts.groups();
    const results: ClaimResult[] = [];
    const work = async () => {
      for (
        let group = groups.shift();
        group && !results.some(({ refused }) => refused);
        group = groups.shift()
      )
        results.push(await call(group.queue, this.#order(kind, group.hosts, seconds)));
    };
    const scope = new CancellationScope();
    const errors: unknown[] = [];
    const fail = (thrown: unknown) => {
      errors.push(thrown);
      scope.cancel();
    };
    await scope.run(() => Promise.all(Array.from({ length: WINDOW }, () => work().catch(fail))));
    if (errors.length > 0) throw errors[0];
    return results;
  }

  #order(kind: ClaimOrder['kind'], hosts: readonly string[], seconds: number): ClaimOrder {
    this.#orders += 1;
    const seen = kind === 'renew' && { seen: this.#hosts.stampsOf(hosts) };
    return {
      version: CLAIMS_VERSION,
      ticket: ticketName(this.#outline),
      kind,
      hosts,
      seconds,
      number: -this.#orders,
      ...seen,
    };
  }

  #permit(): void {
    const { since = 0, seconds = 0 } = this.#term ?? {};
    const ms = since + seconds * 1000 * SAFE - Date.now();
    if (!this.#isPermitting || ms <= 0) return;
    for (const { id, part, seen } of this.#requests.values())
      if (this.#hosts.changedSince(seen)) this.#early.get(part)?.cancel();
      else this.#permits.set(id, { ms, seconds });
    this.#requests.clear();
  }
}
