// The activity that claims some hosts of a zone for a run, and renews and releases these claims.

import PQueue from 'p-queue';
import { runScript } from '../../../connection/become/become.ts';
import type { Connection } from '../../../connection/connection.ts';
import { withRemoteUser } from '../../../connection/host-login.ts';
import type { Author, Underway } from '../../../host/lease/apply-record.ts';
import { describeUnderway, isDead, stillUnderway, worthNaming } from '../../../host/lease/busy.ts';
import { releaseScript } from '../../../host/lease/claim.ts';
import { Holdings } from '../../../host/lease/holdings.ts';
import { HostSession } from '../../../host/session.ts';
import type { InventoryHost } from '../../../inventory/inventory.ts';
import { redacting } from '../../../run/emit.ts';
import { becomeUser } from '../../../run/prepare/become.ts';
import { patienceOn } from '../../../run/schedule/hosts/local.ts';
import { hostsByName } from '../../../run/schedule/hosts/shells.ts';
import { Claims, type ClaimsOptions } from '../../../run/schedule/leases/claims.ts';
import { FORKS } from '../../../run/schedule/play-hosts.ts';
import { failedError, type PlayError } from '../../../util/errors.ts';
import { orUndefined } from '../../../util/or-undefined.ts';
import { runRedactor } from '../../../util/secrets/redact.ts';
import { type ClaimOrder, type ClaimResult, hasNewHash, isSameMachine } from '../claims.ts';
import { type Attempt, handedOver } from './attempt.ts';
import {
  type ClaimingRun,
  claimAuthor,
  claimedStamps,
  claimId,
  isClaimable,
  stampsText,
} from './claim-terms.ts';
import { unwatched } from './environment-reads.ts';
import { Outbox } from './outbox.ts';

/** So often a renewal is tried while it meets other runs, which may only be looking whether the host is free. */
const RENEWALS = 5;

/** Carries out one {@link ClaimOrder}. */
export class ZoneClaims {
  readonly #loaded: ClaimingRun;
  readonly #order: Omit<ClaimOrder, 'ticket'>;
  readonly #attempt: Attempt;
  readonly #author: Author;
  readonly #signal: AbortSignal;
  readonly #dead: Underway[] = [];
  /** The logins that the plays use, by host. */
  readonly #logins: ReadonlyMap<string, readonly InventoryHost[]>;

  constructor(loaded: ClaimingRun, order: Omit<ClaimOrder, 'ticket'>, attempt: Attempt) {
    this.#loaded = loaded;
    this.#order = order;
    this.#attempt = attempt;
    this.#author = claimAuthor(loaded, attempt);
    // A release is short, and also follows a cancellation.
    this.#signal = AbortSignal.any(order.kind === 'release' ? [] : [attempt.signal, attempt.handover]);
    this.#logins = new Map(order.hosts.map((name) => [name, loginsOf(name, loaded)]));
  }

  /** @throws PlayError `failed` if the run must end because of another one */
  async run(): Promise<ClaimResult> {
    const started = performance.now();
    const hosts = [...this.#logins.values()].flatMap(([first]) => first ?? []);
    const result = await this.#do(hosts).finally(() => {
      if (this.#signal.aborted) throw handedOver();
    });
    return { ...result, durationMs: Math.round(performance.now() - started) };
  }

