// Before its first change, a run claims all hosts that it may change, or none. It waits only while it has none, so runs can't
// block each other. It gives up only for a run that it still sees after releasing its own claims, so the last one to look wins.
import { setTimeout as sleep } from 'node:timers/promises';
import { type Applicant, type Shared, Waited } from '../../../host/changes.ts';
import type { EntryTerms, Underway } from '../../../host/lease/apply-record.ts';
import { isDead, mutualWait, type Patience } from '../../../host/lease/busy.ts';
import { Holdings } from '../../../host/lease/holdings.ts';
import { hasNewStamp } from '../../../host/lease/stamps.ts';
import { HostSession } from '../../../host/session.ts';
import { interrupted, type PayloadResult } from '../../../host/shell.ts';
import type { InventoryHost } from '../../../inventory/inventory.ts';
import { orAborted } from '../../../util/abort.ts';
import { codeOf, type PlayError } from '../../../util/errors.ts';
import type { Redactor } from '../../../util/secrets/redact.ts';
import { Claims, type ClaimsOptions, type Target } from './claims.ts';

/** How often a run that has hosts and waits for another one looks whether its holder waits too, in seconds. */
const ROUND_SECONDS = 2;
/** The longest pause between two attempts, as a multiple of the duration of an attempt. */
const MAX_BACKOFF = 8;

export interface AdmissionOptions extends Omit<ClaimsOptions, 'dead' | 'isWaiting' | 'holdings'> {
  /** Whether other processes make changes of the run too. */
  readonly isPart?: boolean | undefined;
  /** Ends the run. */
  readonly stop?: ((error: PlayError) => void) | undefined;
  readonly redactor: Redactor;
  /** What the sessions of each contacted host share. */
  readonly hosts: ReadonlyMap<string, Shared>;
  patienceOn(host: InventoryHost): Patience;
  onWait(host: string, text: string): void;
  /** Discards the probe results of a host. */
  outdate(host: string): void;
}

/** What a run is going to change. */
export interface Scope {
  /** @param first the host of its first change */
  targets(first?: InventoryHost): readonly Target[];
  /** Stops the run so that it starts again, if that is possible. @param host another run has changed it since the first probe */
  restart?: ((host: string) => void) | undefined;
}

/** The attempts to claim some hosts. */
interface Taking {
  /** They come before the run's first change or after it, or only look whether the hosts are free. */
  readonly purpose: 'first' | 'late' | 'look';
  /** Resolves to whether probe results were discarded. */
  done?: Promise<boolean>;
  isOver: boolean;
  readonly waitsUntil: number | undefined;
  /** What has refused the last attempt, by host. */
  blocked: ReadonlyMap<string, readonly Underway[]>;
  /** The changes that wait. Each follows the other runs on its host. */
  readonly followers: Set<() => Promise<void>>;
  isRelayed?: boolean;
  /** A host that another run has changed since its first probe. */
  changed?: string | undefined;
}

/** Decides when a run may change a host. */
export class Admission {
  readonly holdings: Holdings;
  readonly #options: AdmissionOptions & Pick<ClaimsOptions, 'holdings'>;
  readonly #claims: Claims;
  readonly #dead: Underway[] = [];
  #scope: Scope | undefined;
  #targets: readonly Target[] | undefined;
  /** The claims before the first change. If they fail, so does every change. */
  #first: Taking | undefined;
  /** By host, the claims after it: for a host that was unknown or unreachable before, or whose lease was lost. */
  readonly #late = new Map<string, Taking>();
  /** The changes that were sent before any claim, because the run has only one host. */
  readonly #unclaimed = new Set<Promise<unknown>>();
  /** The changes that have not ended. */
  readonly #sending = new Set<Promise<unknown>>();
  /** After a takeover: resolves when the run is stopped. */
  #stopping: Promise<void> | undefined;
  /** The hosts with a lease. */
  readonly #leased = new Map<string, Target>();
  readonly #closed = new AbortController();
  readonly #signal: AbortSignal;

