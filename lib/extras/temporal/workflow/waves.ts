import { CancellationScope, continueAsNew, workflowInfo } from '@temporalio/workflow';
import type { Listener, RunEvent } from '../../../model/results/events.ts';
import { EXIT } from '../../../model/results/exit-code.ts';
import { HostOutcomes } from '../../../run/outcomes.ts';
import { TagBook } from '../../../run/prepare/steps/tag-book.ts';
import { PAGE_SIZE } from '../pages.ts';
import {
  type Outline,
  PART_VERSION,
  type PagedOutline,
  type Part,
  type PartResult,
  RESULT_AFFINITY,
  type Submission,
  ticketName,
} from '../protocol.ts';
import { compactHosts } from '../ranges.ts';
import { MAX_ERRORS } from '../summary.ts';
import { runPart } from './calls.ts';
import type { RunClaims, StoredClaims } from './claims.ts';
import { Notes } from './notes.ts';

/** The most parts of one queue that are scheduled or running. */
const WINDOW = 50;
/** The same for all queues. Temporal allows 2,000 pending activities, and 4 MB for those that begin together. */
const MOST_PARTS = 400;
/** What a history may have in addition to large pages, which alone would make Temporal suggest a new history. */
const BEYOND_PAGES = { bytes: 4_000_000, events: 4000 };
/** The characters of a warning, which may list all hosts. */
const MAX_WARNING = 100_000;

/** A part that has not been scheduled yet. */
export interface Job {
  readonly queue: string;
  readonly hosts: readonly string[];
  readonly work: Part['work'];
  /** Whether the later jobs of its wave wait for it. */
  readonly isFirst?: boolean;
}

/** The results of the parts of a wave, together. */
export type WaveResult = Pick<PartResult, 'failed' | 'ignored' | 'unfinished' | 'isOver' | 'tie' | 'once'> & {
  /** Whether one of the failed hosts had answered before. */
  readonly hasReached?: boolean;
};

/** All that a run with a new history needs. It goes through its plays again, with the known results of their waves. */
export interface Progress extends Pick<PartResult, 'outcomes' | 'errors' | 'notes' | 'isComplete'> {
  readonly outline: Outline;
  /** Why the first worker must run all plays, if that became known after the outline. */
  readonly tie?: string | undefined;
  /** The wave to continue, and the positions of its jobs that are done. */
  readonly wave?: number;
  readonly done?: readonly number[];
  /** By wave; none for one in which nothing went wrong. */
  readonly results?: Readonly<Record<number, WaveResult>>;
  readonly parts?: number;
  readonly exitCode?: number;
  readonly mistake?: string | undefined;
  readonly tags?: PartResult['tags'];
  /** For each host of the outline: 1 if it was reached, and 2 more if it has drifted. */
  readonly marks?: string;
  readonly events?: readonly RunEvent[];
  readonly claims?: StoredClaims | undefined;
}

/** The progress as the input of a new history. Its long lists of hosts are compacted. */
export type StoredProgress = Omit<Progress, 'outline'> & { readonly outline: Outline | PagedOutline };

/** What the workflow needs of its input once it has the ticket, which has all of it. */
function planned({ request, slice, workerTimeout }: Submission): Submission {
  const { limit: _limit, vars: _vars, extraVars: _extraVars, ...rest } = request;
  return { request: rest, slice, workerTimeout };
}

const NOTHING: WaveResult = { failed: [], unfinished: [] };

/** Runs waves of parts. All parts of a wave may run at the same time, and the next wave begins when they have ended. */
export class Waves {
  readonly outline: Outline;
  readonly tie: string | undefined;
  readonly submission: Submission;
  readonly tags: TagBook;
  /** The hosts that later plays must not use. */
  readonly failed = new Set<string>();
  /** The keys of `once` in the waves so far. A new history collects them in the same order. */
  readonly onceKeys = new Set<string>();
  readonly reached: Set<string>;
  readonly drifted: Set<string>;
  readonly outcomes = new HostOutcomes();
  readonly notes = new Notes();
  /** Whether all steps so far have succeeded. */
  isComplete: boolean;
  errors: NonNullable<PartResult['errors']>;
  /** The jobs of the latest wave. */
  jobs: readonly Job[] = [];
  exitCode: number;
  mistake: string | undefined;
  readonly #claims: RunClaims | undefined;
  readonly #from: Progress;
  readonly #results: Record<number, WaveResult>;
  #events: RunEvent[];
  #wave = 0;
  #parts: number;