  async #do(hosts: readonly InventoryHost[]): Promise<ClaimResult | undefined> {
    const { kind } = this.#order;
    if (kind === 'claim') return this.#claim(hosts);
    if (kind === 'renew') return this.#renew(hosts);
    const work = (host: InventoryHost) => (kind === 'wait' ? this.#wait(host) : this.#release(host));
    await new PQueue({ concurrency: this.#forks }).addAll(hosts.map((host) => () => work(host)));
    return undefined;
  }

  async #claim(hosts: readonly InventoryHost[]): Promise<ClaimResult> {
    const { stamps, refusals } = await this.#take(hosts);
    const all = refusals.map(({ host }) => ({ host: host.name, waits: this.#waitsFor(host) }));
    const refused = all.find(({ waits }) => !waits) ?? all[0];
    return refused ? { refused } : { stamps };
  }

  async #renew(all: readonly InventoryHost[]): Promise<ClaimResult> {
    const seen = new Map(Object.entries(this.#order.seen ?? {}));
    const stamps = new Map<string, string>();
    let hosts = all.filter((host) => {
      const here = stampsText(host, [], this.#author.run);
      return isSameMachine(seen.get(host.name) ?? here, here);
    });
    for (let tries = 1; hosts.length > 0; tries += 1) {
      const taken = await this.#take(hosts);
      for (const [host, now] of Object.entries(taken.stamps)) {
        if (hasNewHash(seen.get(host), now)) throw hostLost(host);
        stamps.set(host, now);
      }
      const [refusal] = taken.refusals;
      if (refusal === undefined) break;
      if (!(await this.#outlast(refusal.host, refusal.found, false)) || tries === RENEWALS)
        throw hostLost(refusal.host.name, refusal.found);
      hosts = hosts.filter(({ name }) => !stamps.has(name));
    }
    return { stamps: Object.fromEntries([...stamps].filter(([host]) => !seen.has(host))) };
  }

  /** Waits until a host is free, and leaves it free. */
  async #wait(host: InventoryHost): Promise<void> {
    const outbox = new Outbox(
      this.#attempt,
      { number: this.#order.number, share: 1 },
      this.#loaded.ticket.key,
    );
    const emit = redacting((event) => outbox.add(event), runRedactor());
    const claims = this.#claims();
    const shown = new Set<string>();
    try {
      while (!this.#signal.aborted) {
        const [answer] = (await claims.take([{ host }])).values();
        if (answer === undefined || 'pid' in answer) return;
        const found = answer.others;
        this.#dead.push(...found.filter(isDead));
        const onWait = (text: string) => {
          if (found.some(({ run }) => !shown.has(run)))
            emit({ type: 'warning', code: 'host-lease', host: host.name, text });
          for (const { run } of found) shown.add(run);
        };
        if (!(await this.#outlast(host, found, this.#waitsFor(host), onWait)))
          throw stillUnderway(host.name, found, 'nothing');
      }
    } finally {
      await claims.close();
      const chunk = await outbox.close();
      if (chunk) await outbox.send(chunk);
    }
  }

  async #release(host: InventoryHost): Promise<void> {
    const logins = this.#logins.get(host.name) ?? [];
    const script = releaseScript(claimId(this.#loaded, this.#attempt));
    for (const login of logins) {
      // The run may have closed the login that has started a claim.
      const root =
        logins.length > 1 ? orUndefined(() => becomeUser(login, 'root', this.#loaded.prepared)) : undefined;
      const connection = await this.#open(login, this.#signal).catch(() => undefined);
      if (connection === undefined) continue;
      for (const user of new Set([undefined, root]))
        await runScript(connection, user, script).catch(() => {});
      await connection.close().catch(() => {});
    }
  }

  async #take(hosts: readonly InventoryHost[]) {
    const { run } = this.#author;
    const claims = this.#claims({ id: claimId(this.#loaded, this.#attempt), seconds: this.#order.seconds });
    const stamps: [string, string][] = [];
    const refusals: { host: InventoryHost; found: readonly Underway[] }[] = [];
    for (let left = hosts; left.length > 0 && refusals.length === 0;) {
      const known = this.#dead.length;
      const answered = new Set<InventoryHost>();
      for (const [{ host }, answer] of await claims.take(left.map((host) => ({ host })))) {
        const found = answer && 'others' in answer ? answer.others : [];
        // The claims of a crashed run on this machine don't count.
        const dead = found.filter(
          (each) => isDead(each) && !this.#dead.slice(0, known).some(({ run }) => run === each.run),
        );
        this.#dead.push(...dead);
        if (dead.length > 0) continue;
        answered.add(host);
        if (answer && 'pid' in answer) stamps.push([host.name, claimedStamps(host, answer, run)]);
        else if (answer) refusals.push({ host, found });
      }
      left = this.#dead.length > known ? left.filter((host) => !answered.has(host)) : [];
    }
    return { stamps: Object.fromEntries(stamps), refusals };
  }

  /** @returns false if the other runs stay for longer than this one waits */
  async #outlast(
    host: InventoryHost,
    found: readonly Underway[],
    waits: boolean,
    onWait?: (text: string) => void,
  ): Promise<boolean> {
    const options = { signal: this.#signal, author: this.#author, onWait };
    const hasEnded = await this.#claims().visit({ host }, false, (connection) => {
      const patience = waits ? 'wait' : 'refuse';
      const session = new HostSession(host.name, connection, runRedactor(), { ...options, patience });
      return session.outlast(found).finally(() => session.end());
    });
    return hasEnded !== false;
  }

  #waitsFor(host: InventoryHost): boolean {
    return patienceOn(host, this.#loaded.prepared.options) !== 'refuse';
  }

  #claims(lasting?: ClaimsOptions['lasting']): Claims {
    return new Claims({
      lasting,
      // The stamps of earlier activities come with the order.
      holdings: new Holdings(),
      forks: this.#forks,
      signal: this.#signal,
      dead: this.#dead,
      authorOn: () => this.#author,
      loggedIn: async () => undefined,
      connect: (host, signal) =>
        (this.#logins.get(host.name) ?? [])
          .slice(1)
          .reduce((tried, login) => tried.catch(() => this.#open(login, signal)), this.#open(host, signal)),
    });
  }

  async #open(login: InventoryHost, signal: AbortSignal | undefined): Promise<Connection> {
    return unwatched(() => this.#loaded.prepared.connections.route(login).open(signal));
  }

  get #forks(): number {
    return this.#loaded.prepared.options.forks ?? FORKS;
  }
}

function loginsOf(name: string, { prepared }: ClaimingRun): readonly InventoryHost[] {
  const listed = prepared.options.inventory.hosts.get(name);
  if (listed === undefined || !isClaimable(listed, prepared)) return [];
  const own = prepared.plays.flatMap((planned) => hostsByName(planned).get(name) ?? []);
  const all =
    own.length > 0 ? own : prepared.plays.map(({ play }) => withRemoteUser(listed, play.remoteUser));
  return [...new Map(all.map((login) => [login.loginId, login])).values()];
}

function hostLost(host: string, found: readonly Underway[] = []): PlayError {
  return failedError(
    `another run has taken ${host} while no worker renewed the lease of this run, so this run makes no further change`,
    {
      code: 'locked',
      why: worthNaming(found).map(describeUnderway).join('\n') || undefined,
      next: 'check what the other run has changed, then run the playbook again',
    },
  );
}
