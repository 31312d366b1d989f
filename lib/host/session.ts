import { posix } from 'node:path';
import { setImmediate as eventLoop } from 'node:timers/promises';
import type { Connection } from '../connection/connection.ts';
import { isLoss } from '../connection/renewable.ts';
import type { OnLine } from '../connection/shell/frame.ts';
import { identifyChange } from '../model/change-identity.ts';
import type { Probe } from '../model/fact.ts';
import type { Redactor } from '../util/secrets/redact.ts';
import { lines, type Script, sh } from '../util/sh.ts';
import type { Reply } from '../util/shell/reply.ts';
import { AnswerCache, type CacheView } from './answer-cache.ts';
import { functionParts, passNotices, segmentParts } from './change-sequence.ts';
import { type ChangeOptions, HostChanges, newShared, Waited, type WaitOptions } from './changes.ts';
import { type Held, HostCommands } from './commands.ts';
import { keepLog } from './lease/apply-log.ts';
import { type Author, makeAuthor, makeRecord, type Underway } from './lease/apply-record.ts';
import { Holdings } from './lease/holdings.ts';
import { type Receipt, unknownOutcome, withReceipt } from './lease/receipt.ts';
import { type Part, SEQUENCE_SECONDS } from './payload.ts';
import { HostPayloads } from './payloads.ts';
import { type PollOptions, poll } from './poll.ts';
import { type Answer, type Cut, cutIn, ProbeSet } from './probe-set.ts';
import type { Applied, ApplyOptions, ExecOptions, RelayOptions, SessionOptions } from './session-options.ts';
import { reportIfSlow } from './slow-query.ts';
import { claimFolder, type Delivery, type UploadFolder } from './upload-folder.ts';

/** Default time limit of one probe set, in seconds. */
export const PROBE_SECONDS = 60;
const APPLY_SECONDS = 600;
/** Other programs have time limits of their own. */
const RELAY_SECONDS = 7 * 24 * 3600;
/** How often the uploads of one apply begin again after a lost connection. */
const MAX_UPLOADS = 10;

/** What steps and tasks use of a host's session. */
export type Shell = Pick<HostSession, 'ask' | 'poll' | 'apply' | 'outdate' | 'download' | 'probeSeconds'> & {
  /** Set if the scripts of this user run in another shell than the others. */
  readonly loginUser?: string;
};

/** A call of {@link HostSession.ask} that waits for its turn. */
interface Request {
  readonly probes: readonly Probe[];
  readonly seconds: number;
  readonly fresh: boolean;
  /** True until its probes were sent. */
  isSpeculative: boolean;
}

/** One host during a run: its connection, its open shell, cached answers and counters. */
export class HostSession {
  readonly name: string;
  /** Time limit of one probe set, in seconds. */
  readonly probeSeconds: number;
  readonly #connection: Connection;
  readonly #commands: HostCommands;
  readonly #payloads: HostPayloads;
  readonly #changes: HostChanges;
  readonly #redactor: Redactor;
  readonly #author: Author;
  readonly #answers: AnswerCache;
  /** The callers that wait for their turn. */
  readonly #waiting = new Set<Request>();
  readonly #options: SessionOptions;
  /** Counter of changes on this host; it increases when a change begins and when it ends. */
  changes = 0;
  #lastReceipt: Receipt | undefined;
  /** The commands that were sent together with the request for the shell, and so cost no round trip. */
  #openingCommands = 0;

