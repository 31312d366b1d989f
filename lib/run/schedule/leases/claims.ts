import { setTimeout as sleep } from 'node:timers/promises';
import PQueue from 'p-queue';
import { runScript } from '../../../connection/become/become.ts';
import type { BecomeUser } from '../../../connection/become/become-user.ts';
import type { Connection } from '../../../connection/connection.ts';
import { type Held, HostCommands } from '../../../host/commands.ts';
import type { Author } from '../../../host/lease/apply-record.ts';
import {
  type ClaimAnswer,
  type ClaimTerms,
  claimScript,
  readClaim,
  readTakeover,
  releaseScript,
} from '../../../host/lease/claim.ts';
import type { Holdings } from '../../../host/lease/holdings.ts';
import type { InventoryHost } from '../../../inventory/inventory.ts';
import { onAbort, orAborted } from '../../../util/abort.ts';
import { randomHex } from '../../../util/random-hex.ts';
import { connectingAhead } from '../hosts/connect-ahead.ts';

/** The most connections that a run opens only for claims. With more such hosts, it keeps none of them open. */
const MAX_OWN = 10;
/** How long a claim lasts without a connection: a base, and a share for each host, because renewing them takes time. */
const SECONDS = { base: 60, perHost: 0.5 };
/** How long a host stays without its claim after a lost connection, and how long a release may take, in milliseconds. */
const RETRY_MS = 2000;
/** Time limit of a login for a release, in milliseconds. */
const RELEASE_MS = 10_000;

/** A host that a run may change. */
export interface Target {
  readonly host: InventoryHost;
  /** Root, if the run uses it there: `hidepid` hides other runs from other users. */
  readonly become?: BecomeUser | undefined;
}

export interface ClaimsOptions extends Pick<ClaimTerms, 'dead' | 'follows' | 'isWaiting'> {
  readonly forks: number;
  readonly holdings: Holdings;
  /** For claims that outlive this process. They need no connection, and the caller renews and releases them. */
  readonly lasting?: { readonly id: string; readonly seconds: number } | undefined;
  readonly signal: AbortSignal | undefined;
  authorOn(host: InventoryHost): Author;
  /** The run's connection to the host, if it is open. @throws if its login has failed */
  loggedIn(host: InventoryHost): Promise<Connection | undefined>;
  /** Opens another one. The run's own login must come later: earlier plays may still rebuild the host. */
  connect(host: InventoryHost, signal?: AbortSignal): Promise<Connection>;
}

interface Claim extends Target {
  readonly id: string;
  readonly pid: number;
  /** Missing if it lasts without a connection. */
  held?: Held | undefined;
}

/** Some claims of a run. Those without a connection are renewed until they are released. */
export class Claims {
  readonly #options: ClaimsOptions;
  readonly #claims = new Map<string, Claim>();
  /** The work on one host happens in order. */
  readonly #turns = new Map<string, PQueue>();
  readonly #own = new Map<string, Connection>();
  readonly #queue: PQueue;
  #seconds = SECONDS.base;
  #timer: NodeJS.Timeout | undefined;

  constructor(options: ClaimsOptions) {
    this.#options = options;
    this.#queue = new PQueue({ concurrency: Math.min(options.forks, MAX_OWN) });
  }

  pidOn(host: string): number | undefined {
    return this.#claims.get(host)?.pid;
  }