  constructor(options: AdmissionOptions) {
    this.#signal = AbortSignal.any([this.#closed.signal, options.signal ?? this.#closed.signal]);
    this.holdings = new Holdings(options.isPart);
    this.holdings.signal.addEventListener('abort', () => {
      if (!this.#signal.aborted) this.#stopping = this.#stop();
    });
    this.#options = { ...options, signal: this.#signal, holdings: this.holdings };
    this.#claims = new Claims({ ...this.#options, dead: this.#dead });
  }

  /** Call it before the first probe. Without it, the run takes each host by itself. */
  expect(scope: Scope): void {
    this.#scope = scope;
    this.#forgetStamps();
  }

  /** Claims all hosts now. A refusal is reported by the first change. */
  async claimNow(): Promise<void> {
    await this.claim().catch(() => this.#signal.throwIfAborted());
  }

  /** Claims all hosts, once. @returns a host that another run has changed since its first probe @throws PlayError `failed` if another run has one */
  async claim(): Promise<string | undefined> {
    this.#first ??= this.#begin(this.#scope?.targets() ?? [], 'first');
    await this.#first.done;
    return this.#first.changed;
  }

  /**
   * Before the first change, waits until all hosts are free, and leaves them free.
   * @param look probes whether another run has a host
   * @returns whether probe results were discarded @throws PlayError `failed` if another run has a host
   */
  async awaitOthers(look: () => Promise<boolean>): Promise<boolean> {
    if (this.#first || this.#leased.size > 0) return false;
    const hadLease = ({ stamps }: Shared) => stamps?.some((stamp) => stamp.endsWith('+'));
    if (!(await look()) && !this.#options.hosts.values().some(hadLease)) return false;
    const isOutdated = await this.#begin(this.#scope?.targets() ?? [], 'look').done;
    await this.#claims.releaseAll();
    if (isOutdated) this.#forgetStamps();
    return isOutdated === true;
  }

  /** @throws Waited if the host must be probed again, PlayError `failed` if another run has it */
  async admit(target: Target, applicant: Applicant): Promise<PayloadResult> {
    try {
      this.holdings.requireAll();
      return await this.#admit(target, applicant);
    } catch (thrown) {
      // No task may fail before the run is stopped: its `rescue` would begin.
      await this.#stopping;
      const { signal, stop } = this.#options;
      throw this.#stopping && stop && signal ? interrupted(signal) : thrown;
    }
  }

  async #admit(target: Target, applicant: Applicant): Promise<PayloadResult> {
    const { host } = target;
    const { name } = host;
    const isFirst = () => this.#scope !== undefined && !this.#first && this.#leased.size === 0;
    const claimAll = () => {
      const others = this.#targets?.filter((each) => each.host.name !== name) ?? [];
      this.#first = this.#begin([target, ...others], 'first', applicant);
    };
    if (isFirst()) this.#targets ??= this.#scope?.targets(host);
    if (isFirst() && this.#targets?.some((each) => each.host.name !== name)) claimAll();
    if (this.#first) await this.#await(this.#first, name, applicant);
    const seen = isFirst() ? this.#options.hosts.get(name)?.stamps : undefined;
    const sending = this.#send(target, applicant, seen);
    if (isFirst()) this.#unclaimed.add(sending);
    this.#sending.add(sending);
    const sent = await sending.finally(() => this.#sending.delete(sending));
    if (!Array.isArray(sent)) return sent;
    await applicant.join(sent);
    for (const each of this.#unclaimed) await each.catch(() => {});
    if (isFirst()) claimAll();
    else if (!this.#unclaimed.has(sending) || !this.#first) {
      const known = this.#late.get(name);
      const taking = known?.isOver === false ? known : this.#begin([target], 'late', applicant);
      this.#late.set(name, taking);
      await this.#await(taking, name, applicant);
    }
    if (this.#first) await this.#await(this.#first, name, applicant);
    // A host may accept no further command.
    if (this.#claims.pidOn(name) === undefined) return applicant.outlast(sent);
    throw new Waited();
  }

  /** Makes a host stay this run's without a connection. @returns false if the connection must stay open */
  async detach(host: InventoryHost): Promise<boolean> {
    const leased = this.#leased.get(host.name);
    if (!leased && this.#claims.pidOn(host.name) === undefined) return true;
    return this.#claims.detach(leased ?? { host });
  }

  /** The stamps of the hosts before their first probe. */
  get stamps(): ReadonlyMap<string, readonly string[]> {
    return new Map(
      [...this.#options.hosts].flatMap(([host, { stamps }]) => (stamps ? [[host, stamps]] : [])),
    );
  }

  /** The hosts that the run has begun to change. */
  get leased(): readonly InventoryHost[] {
    return [...this.#leased.values()].map(({ host }) => host);
  }

  /** For a run that continues in another process: claims these hosts through the connections of this one. */
  async handOver(
    hosts: readonly InventoryHost[],
    terms: Pick<ClaimsOptions, 'lasting' | 'authorOn' | 'signal'>,
  ): Promise<void> {
    await new Claims({ ...this.#options, ...terms }).take(hosts.map((host) => ({ host })));
  }

  async close(): Promise<void> {
    this.#closed.abort();
    await Promise.allSettled([this.#first, ...this.#late.values()].map((taking) => taking?.done));
    await this.#claims.close();
  }

  /** Lets the running changes end first, because half a change is worse than a whole one. */
  async #stop(): Promise<void> {
    this.#closed.abort();
    await Promise.allSettled(this.#sending);
    const { error } = this.holdings;
    if (error) this.#options.stop?.(error);
  }

  #forgetStamps(): void {
    for (const shared of this.#options.hosts.values()) shared.stamps = undefined;
  }

  async #send(target: Target, { send }: Applicant, seen: EntryTerms['seen']): ReturnType<Applicant['send']> {
    const { name } = target.host;
    const sent = await send({ claim: this.#claims.pidOn(name), seen }).catch((thrown: unknown) => {
      if (codeOf(thrown) === 'locked') throw thrown;
      // The change may have begun.
      this.#leased.set(name, target);
      this.holdings.noteChange(name);
      const probed = this.#options.hosts.get(name)?.stamps;
      if (probed) this.holdings.presume(name, probed);
      throw thrown;
    });
    if (Array.isArray(sent)) return sent;
    this.#leased.set(name, target);
    // The lease replaces the claim, because a login has few channels.
    if (this.#claims.pidOn(name) !== undefined) void this.#claims.release(target.host);
    return sent;
  }

  #begin(targets: readonly Target[], purpose: Taking['purpose'], applicant?: Applicant): Taking {
    const { waitsUntil, isRelayed = false } = applicant ?? {};
    const taking: Taking = {
      purpose,
      isOver: false,
      waitsUntil,
      isRelayed,
      blocked: new Map(),
      followers: new Set(),
    };
    const marks = new Claims({ ...this.#options, isWaiting: true });
    taking.done = this.#take(targets, taking, purpose === 'late' ? marks : undefined).finally(async () => {
      await marks.close();
      taking.isOver = true;
    });
    taking.done.catch(() => {});
    return taking;
  }

  async #await(taking: Taking, host: string, { join, signal }: Applicant): Promise<void> {
    if (taking.isOver) return void (await taking.done);
    const followed = Promise.withResolvers<never>();
    let following = Promise.resolve();
    const follow = () => {
      const found = taking.blocked.get(host) ?? [];
      following = following.then(() => join(found));
      return following.catch(followed.reject);
    };
    taking.followers.add(follow);
    void follow();
    try {
      const done = Promise.race([taking.done, followed.promise]);
      const isOutdated = await orAborted(done, signal).catch((thrown: unknown) => {
        throw signal?.aborted ? interrupted(signal) : thrown;
      });
      await following;
      if (isOutdated) throw new Waited();
    } finally {
      taking.followers.delete(follow);
    }
  }

  /** @param marks only after the first change: they tell other runs that this one waits while it has hosts */
  async #take(all: readonly Target[], taking: Taking, marks: Claims | undefined): Promise<boolean> {
    const { hosts, authorOn, patienceOn, outdate } = this.#options;
    const shown = new Set<string>();
    let targets = all;
    for (let attempt = 1; ; attempt += 1) {
      const started = performance.now();
      const answers = await this.#claims.take(targets);
      if (this.#signal.aborted) throw interrupted(this.#signal);
      targets = targets.filter((target) => !answers.has(target) || answers.get(target));
      const refusals = [...answers].flatMap(([target, answer]) =>
        answer && 'others' in answer ? { target, found: answer.others } : [],
      );
      const refusal = refusals.find(({ target }) => patienceOn(target.host) === 'refuse') ?? refusals[0];
      if (refusal === undefined) {
        for (const [{ host }, answer] of taking.purpose === 'look' ? [] : answers)
          if (answer && 'pid' in answer) this.holdings.take(host.name, answer.since);
        const [changed] = [...answers].flatMap(([{ host }, answer]) => {
          const seen = hosts.get(host.name)?.stamps;
          return seen && answer && 'pid' in answer && hasNewStamp(seen, answer.stamps, authorOn(host).run)
            ? host.name
            : [];
        });
        taking.changed = changed;
        const mayRestart =
          !marks && !taking.isRelayed && ![...hosts.values()].some((each) => each.hasFollowed);
        if (changed !== undefined && mayRestart) this.#scope?.restart?.(changed);
        if (this.#signal.aborted) throw interrupted(this.#signal);
        if (changed === undefined && attempt === 1) return false;
        for (const { host } of all) outdate(host.name);
        return true;
      }
      const { target, found } = refusal;
      const duration = performance.now() - started;
      this.#dead.push(...found.filter(isDead));
      if (!marks) await this.#claims.releaseAll();
      else if (found.some((other) => other.isWaiting && this.#isYoungerThan(other, target)))
        throw mutualWait(target.host.name, found);
      else if (attempt === 2) await marks.take(this.#held);
      taking.blocked = new Map(refusals.map((each) => [each.target.host.name, each.found]));
      await Promise.all([...taking.followers].map((follow) => follow()));
      taking.blocked = new Map();
      if ((await this.#outlast(target, found, taking, marks && ROUND_SECONDS, shown)) === false)
        throw this.holdings.refusal(target.host.name, found, !marks && this.#sending.size === 0);
      // Runs that try at the same moment refuse each other.
      await sleep(Math.random() * duration * Math.min(2 ** attempt, MAX_BACKOFF), undefined, {
        signal: this.#signal,
      }).catch(() => {});
    }
  }

  /** @returns false if the run must give up */
  #outlast(
    target: Target,
    found: readonly Underway[],
    { waitsUntil }: Taking,
    roundSeconds: number | undefined,
    shown: Set<string>,
  ): Promise<boolean | undefined> {
    const { host } = target;
    const { redactor, authorOn, patienceOn, onWait, signal } = this.#options;
    const runs = found.map(({ run }) => run);
    return this.#claims.visit(target, false, async (connection, become) => {
      const session = new HostSession(host.name, connection, redactor, {
        become,
        signal,
        author: authorOn(host),
        patience: patienceOn(host),
        onWait(text) {
          if (runs.some((run) => !shown.has(run))) onWait(host.name, text);
          for (const run of runs) shown.add(run);
        },
      });
      const outlasting = session.outlast(found, { waitsUntil, roundSeconds });
      return outlasting
        .catch((thrown: unknown) => signal?.aborted || Promise.reject(thrown))
        .finally(() => session.end());
    });
  }

  get #held(): readonly Target[] {
    const claimed = this.#targets?.filter(({ host }) => this.#claims.pidOn(host.name) !== undefined) ?? [];
    return [...this.#leased.values(), ...claimed.filter(({ host }) => !this.#leased.has(host.name))];
  }

  #isYoungerThan({ since, run }: Underway, { host }: Target): boolean {
    const own = this.#options.authorOn(host);
    return own.since + own.run > since + run;
  }
}
