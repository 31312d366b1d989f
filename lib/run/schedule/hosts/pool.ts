import type { BecomeUser } from '../../../connection/become/become-user.ts';
import type { LoginWait } from '../../../connection/definition.ts';
import { RENEW_SECONDS, RenewableConnection } from '../../../connection/renewable.ts';
import type { Epoch } from '../../../host/answer-cache.ts';
import { newShared, type Shared } from '../../../host/changes.ts';
import type { Author } from '../../../host/lease/apply-record.ts';
import type { OnScript } from '../../../host/payloads.ts';
import { HostSession } from '../../../host/session.ts';
import type { InventoryHost } from '../../../inventory/inventory.ts';
import type { Listener } from '../../../model/results/events.ts';
import { orAborted } from '../../../util/abort.ts';
import { asPlayError, type PlayError, unreachableError } from '../../../util/errors.ts';
import { recordPrintedOutput } from '../../../util/secrets/printed-output.ts';
import type { Redactor } from '../../../util/secrets/redact.ts';
import type { Secret } from '../../../util/secrets/secret.ts';
import type { Connect, RunOptions } from '../../options.ts';
import { isPosixOnly } from '../../prepare/posix-controller.ts';
import { Admission, type AdmissionOptions } from '../leases/admission.ts';
import { withoutContent } from './file-content.ts';
import { firstLogin } from './first-login.ts';
import { patienceOn, projectOn } from './local.ts';
import { OrphanedHandlers } from './orphaned-handlers.ts';
import type { SessionHooks } from './session-hooks.ts';
import { joinNotices, oneByOne } from './session-hooks.ts';

/**
 * The most shells of a host for branches of `parallel`; further branches share them. A login has 8 channels. The common
 * shells, the lock and uploads need the others.
 */
const BRANCH_SHELLS = 4;

export type OnOpening = (session: HostSession) => void;

export interface PoolOptions extends Pick<AdmissionOptions, 'stop' | 'isPart'> {
  /** What the features add to a session of a host. */
  readonly sessionHooks?: (host: string) => readonly SessionHooks[];
  readonly connect: Connect;
  /** How long to retry the first login to a host. */
  readonly loginWait?: (host: InventoryHost) => Promise<LoginWait | undefined>;
  readonly emit: Listener;
  readonly redactor: Redactor;
  readonly author: Author;
  /** How many hosts are claimed at the same time. */
  readonly forks?: number;
  readonly playbookFolder?: string | undefined;
  readonly sudoPassword?: (host: InventoryHost) => Secret | undefined;
  readonly run: Pick<
    RunOptions,
    | 'undo'
    | 'tags'
    | 'skipTags'
    | 'signal'
    | 'scripts'
    | 'reconnectSeconds'
    | 'wait'
    | 'follow'
    | 'connect'
    | 'waitForLogin'
  >;
}

/** The connections of a run: one for each login of each host, opened when first needed, with one session for each user. */
export class Pool {
  /** How many hosts are being connected, and how many were connected so far. */
  readonly attempts = { pending: 0, succeeded: 0 };
  readonly orphans = new OrphanedHandlers();
  readonly admission: Admission;
  /** By host: whether the play can continue without the login, so that the run need not wait for it yet. */
  readonly skipsWait = new Map<string, () => Promise<boolean>>();
  /** The hosts whose login the run has replaced or closed, so that it could not be repeated. */
  readonly lastLogins = new Set<string>();
  readonly #deferred = new Set<string>();
  /** By login: the wait that a running task has asked for. */
  readonly #waits = new Map<string, LoginWait>();
  readonly #options: PoolOptions;
  readonly #connections = new Map<string, Promise<RenewableConnection>>();
  readonly #sessions = new Map<string, Promise<HostSession>>();
  /** The open connections, by host name. */
  readonly #logins = new Map<string, RenewableConnection[]>();
  /** For each login that has failed: the host's counter of changes at that time. */
  readonly #failed = new Map<string, number>();
  readonly #opened = new Map<string, readonly HostSession[]>();
  /** The hosts that have a session, or are getting one, and what their sessions share. */
  readonly #used = new Map<string, Shared>();
  /** The branches that have needed a shell, by host. */
  readonly #branches = new Map<string, string[]>();
  /** Other ways to hosts, for a connection that can't be opened again. */
  readonly #detours = new Map<string, InventoryHost>();
  /** The sessions of {@link Pool.anew}. */
  readonly #extra: HostSession[] = [];
  /** By host: how often another process of the run may have changed it. */
  readonly #externalChanges = new Map<string, number>();
  /** The hosts that may be restarting as planned. */
  readonly #restarts = new Set<{ readonly host: string }>();
  readonly #epoch: Epoch = { value: 0 };