  constructor(name: string, connection: Connection, redactor: Redactor, options: SessionOptions = {}) {
    const { become, author = makeAuthor(), patience = 'refuse', shared = newShared() } = options;
    const { holdings = new Holdings() } = options;
    this.name = name;
    this.probeSeconds = options.probeSeconds ?? PROBE_SECONDS;
    this.#options = options;
    this.#answers = new AnswerCache(options.epoch ?? { value: 0 });
    this.#author = author;
    this.#connection = connection;
    this.#redactor = redactor;
    if (become?.password !== undefined) redactor.add(become.password);
    this.#commands = new HostCommands(connection, become, options.signal);
    this.#payloads = new HostPayloads({
      ...options,
      host: name,
      connection,
      redactor,
      become,
      // Other users than the login user have other passwords.
      sudoPassword: become === undefined ? options.sudoPassword : undefined,
      follows: patience === 'follow',
      author,
      holdings,
    });
    this.#changes = new HostChanges(this.#payloads, {
      ...options,
      host: name,
      author,
      patience,
      shared,
      holdings,
    });
  }

  /**
   * Opens the host's shell, so that the first payload costs only one round trip, like all others.
   * @throws PlayError `unreachable` when the host accepts the connection but starts no command, `aborted` when interrupted.
   * A shell that ends at once is no error here: the first payload reports why.
   */
  open(): Promise<void> {
    this.#openingCommands = this.#commands.count;
    return this.#payloads.open(this.probeSeconds);
  }

  /** How many commands and payloads were sent after the request for the shell. */
  get roundTrips(): number {
    return this.#payloads.count + this.#commands.count - this.#openingCommands;
  }

  /**
   * Runs all probes in one payload. Equal scripts run only once. An answer since the run's last change on any host is
   * reused. Callers that ask for the same at the same time share one answer.
   * @param options `fresh`: only an answer to a probe set that begins after this call counts; `seconds`: the time limit of the probe set;
   * `isSpeculative`: the answers may not be needed, and the time limit is short
   */
  async ask(
    probes: readonly Probe[],
    { fresh = false, seconds = this.probeSeconds, isSpeculative = false } = {},
  ): Promise<readonly Answer[]> {
    const { cached, store } = this.#answers.view(fresh);
    const known = new ProbeSet(probes, cached);
    if (known.isCached) return known.answers;
    const request = { probes, seconds, fresh, isSpeculative };
    this.#waiting.add(request);
    const answers = this.#changes.afterEarlier(async () => {
      // Another payload may have brought the answers in the meantime.
      let left = new ProbeSet(probes, cached);
      try {
        if (left.isCached) return left.answers;
        // Wait for other callers in the same turn of the event loop, such as several gates: they share the round trip.
        await eventLoop();
        await this.#speculate(this.#answers.view(false));
      } finally {
        this.#waiting.delete(request);
      }
      left = new ProbeSet(probes, cached);
      if (left.isCached) return left.answers;
      // The probes of the others come last. If one of them exceeds the time limit, its caller runs it again.
      const others = [...this.#waiting].filter((other) => other.seconds === seconds);
      const probeSet = new ProbeSet([...probes, ...others.flatMap((other) => other.probes)], cached);
      await store(async () => probeSet.read(await this.#payloads.send(probeSet.parts, seconds)));
      return probeSet.answers.slice(0, probes.length);
    });
    const { onSlowQuery } = this.#options;
    return isSpeculative || !onSlowQuery ? answers : reportIfSlow(answers, probes, this.name, onSlowQuery);
  }

  /**
   * Sends the waiting speculative probes in one payload with the ordinary probes, which run first. The payload has the short time
   * limit, so that no speculative probe delays the run. Each caller asks again for the answers that it lacks then.
   */
  async #speculate({ cached, store }: CacheView): Promise<void> {
    const waiting = [...this.#waiting];
    const speculative = waiting.filter(({ isSpeculative }) => isSpeculative);
    const ordinary = waiting.filter(({ fresh, seconds }) => !fresh && seconds === this.probeSeconds);
    const needed = ordinary.flatMap(({ probes }) => probes);
    const [first] = speculative;
    if (first === undefined || new ProbeSet(needed, cached).isCached) return;
    for (const request of speculative) request.isSpeculative = false;
    const probeSet = new ProbeSet([...needed, ...speculative.flatMap(({ probes }) => probes)], cached);
    await store(async () => probeSet.read(await this.#payloads.send(probeSet.parts, first.seconds)));
  }

  /** See {@link poll}. */
  poll(probe: Probe, options: PollOptions): AsyncIterable<Answer> {
    return poll(this.#payloads, probe, options, this.probeSeconds, this.#options.onScript);
  }

  /** Invalidates all answers, because something may have changed by itself. */
  outdate(): void {
    this.#answers.outdate();
  }

  /**
   * Applies a change and then runs the probes, in one payload; when the apply fails, the probes don't run. Uploads for the
   * apply take additional round trips.
   * @throws PlayError `failed`, before anything is changed, when an apply of another run is running on the host
   */
  async apply(options: ApplyOptions, probes: readonly Probe[]): Promise<Applied> {
    const {
      apply,
      as,
      before,
      sequence,
      onTransfer,
      receipt,
      hasSecretOutput = false,
      isPrivate = hasSecretOutput,
    } = options;
    const isSequence = sequence !== undefined && sequence.changeCount > 1;
    const title = isSequence ? `${options.title} (first of ${sequence.changeCount} changes)` : options.title;
    const onLine = hasSecretOutput ? () => {} : this.#linesOfApply(options);
    const timeLimit =
      (options.timeLimit ?? APPLY_SECONDS) + (isSequence ? (sequence.seconds ?? SEQUENCE_SECONDS) : 0);
    const uploads = apply.uploads ?? [];
    const segments = [options, ...(sequence?.segments ?? [])];
    const records = [...functionParts(segments), ...segmentParts(options), ...(sequence?.opening ?? [])];
    // The title may contain a secret that is known only from this script.
    this.#redactor.add(...apply.script.secrets);
    // A task that shows its output must not take the result of a secret one.
    const identify = (run: string) =>
      identifyChange({ ...apply, user: as }, run) + (hasSecretOutput ? '-secret' : '');
    const record = {
      ...makeRecord(this.#author, this.#redactor.clean(title), identify(this.#author.run)),
      isPublic: !isPrivate && this.#redactor.isEmpty,
      receipt: receipt?.id,
    };
    const probeSet = new ProbeSet(probes);
    let folder: UploadFolder | undefined;
    this.#countChange();
    const keep = this.#answers.afterChange();
    let replies: ReadonlyMap<string, Reply> = new Map();
    try {
      if (receipt?.isSent) {
        // The script of a restart ends before the restart does.
        const reply =
          apply.restartSeconds === undefined && (await this.#changes.collect(receipt.id, { onLine }));
        if (!reply) throw unknownOutcome(title);
        return { reply, answers: [] };
      }
      this.#lastReceipt = receipt ?? this.#lastReceipt;
      const options: ChangeOptions = { record, identify, onLine };
      if (uploads.length > 0) folder = await this.#upload({ uploads, as }, options, onTransfer);
      const steps: Part[] = [
        ...(folder?.handOver ?? []),
        ...(before ? [{ id: 'before', script: before, apply: true }] : []),
        {
          id: 'apply',
          script: folder?.resolve(apply.script) ?? apply.script,
          as,
          apply: true,
          isPrivate,
        },
      ];
      const all = [
        ...records,
        ...steps,
        ...(folder?.removal ?? []),
        ...(sequence?.parts ?? []),
        ...probeSet.parts,
      ];
      const { restartSeconds } = apply;
      const result =
        restartSeconds === undefined
          ? // If it ends the probes, their callers ask again.
            await this.#changes.make(all, timeLimit, options)
          : await this.#changes.restart(all, restartSeconds, options);
      if (result === undefined) return { reply: { code: 0, stdout: '', stderr: '' }, answers: [] };
      passNotices(result.frames.notices, segments);
      const failed = steps.map(({ id }) => result.frames.reply(id)).find((r) => r && r.code !== 0);
      const reply = failed ?? result.frames.reply('apply') ?? cutIn(result);
      if (folder?.removal.every(({ id }) => result.frames.reply(id))) folder = undefined;
      if (apply.resetsConnection) {
        this.#options.resetConnection?.();
        await this.#payloads.run([], this.probeSeconds);
        // The probes ran with the old login.
        return { reply, answers: [] };
      }
      replies = probeSet.read(result);
      return { reply, answers: probeSet.answers, cut: cutIn(result) };
    } catch (thrown) {
      if (thrown instanceof Waited) return { reply: thrown.reply ?? 'outdated', answers: [] };
      throw thrown;
    } finally {
      this.#countChange();
      keep(replies);
      await folder?.tidy();
    }
  }

  /**
   * Runs a script as a user would in a shell: without `set -e`, and also while an apply of another run is running.
   * Applies of other runs don't wait for it either.
   */
  async exec({ script, timeLimit, onLine }: ExecOptions): Promise<Reply | Cut> {
    this.#countChange();
    // Of an apply's output only the end is kept, so that a command may print endlessly.
    const part = { id: 'exec', script: lines(sh`set +eu`, script), apply: true };
    try {
      const result = await this.#payloads.run([part], timeLimit, {
        onLine: (id, stream, line) => {
          if (id === part.id) onLine(stream, this.#redactor.clean(line));
        },
      });
      return result.frames.reply(part.id) ?? cutIn(result);
    } finally {
      this.#countChange();
    }
  }

  /** Runs a command of another program, and keeps all its output. As a change, it runs once, also if the connection is lost. */
  async relay(options: RelayOptions): Promise<Reply | Cut> {
    const { title, script, as, hasTerminal, isChange, signal, waitsUntil } = options;
    const parts = [{ id: 'relay', script, as, hasTerminal, isPrivate: true, hasHostSettings: true }];
    // No other run can take its result.
    const record = makeRecord(this.#author, this.#redactor.clean(title), 'relay');
    this.#countChange();
    try {
      const result = await (isChange
        ? this.#changes.make(parts, RELAY_SECONDS, {
            record,
            identify: () => '',
            signal,
            waitsUntil,
            isRelayed: true,
          })
        : this.#payloads.run(parts, RELAY_SECONDS, { signal }));
      return result.frames.reply('relay') ?? cutIn(result);
    } catch (thrown) {
      if (thrown instanceof Waited) return await this.relay(options);
      throw thrown;
    } finally {
      this.#countChange();
    }
  }

  /** Copies files to a new folder on the host, again from the beginning after a lost connection. @returns the folder */
  async #upload(
    delivery: Delivery,
    options: ChangeOptions,
    onTransfer: ApplyOptions['onTransfer'],
  ): Promise<UploadFolder> {
    for (let losses = 0; ; losses += 1) {
      const folder = await claimFolder(this.#changes, delivery, options, this.probeSeconds);
      try {
        for (const upload of delivery.uploads) {
          const { code, stderr } = await this.#commands.upload(upload, folder.path, onTransfer);
          if (code !== 0)
            throw this.#payloads.failed(
              `can't upload ${upload.from} to ${posix.dirname(folder.path)}`,
              stderr,
            );
        }
        return folder;
      } catch (thrown) {
        if (losses === MAX_UPLOADS) throw thrown;
        await this.recover(thrown);
      }
    }
  }

  #linesOfApply({ onLine, sequence }: Pick<ApplyOptions, 'onLine' | 'sequence'>): OnLine {
    return (id, stream, line) => {
      if (!id.startsWith('apply')) return;
      const clean = this.#redactor.clean(line);
      if (!sequence?.take(id, stream, clean, line)) onLine?.(stream, clean);
    };
  }

  #countChange(): void {
    this.changes += 1;
    this.#answers.outdate();
  }

  /** Makes the next payload open a new shell, which takes over the lease. */
  expire(): void {
    this.#payloads.lease.expire();
    this.outdate();
  }

  /** See {@link HostCommands.hold}. */
  hold(script: Script): Promise<Held> {
    return this.#commands.hold(script);
  }

  /** Opens the connection again after an error. @throws the error if it is none of the connection, or if that fails */
  async recover(thrown: unknown): Promise<void> {
    if (!isLoss(thrown) || this.#options.renew === undefined) throw thrown;
    await this.#options.renew(thrown);
  }

  /** See {@link HostChanges.follow}. */
  follow(other: Underway, onLine: ExecOptions['onLine']): Promise<void> {
    return this.#changes.follow(other, { onLine: this.#linesOfApply({ onLine }) });
  }

  /** Waits for the end of what other runs do on the host. @returns false if the user must decide that */
  outlast(found: readonly Underway[], options?: WaitOptions): Promise<boolean> {
    return this.#changes.outlast(found, options);
  }

  /** Copies a file from the host to `to` on the controller, atomically. @returns its SHA-256 */
  async download(path: string, to: string): Promise<string> {
    const { code, stderr, sha256 } = await this.#commands.download(path, to);
    if (code !== 0) throw this.#payloads.failed(`can't read ${path}`, stderr);
    return sha256;
  }

  /** Ends the session, but not the connection, which other sessions may use. */
  async end(): Promise<void> {
    const receipt = this.#lastReceipt;
    if (receipt && !(await receipt.isStored())) {
      const script = withReceipt(receipt.id, keepLog(this.#author.run));
      await this.#payloads.run([{ id: 'keep', script }], this.probeSeconds).catch(() => {});
    }
    return this.#payloads.lease.close();
  }

  async close(): Promise<void> {
    await this.end();
    await this.#connection.close();
  }
}