  /** Claims the hosts, and logs in to no further one after a refusal. @returns the answers of those that it has tried */
  async take(targets: readonly Target[]): Promise<ReadonlyMap<Target, ClaimAnswer | undefined>> {
    const { loggedIn, forks, lasting } = this.#options;
    const answers = new Map<Target, ClaimAnswer | undefined>();
    const others = new Map<InventoryHost, Target>();
    const open: Target[] = [];
    for (const target of targets)
      if ((await loggedIn(target.host).catch(() => null)) === undefined) others.set(target.host, target);
      else open.push(target);
    this.#seconds = Math.max(this.#seconds, SECONDS.base + Math.floor(targets.length * SECONDS.perHost));
    const attempts = { pending: 0, succeeded: 0 };
    const begun = new Map<InventoryHost, Promise<void>>();
    let isRefused = false;
    const begin = (target: Target) =>
      begun.getOrInsertComputed(target.host, async () => {
        const isOther = others.has(target.host);
        if (isOther && isRefused) return;
        attempts.pending += Number(isOther);
        const answer = await this.#inTurn(target, () =>
          this.#claim(target, lasting !== undefined || (isOther && others.size > MAX_OWN)),
        );
        attempts.pending -= Number(isOther);
        attempts.succeeded += Number(answer !== undefined);
        isRefused ||= answer !== undefined && 'others' in answer;
        answers.set(target, answer);
      });
    const ahead = {
      attempts,
      isContacted: (host: InventoryHost) => begun.has(host),
      connectEarly: (host: InventoryHost) => void begin(others.get(host) ?? { host }),
    };
    const all = Promise.all([
      new PQueue({ concurrency: forks }).addAll(open.map((target) => () => begin(target))),
      this.#queue.addAll([...others.values()].map((target) => () => begin(target))),
    ]);
    await connectingAhead([...others.keys()], ahead, forks, all);
    return answers;
  }

  /** Gives a host that the run has a claim that outlives its connection. @returns whether the host has confirmed it */
  async detach(target: Target): Promise<boolean> {
    const claim = () => this.#claim(this.#claims.get(target.host.name) ?? target, true);
    return 'pid' in ((await this.#inTurn(target, claim)) ?? {});
  }

  /** Ends the claim of a host, if it has one. */
  release(host: InventoryHost): Promise<void> {
    return this.#inTurn({ host }, async () => {
      const claim = this.#claims.get(host.name);
      if (claim === undefined) return;
      this.#claims.delete(host.name);
      if (claim.held) return end(claim.held);
      await this.visit(claim, false, async (connection, become) => {
        await runScript(connection, become, releaseScript(claim.id));
        return true;
      });
    });
  }

  async releaseAll(): Promise<void> {
    clearInterval(this.#timer);
    this.#timer = undefined;
    await Promise.all([...this.#turns.values()].map((turns) => turns.onIdle()));
    await Promise.all(
      [...this.#claims.values()].map(({ host, held }) =>
        held ? this.release(host) : this.#queue.add(() => this.release(host), { priority: 1 }),
      ),
    );
  }

  async close(): Promise<void> {
    await this.releaseAll();
    clearInterval(this.#timer);
    await Promise.allSettled([...this.#own.values()].map((connection) => connection.close()));
  }

  /**
   * Does some work on a host: through an open connection, or else through a new one as the login user.
   * @param keeps whether a new connection stays open
   * @returns undefined if the work has no result. The play that needs the host reports why.
   */
  async visit<T>(
    { host, become }: Target,
    keeps: boolean,
    work: (connection: Connection, become: BecomeUser | undefined) => Promise<T | undefined>,
  ): Promise<T | undefined> {
    const { loggedIn, connect, signal } = this.#options;
    const attempt = (connection: Connection | undefined, user?: BecomeUser) =>
      connection && work(connection, user).catch(() => undefined);
    const common = await loggedIn(host).catch(() => null);
    if (common === null) return undefined;
    const known = (await attempt(common, become)) ?? (await attempt(this.#own.get(host.name)));
    if (known !== undefined) return known;
    // After the run's end, only releases are left.
    const own = await connect(host, signal?.aborted ? AbortSignal.timeout(RELEASE_MS) : signal).catch(
      () => undefined,
    );
    const result = await attempt(own);
    const unused = keeps && own ? this.#own.get(host.name) : own;
    if (keeps && own) this.#own.set(host.name, own);
    await unused?.close().catch(() => {});
    return result;
  }

  #inTurn<T>({ host }: Target, work: () => Promise<T>): Promise<T> {
    return this.#turns.getOrInsertComputed(host.name, () => new PQueue({ concurrency: 1 })).add(work);
  }

  async #claim(target: Target, isDetached: boolean): Promise<ClaimAnswer | undefined> {
    const { authorOn, signal, dead, follows, isWaiting, holdings, lasting } = this.#options;
    const { host } = target;
    const earlier = this.#claims.get(host.name);
    const id = lasting?.id ?? earlier?.id ?? randomHex(6);
    const seconds = isDetached ? (lasting?.seconds ?? this.#seconds) : undefined;
    const script = claimScript(authorOn(host), {
      id,
      claim: earlier?.pid,
      seconds,
      dead,
      follows,
      isWaiting,
      since: holdings.since(host.name),
    });
    if (signal?.aborted) return undefined;
    const result = await this.visit(target, !isDetached, async (connection, become) => {
      // An answered claim ends with its release, not with the signal.
      const unanswered = new AbortController();
      const forget = onAbort([signal], (reason) => unanswered.abort(reason));
      const held = await new HostCommands(connection, become, unanswered.signal).hold(script).finally(forget);
      const [answer, taken] = [readClaim(held.line), readTakeover(held.line)];
      if (taken !== undefined) holdings.lose(host.name, taken);
      if (answer === undefined || isDetached || 'others' in answer) await end(held);
      // A mock host answers nothing.
      if (answer === undefined && (await Promise.race([held.ended, undefined])) !== undefined)
        return undefined;
      return { answer, held, become };
    });
    if (result?.answer === undefined || 'others' in result.answer) return result?.answer;
    if (lasting) return result.answer;
    const held = isDetached ? undefined : result.held;
    const claim = { host, become: result.become ?? earlier?.become, id, pid: result.answer.pid, held };
    this.#claims.set(host.name, claim);
    if (earlier?.held) await end(earlier.held);
    this.#timer ??= setInterval(() => this.#renewAll(), (this.#seconds * 1000) / 3).unref();
    void held?.ended.then(async () => {
      if (this.#claims.get(host.name) !== claim) return;
      // The host may not know that the connection is lost.
      claim.held = undefined;
      await sleep(RETRY_MS, undefined, { ref: false });
      await this.#queue.add(() => this.#renew(claim));
    });
    return result.answer;
  }

  #renewAll(): void {
    if (this.#queue.size > 0) return;
    for (const claim of this.#claims.values())
      if (!claim.held) void this.#queue.add(() => this.#renew(claim));
  }

  #renew(claim: Claim): Promise<unknown> {
    return this.#inTurn(
      claim,
      async () => this.#claims.get(claim.host.name) === claim && this.#claim(claim, true),
    );
  }
}

async function end(held: Held): Promise<void> {
  held.release();
  await orAborted(held.ended, AbortSignal.timeout(RETRY_MS)).catch(() => {});
}