  constructor(options: PoolOptions) {
    this.#options = options;
    const { redactor, emit, connect, run, forks = 1, stop, isPart } = options;
    this.admission = new Admission({
      redactor,
      forks,
      stop,
      isPart,
      signal: run.signal,
      follows: run.follow,
      hosts: this.#used,
      authorOn: (host) => this.#authorOn(host),
      patienceOn: (host) => patienceOn(host, run),
      // A login that is still pending loses the race.
      loggedIn: async (host) => {
        const connection = await Promise.race([this.#connections.get(loginKey(host)), undefined]);
        return connection?.isSuspended ? undefined : connection;
      },
      connect,
      onWait: (host, text) => emit({ type: 'warning', code: 'host-lease', host, text }),
      outdate: (host) => this.outdate(host),
    });
  }

  /**
   * @param branch a branch of `parallel` that needs its own shell
   * @param onOpening may start a command in the round trips that open the shell; not called if a feature must come first
   * @throws PlayError `unreachable`
   */
  session(
    host: InventoryHost,
    become: BecomeUser | undefined,
    branch = '',
    onOpening?: OnOpening,
  ): Promise<HostSession> {
    // A change through another login may have created the user.
    if (this.#failed.get(loginKey(host)) !== this.changes(host.name)) this.allowRetry(host);
    const key = `${loginKey(host)}${become?.user ?? ''}\n${branch && this.#shellNumber(host, branch)}`;
    return this.#sessions.getOrInsertComputed(key, () => this.#open(host, become, onOpening));
  }

  /** If this login has failed, makes the next session try it again. */
  allowRetry(host: InventoryHost): void {
    const login = loginKey(host);
    if (!this.#failed.delete(login)) return;
    this.#connections.delete(login);
    for (const key of this.#sessions.keys()) if (key.startsWith(login)) this.#sessions.delete(key);
  }

  /** Logs in. If this is the host's first login, it is retried for this long, or until the signal aborts. */
  async logIn(host: InventoryHost, seconds: number, signal: AbortSignal): Promise<void> {
    const wait = { seconds, attempts: 1 };
    this.#waits.set(loginKey(host), wait);
    await orAborted(this.#connection(host), signal).finally(() => {
      wait.seconds = 0;
      this.#waits.delete(loginKey(host));
    });
  }

  /** Repeats a failed login when a task needs it. */
  defer(host: InventoryHost): void {
    this.#deferred.add(host.name);
    this.allowRetry(host);
  }

  /** Whether the host's login was deferred, and has not succeeded since. */
  isDeferred(host: string): boolean {
    return this.#deferred.has(host);
  }

  /** Makes each session of a host log in again before its next payload. Leases and locks stay held. */
  reset(host: string): void {
    for (const connection of this.#logins.get(host) ?? []) connection.expire();
    for (const session of this.#opened.get(host) ?? []) session.expire();
  }

  /** Closes the connections to a host until a session needs it again. The run keeps its lease. */
  async disconnect(host: InventoryHost): Promise<void> {
    if (!(await this.admission.detach(host))) return;
    await Promise.allSettled((this.#opened.get(host.name) ?? []).map((session) => session.end()));
    for (const connection of this.#logins.get(host.name) ?? []) connection.suspend();
  }

  /** Reports no lost connection to a host until the returned function is called. */
  expectRestart(host: string): () => void {
    const restart = { host };
    this.#restarts.add(restart);
    this.admission.holdings.expectReboot(host);
    return () => {
      // An idle connection would report its loss only when it is used again.
      if (this.#restarts.delete(restart)) this.reset(host);
    };
  }

  /** A session on a new connection, which shares nothing with the others. @throws PlayError `unreachable` */
  async anew(host: InventoryHost, become: BecomeUser | undefined, seconds: number): Promise<HostSession> {
    const { connect, redactor, run } = this.#options;
    const late = new AbortController();
    const what = `the login timed out after ${seconds} s`;
    const timer = setTimeout(() => late.abort(unreachableError(what)), seconds * 1000);
    const signal = AbortSignal.any([late.signal, run.signal ?? late.signal]);
    const connection = await connect(host, signal).finally(() => clearTimeout(timer));
    const options = { become, author: this.#authorOn(host), signal: run.signal, probeSeconds: seconds };
    const session = new HostSession(host.name, connection, redactor, options);
    this.#extra.push(session);
    await session.open();
    return session;
  }

  /** If the connection to the host with this name is lost and can't be opened again, tries these variables. */
  alsoVia(host: InventoryHost): void {
    this.#detours.set(loginKey(host), host);
  }

  /** Increases whenever the answers of the hosts become invalid. */
  get epoch(): number {
    return this.#epoch.value;
  }

  isContacted(host: InventoryHost): boolean {
    return this.#connections.has(loginKey(host));
  }

  /** Begins to connect to a host. If that fails, its first session gets the error. */
  connectEarly(host: InventoryHost): void {
    this.#connection(host).catch(() => {});
  }

  /** The number of round trips to a host so far. */
  roundTrips(host: string): number {
    return (this.#opened.get(host) ?? []).reduce((sum, { roundTrips }) => sum + roundTrips, 0);
  }

  /** Counter of changes on a host in all its shells; it increases when a change begins and when it ends. */
  changes(host: string): number {
    return (this.#opened.get(host) ?? []).reduce(
      (sum, { changes }) => sum + changes,
      this.#externalChanges.get(host) ?? 0,
    );
  }

  /** Discards the probe results of a host, because another process of the run may have changed it. */
  outdate(host: string): void {
    this.#externalChanges.set(host, (this.#externalChanges.get(host) ?? 0) + 1);
    for (const session of this.#opened.get(host) ?? []) session.outdate();
  }

  /** Whether a change has started on any host. */
  get hasChanged(): boolean {
    return [...this.#opened.keys()].some((host) => this.changes(host) > 0);
  }

  async close(): Promise<void> {
    await this.admission.close();
    // A session removes its files from the host before its connection is closed.
    await Promise.allSettled([...this.#opened.values()].flat().map((session) => session.end()));
    await Promise.allSettled(this.#extra.map((session) => session.close()));
    await Promise.allSettled(
      [...this.#connections.values()].map((connection) => connection.then((c) => c.close())),
    );
  }

  #shellNumber({ name }: InventoryHost, branch: string): number {
    const known = this.#branches.getOrInsertComputed(name, () => []);
    if (!known.includes(branch)) known.push(branch);
    return known.indexOf(branch) % BRANCH_SHELLS;
  }

  /** A host counts as connected when its first shell is open, so that the duration includes everything. */
  async #open(
    host: InventoryHost,
    become: BecomeUser | undefined,
    onOpening?: OnOpening,
  ): Promise<HostSession> {
    const { emit, redactor, sudoPassword, run } = this.#options;
    const first = !this.#used.has(host.name);
    const shared = this.#used.getOrInsertComputed(host.name, newShared);
    const started = performance.now();
    if (first) emit({ type: 'connecting', host: host.name });
    const connection = await this.#connection(host);
    const warn = (code: string) => (text: string) => emit({ type: 'warning', code, host: host.name, text });
    const hooks = this.#options.sessionHooks?.(host.name) ?? [];
    const [opened, beforeLease] = [
      oneByOne(hooks.map((each) => each.opened)),
      oneByOne(hooks.map((each) => each.beforeLease)),
    ];
    const session = new HostSession(host.name, connection, redactor, {
      become,
      sudoPassword: () => sudoPassword?.(host),
      epoch: this.#epoch,
      shared,
      holdings: this.admission.holdings,
      signal: run.signal,
      author: this.#authorOn(host),
      admit: async (applicant) => {
        if (beforeLease) await beforeLease(this.admission);
        return this.admission.admit({ host, become }, applicant);
      },
      onScript: run.scripts ? this.#scriptListener(host.name) : undefined,
      renew: (lost, seconds) => connection.renew(lost, seconds),
      resetConnection: () => this.reset(host.name),
      reconnectSeconds: run.reconnectSeconds ?? RENEW_SECONDS,
      patience: patienceOn(host, run),
      notices: joinNotices([
        this.orphans.notices(host.name),
        ...hooks.flatMap(({ notices }) => notices ?? []),
      ]),
      onWait: warn('host-lease'),
      onSlowQuery: emit,
      isPosixOnly: isPosixOnly(host, run),
      beforeChange: oneByOne(hooks.map((each) => each.beforeChange)),
    });
    const isFirstSession = !this.#opened.has(host.name);
    this.#opened.set(host.name, [...(this.#opened.get(host.name) ?? []), session]);
    if (!opened) onOpening?.(session);
    await session.open();
    const durationMs = Math.round(performance.now() - started);
    if (isFirstSession) emit({ type: 'connected', host: host.name, durationMs });
    await opened?.(session);
    return session;
  }

  #authorOn(host: InventoryHost): Author {
    return { ...this.#options.author, project: projectOn(host, this.#options.playbookFolder) };
  }

  #scriptListener(host: string): OnScript {
    return ({ script, as }, reply) => {
      recordPrintedOutput(reply?.stdout ?? '', 'a script that -vvv shows');
      this.#options.emit({
        type: 'script',
        host,
        ...(as === undefined ? {} : { as }),
        script: withoutContent(script.toString(), script),
        code: reply?.code,
        stdout: withoutContent(reply?.stdout ?? '', script),
        stderr: reply?.stderr ?? '',
      });
    };
  }

  #connection(host: InventoryHost): Promise<RenewableConnection> {
    const known = this.#connections.get(loginKey(host));
    if (known) return known;
    const { connect, emit, run, loginWait } = this.#options;
    const open = (signal = run.signal) =>
      connect(host, signal).catch((error: unknown) => {
        const detour = this.#detours.get(loginKey(host));
        if (detour) return connect(detour, signal);
        throw asPlayError(error, 'unreachable', { host: host.name });
      });
    const onLoss = ({ what }: PlayError) => {
      // Something else may have changed the host meanwhile.
      this.#epoch.value += 1;
      if ([...this.#restarts].some((restart) => restart.host === host.name)) return;
      emit({ type: 'warning', code: 'reconnect', host: host.name, text: `${what}; connecting again` });
    };
    this.attempts.pending += 1;
    const renewal = { open, onLoss, signal: run.signal, seconds: run.reconnectSeconds };
    const opening = firstLogin(open, {
      wait: async () =>
        this.#logins.has(host.name) || (await this.skipsWait.get(host.name)?.())
          ? undefined
          : (this.#waits.get(loginKey(host)) ?? loginWait?.(host)),
      seconds: run.waitForLogin,
      onProgress: (text) => emit({ type: 'warning', code: 'login-wait', host: host.name, text }),
      signal: run.signal,
    })
      .then((first) => {
        const opened = new RenewableConnection(first, renewal);
        this.attempts.succeeded += 1;
        this.#deferred.delete(host.name);
        this.#logins.getOrInsertComputed(host.name, () => []).push(opened);
        return opened;
      })
      .finally(() => {
        this.attempts.pending -= 1;
      });
    opening.catch(() => this.#failed.set(loginKey(host), this.changes(host.name)));
    this.#connections.set(loginKey(host), opening);
    return opening;
  }
}

function loginKey({ name, loginId = '' }: InventoryHost): string {
  return `${name}\n${loginId}\n`;
}
