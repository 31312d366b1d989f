import type { ForeignJob, ForeignTask } from '../../model/foreign.ts';
import { PlayError } from '../../util/errors.ts';
import type { ResultMessage, TaskMessage } from './messages.ts';
import { messagesOf, outcomeOf } from './outcome.ts';

/** Where a host is. */
interface Position {
  role: number;
  title: string;
  readonly open: Map<string, ForeignTask>;
  /** The handlers that were notified since handlers last ran. */
  readonly notified: Set<string>;
  /** The handlers that have run since the host's last ordinary task. */
  lastHandlers: readonly string[];
  hasFailed: boolean;
}

/** Passes Ansible's tasks and results on to the run. */
export class Progress {
  readonly #job: ForeignJob;
  readonly #positions = new Map<string, Position>();
  readonly #roleOf: (index: number | null) => number | undefined;

  /** @param roleOf converts the index of a role in Ansible's play to its index in the job; undefined for the host's last role */
  constructor(job: ForeignJob, roleOf: (index: number | null) => number | undefined) {
    this.#job = job;
    this.#roleOf = roleOf;
  }

  /** The title of the host's current task. */
  titleOn(host: string): string {
    return this.#positions.get(host)?.title ?? 'a delegated task';
  }

  begin({ host, id, role, title, tags, isHandler }: TaskMessage): ForeignTask {
    const at = this.#at(host);
    at.role = this.#roleOf(role) ?? at.role;
    at.lastHandlers = isHandler ? [...at.lastHandlers, title] : [];
    at.title = isHandler ? `handler: ${title}` : title;
    if (isHandler) at.notified.clear();
    const task = this.#job.begin({ host, role: at.role, title: at.title, tags });
    at.open.set(id, task);
    return task;
  }

  /** @param cause the error of our connection, for a host that Ansible calls unreachable */
  async end(message: ResultMessage, cause: PlayError | undefined): Promise<void> {
    const { host, id, status, notifies } = message;
    const at = this.#at(host);
    // A file that can't be included is a second result.
    const task = at.open.get(id) ?? this.begin(message);
    at.open.delete(id);
    const outcome = outcomeOf(message, this.#job);
    at.hasFailed ||= outcome.status === 'failed';
    if (status === 'unreachable' && cause?.kind === 'unreachable') return task.lose(cause);
    if (outcome.status === 'changed') for (const name of [notifies].flat()) at.notified.add(name);
    if (this.#job.check && message.isReal && message.result['changed'] === true)
      this.#job.warn(`"${message.title}" ran and reported a change, because it has check_mode: false`, host);
    for (const text of messagesOf(message)) task.show(text);
    await task.end(status === 'unreachable' && cause ? { ...outcome, error: cause } : outcome);
  }

  /** Fails the hosts that Ansible has stopped without a failure of their own. */
  stop(hosts: readonly string[], why: string, what = 'Ansible has stopped the role'): void {
    for (const host of hosts.filter((name) => !this.#at(name).hasFailed))
      this.#job.drop(host, new PlayError({ kind: 'failed', what, why }));
  }

  /** Warns of handlers that did not run on these hosts. */
  warnOfHandlers(hosts: readonly string[]): void {
    for (const host of hosts) {
      const names = [...(this.#positions.get(host)?.notified ?? [])].map((name) => `"${name}"`).join(', ');
      if (names)
        this.#job.warn(
          `notified handlers did not run, and will not be pending in the next run: ${names}`,
          host,
        );
    }
  }

  /** The handlers that have run at the end of the play, on any host. */
  get finalHandlers(): readonly string[] {
    return [...new Set([...this.#positions.values()].flatMap(({ lastHandlers }) => lastHandlers))];
  }

  /** The hosts that have begun a task. */
  get hosts(): readonly string[] {
    return [...this.#positions.keys()];
  }

  /** The hosts with a failed task or a lost connection. */
  get failed(): readonly string[] {
    return [...this.#positions].flatMap(([host, { hasFailed }]) => (hasFailed ? host : []));
  }

  #at(host: string): Position {
    const at = this.#positions.get(host) ?? {
      role: 0,
      title: '',
      lastHandlers: [],
      open: new Map(),
      notified: new Set(),
      hasFailed: false,
    };
    this.#positions.set(host, at);
    return at;
  }
}
