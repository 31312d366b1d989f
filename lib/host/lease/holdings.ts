// A run can lose a lease or a claim without noticing it, for example while its controller sleeps. So whenever it takes a host
// again, the host compares its stamps with those at the run's first lease or claim there.
import { failedError, type PlayError } from '../../util/errors.ts';
import { someOf } from '../../util/text/some-of.ts';
import { type EntryTerms, readUnderway, type Underway } from './apply-record.ts';
import { describeAuthor, stillUnderway } from './busy.ts';
import { REBOOTED } from './stamps.ts';

/** The most hosts, and the most tasks of each, that the error names. */
const MAX_NAMED = 5;

type Since = NonNullable<EntryTerms['since']>;

/** The hosts that a run has taken, and what it has changed. After a takeover of one host, it may change none. */
export class Holdings {
  readonly #since = new Map<string, Since>();
  /** The hosts that the run itself is rebooting. */
  readonly #rebooting = new Set<string>();
  readonly #lost = new AbortController();
  #takeover: { readonly host: string; readonly by: Underway | undefined } | undefined;
  /** The hosts that the run may have changed, with the titles of the tasks that have reported a change. */
  readonly #changed = new Map<string, Set<string>>();
  /** Whether other processes make changes of the run too. */
  readonly #isPart: boolean;

  constructor(isPart = false) {
    this.#isPart = isPart;
  }

  /** Aborts at a takeover. */
  get signal(): AbortSignal {
    return this.#lost.signal;
  }

  get isTakenOver(): boolean {
    return this.#takeover !== undefined;
  }

  /** The state of a host when the run first took it. */
  since(host: string): Since | undefined {
    const since = this.#since.get(host);
    return since && this.#rebooting.has(host) ? { ...since, boot: '' } : since;
  }

  /** Notes a lease or a claim. @param state the `$since` of `findTakeover` */
  take(host: string, state: string): void {
    const [boot = '', ...stamps] = state.split(',');
    const known = this.#since.get(host);
    if (known && known.boot !== boot) this.#rebooting.delete(host);
    this.#since.set(host, { boot, stamps: known && !known.isPartial ? known.stamps : stamps });
  }

  /** Notes a lease whose confirmation may be lost. @param seen the stamps at the run's first probe */
  presume(host: string, seen: readonly string[]): void {
    this.#since.getOrInsert(host, {
      boot: '',
      stamps: seen.map((stamp) => stamp.replace('+', '')),
      isPartial: true,
    });
  }

  expectReboot(host: string): void {
    this.#rebooting.add(host);
  }

  noteChange(host: string, task?: string): void {
    const tasks = this.#changed.getOrInsertComputed(host, () => new Set());
    if (task !== undefined) tasks.add(task);
  }

  /** Notes a takeover. @param by the other run, or the `$taken` of `findTakeover` */
  lose(host: string, by: Underway | string): void {
    if (this.#takeover) return;
    const other = typeof by === 'string' ? readUnderway(`0 0 0 ${by} `)[0] : by;
    this.#takeover = { host, by: by === REBOOTED ? undefined : other };
    this.#lost.abort();
  }

  /**
   * The error when the run does not wait for others on a host. If it has had that host, this is a takeover.
   * @param isFirst whether the run has not sent a change yet
   */
  refusal(host: string, found: readonly Underway[], isFirst = false): PlayError {
    const [other] = found;
    if (other && this.#since.has(host)) this.lose(host, other);
    if (this.#isPart || this.#changed.has(host)) return this.error ?? stillUnderway(host, found, 'unknown');
    return (
      this.error ??
      stillUnderway(host, found, isFirst && this.#changed.size === 0 ? 'nothing' : 'other hosts')
    );
  }

  /** The error of the run after a takeover. */
  get error(): PlayError | undefined {
    if (this.#takeover === undefined) return undefined;
    const { host, by } = this.#takeover;
    const own = [...this.#changed].map(([name, tasks]) =>
      tasks.size === 0 ? name : `${name} (${someOf([...tasks], MAX_NAMED)})`,
    );
    const cause = by
      ? `another run has taken ${host} after this run lost its lease there`
      : `${host} has rebooted, and another run may have changed it`;
    const result = own.length > 0 || this.#isPart ? 'made only a part of its changes' : 'changed no host';
    const why = by
      ? `the other run: ${describeAuthor(by)}`
      : 'the reboot has erased the names of its last runs, because /var/tmp is in memory or read-only';
    return failedError(`${cause}; this run has ${result}`, {
      code: 'locked',
      why: own.length > 0 ? `${why}\nthis run has changed: ${someOf(own, MAX_NAMED)}` : why,
      next: `find out which version the hosts should have, and run its playbook on all of them with --wait${by ? '' : '; for a planned reboot, use the task reboot'}`,
    });
  }

  /** @throws PlayError `failed` after a takeover */
  requireAll(): void {
    const { error } = this;
    if (error) throw error;
  }
}