  /** @param claims missing in check mode */
  constructor(submission: Submission, from: Progress, claims?: RunClaims) {
    const { outline, marks = '', tags } = from;
    this.submission = submission;
    this.outline = outline;
    this.tie = from.tie;
    this.tags = new TagBook(submission.request);
    if (tags) this.tags.merge(tags);
    this.reached = new Set(outline.hosts.filter((_, at) => Number(marks[at]) & 1));
    this.drifted = new Set(outline.hosts.filter((_, at) => Number(marks[at]) & 2));
    if (from.wave !== undefined) this.outcomes.merge(outline.hosts, from.outcomes);
    this.notes.add(from.notes);
    this.isComplete = from.isComplete ?? true;
    this.errors = from.errors ?? [];
    this.exitCode = from.exitCode ?? EXIT.ok;
    this.mistake = from.mistake;
    this.#claims = claims;
    this.#from = from;
    this.#results = { ...from.results };
    this.#events = [...(from.events ?? [])];
    this.#parts = from.parts ?? 0;
  }

  /** Keeps an event for the next part, unless an earlier history has it. */
  readonly emit: Listener = (event) => {
    this.outcomes.listen(event);
    if (this.#wave <= (this.#from.wave ?? -1)) return;
    const isLong = event.type === 'warning' && event.text.length > MAX_WARNING;
    this.#events.push(isLong ? { ...event, text: `${event.text.slice(0, MAX_WARNING)}…` } : event);
  };

  /** The waves of the same run from its start, because another run has changed a host before this one has changed any. */
  again(host: string): Waves {
    const text = 'another run has changed this host since this run began to read it; starting again';
    const events = [{ type: 'warning', code: 'host-changed', host, text } as const];
    const from = { outline: this.outline, tie: this.tie, parts: this.#parts, events };
    return new Waves(this.submission, from, this.#claims);
  }

  takeEvents(): readonly RunEvent[] {
    return this.#compact(this.#events.splice(0));
  }

  /** @param mayFail with more failed hosts, no further part starts */
  async run(title: string, jobs: readonly Job[], mayFail?: number): Promise<WaveResult> {
    const result = await this.#run(title, jobs, mayFail);
    for (const key of Object.keys(result.once ?? {})) this.onceKeys.add(key);
    return result;
  }

  async #run(title: string, jobs: readonly Job[], mayFail?: number): Promise<WaveResult> {
    const wave = this.#wave++;
    this.jobs = jobs;
    const result = () => this.#results[wave] ?? NOTHING;
    if (wave < (this.#from.wave ?? 0)) return result();
    const done = new Set(wave === this.#from.wave ? this.#from.done : []);
    const running = new Map<Job, Promise<void>>();
    const errors: unknown[] = [];
    const scope = CancellationScope.current();
    const share = Math.min(jobs.length, WINDOW * new Set(jobs.map(({ queue }) => queue)).size);
    const room = () =>
      mayFail === undefined ? undefined : mayFail - result().failed.length + (result().ignored?.length ?? 0);
    const canStart = ({ queue }: Job) => {
      const others = [...running.keys()];
      // With a failure limit, the hosts must start as in a local run, so that a failure stops the same hosts.
      const waits = mayFail === undefined || this.outline.hasOnceBarriers;
      if (waits && others.some(({ isFirst }) => isFirst)) return false;
      const hosts = others.reduce((sum, each) => sum + each.hosts.length, 0);
      // A local run can lose as many hosts before it stops.
      if (hosts >= this.outline.forks + (room() ?? Number.POSITIVE_INFINITY)) return false;
      return others.length < MOST_PARTS && others.filter((each) => each.queue === queue).length < WINDOW;
    };
    do {
      const isStopped = errors.length > 0 || (room() ?? 0) < 0 || scope.consideredCancelled;
      const isFull = this.#isFull();
      const blocked = new Set<string>();
      if (!isStopped && isFull && done.size < jobs.length) {
        await Promise.all(running.values());
        if (errors.length === 0 && !scope.consideredCancelled)
          await continueAsNew(planned(this.submission), this.#progress(wave, done));
      } else if (!isStopped)
        for (const [at, job] of jobs.entries()) {
          if (done.has(at) || blocked.has(job.queue)) continue;
          if (!canStart(job)) {
            blocked.add(job.queue);
            continue;
          }
          done.add(at);
          const ended = this.#start(`${title}: ${at + 1} of ${jobs.length}`, job, share, room())
            .then((part) => this.#take(wave, job, part))
            .catch((thrown: unknown) => void errors.push(thrown))
            .finally(() => running.delete(job));
          running.set(job, ended);
        }
      if (running.size === 0) break;
      await Promise.race(running.values());
    } while (running.size > 0 || done.size < jobs.length);
    if (scope.consideredCancelled) await scope.cancelRequested;
    if (errors.length > 0) throw errors[0];
    const skipped = jobs.flatMap(({ hosts }, at) => (done.has(at) ? [] : hosts));
    if (skipped.length > 0)
      this.#results[wave] = { ...result(), unfinished: [...result().unfinished, ...skipped] };
    return result();
  }

  /** Temporal suggests a new history at a tenth of its limits. The rest is the room of the running parts. */
  #isFull(): boolean {
    const { continueAsNewSuggested, historySize, historyLength } = workflowInfo();
    if (!continueAsNewSuggested || this.#parts === (this.#from.parts ?? 0)) return false;
    const paged = (this.outline.paged?.pages ?? 0) * PAGE_SIZE;
    const { bytes, events } = BEYOND_PAGES;
    return paged < bytes / 2 || historySize > paged + bytes || historyLength > events;
  }

  /** Clients and workflows of releases without pages cannot read compacted lists. */
  #compact<T>(value: T): T {
    return this.outline.paged ? compactHosts(value, this.outline.hosts) : value;
  }

  #start(summary: string, job: Job, share: number, mayFail?: number): Promise<PartResult> {
    const next = (claims?: Part['claims']) => ({
      ...this.#part(job, share, mayFail),
      ...(claims && { claims }),
    });
    const run = (part: Part) => runPart(this.submission, job.queue, part, summary);
    return this.#claims ? this.#claims.part(job.hosts, next, run) : run(next());
  }

  #part({ hosts, work }: Job, share: number, mayFail?: number): Part {
    this.#parts += 1;
    const once = Object.assign({}, ...Object.values(this.#results).map((result) => result.once));
    const limited = {
      ...work,
      mayFail,
      ...(work.kind === 'steps' && this.outline.hasOnceBarriers && { once }),
    };
    return {
      version: PART_VERSION,
      ticket: ticketName(this.outline),
      number: this.#parts,
      work: limited,
      drifted: work.kind === 'span' ? [...this.drifted] : hosts.filter((host) => this.drifted.has(host)),
      share,
      events: this.takeEvents(),
    };
  }

  #take(wave: number, { hosts, work }: Job, part: PartResult): void {
    if (work.kind !== 'survey') {
      this.outcomes.merge(hosts, part.outcomes);
      this.errors = [...this.errors, ...(part.errors ?? [])].slice(0, MAX_ERRORS);
    }
    const unreached = new Set(part.unreached);
    for (const host of hosts) if (!unreached.has(host)) this.reached.add(host);
    for (const host of part.drifted) this.drifted.add(host);
    this.tags.merge(part.tags);
    this.notes.add(part.notes);
    this.isComplete &&= part.isComplete ?? true;
    this.exitCode = Math.max(this.exitCode, part.exitCode);
    this.mistake ??= part.mistake;
    const { failed, ignored = [], unfinished, isOver, tie: affinity, once } = part;
    if (failed.length + unfinished.length === 0 && !isOver && affinity === undefined && !once) return;
    const known = this.#results[wave] ?? NOTHING;
    this.#results[wave] = {
      failed: [...known.failed, ...failed],
      ...((known.ignored || ignored.length > 0) && { ignored: [...(known.ignored ?? []), ...ignored] }),
      unfinished: [...known.unfinished, ...unfinished],
      hasReached: known.hasReached || failed.some((host) => this.reached.has(host)),
      tie: affinity === RESULT_AFFINITY ? affinity : (known.tie ?? affinity),
      isOver,
      ...((known.once || once) && { once: { ...known.once, ...once } }),
    };
  }

  #progress(wave: number, done: ReadonlySet<number>): StoredProgress {
    const { outline, exitCode, mistake, reached, drifted } = this;
    return {
      ...{ outline: outline.paged ?? outline, exitCode, mistake, wave, tie: this.tie },
      done: [...done],
      results: this.#compact(this.#results),
      parts: this.#parts,
      tags: { known: this.tags.known, hasSeenTasks: this.tags.hasSeenTasks },
      marks: outline.hosts.map((host) => Number(reached.has(host)) + 2 * Number(drifted.has(host))).join(''),
      outcomes: this.outcomes.encode(outline.hosts),
      errors: this.errors,
      notes: this.#compact(this.notes.all),
      isComplete: this.isComplete,
      events: this.#compact(this.#events),
      claims: this.#claims?.stored,
    };
  }
}
