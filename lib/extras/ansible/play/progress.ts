import { failedError, PlayError } from '../../../util/errors.ts';
import { perRun } from '../../../util/run-scope.ts';
import type { ExternalJob, ExternalTask } from '../run/jobs.ts';
import type { ResultMessage, TaskMessage } from './messages.ts';
import { messagesOf, outcomeOf } from './outcome.ts';
import type { Recap } from './recap.ts';

/** Where a host is. */
interface Position {
  role: number;
  title: string;
  readonly open: Map<string, ExternalTask>;
  /** The handlers that have run since the host's last ordinary task. */
  lastHandlers: readonly string[];
  hasFailed: boolean;
}

/** The hosts that have finished an Ansible task in this run, and whether one of them has started another task. */
const ofRun = perRun(() => ({ hosts: new Set<string>(), hasBegun: false }));

/** Passes Ansible's tasks and results on to the run. */
export class Progress {
  readonly #job: ExternalJob;
  readonly #recap: Recap | undefined;
  readonly #positions = new Map<string, Position>();
  readonly #roleOf: (index: number | null) => number | undefined;

  /** @param roleOf converts the index of a role in Ansible's play to its index in the job; undefined for the host's last role */
  constructor(job: ExternalJob, roleOf: (index: number | null) => number | undefined, recap?: Recap) {
    this.#recap = recap;
    this.#job = job;
    this.#roleOf = roleOf;
  }

  /** Whether the run is past its first task, which usually gathers facts. */
  get hasBegun(): boolean {
    return ofRun().hasBegun;
  }

  /** The title of the host's current task. */
  titleOn(host: string): string {
    return this.#positions.get(host)?.title ?? 'a delegated task';
  }

  begin({ host, id, role, title, tags, isHandler }: TaskMessage): ExternalTask {
    const at = this.#at(host);
    ofRun().hasBegun ||= ofRun().hosts.has(host);
    at.role = this.#roleOf(role) ?? at.role;
    at.lastHandlers = isHandler ? [...at.lastHandlers, title] : [];
    at.title = isHandler ? `handler: ${title}` : title;
    const task = this.#job.begin({ host, role: at.role, title: at.title, tags });
    at.open.set(id, task);
    return task;
  }

  /** @param cause the error of our connection, for a host that Ansible calls unreachable */
  async end(message: ResultMessage, cause: PlayError | undefined): Promise<void> {
    const { host, id, status, pendingHandlers } = message;
    this.#job.pendingHandlers.set(host, pendingHandlers);
    const at = this.#at(host);
    // A file that can't be included is a second result.
    const task = at.open.get(id) ?? this.begin(message);
    at.open.delete(id);
    ofRun().hosts.add(host);
    const outcome = outcomeOf(message, this.#job);
    at.hasFailed ||= outcome.status === 'failed';
    this.#recap?.note(message, outcome.status);
    if (status === 'unreachable') {
      // Without a cause, the task has used one of Ansible's own connections.
      const error =
        cause ??
        new PlayError({
          what: 'the host is unreachable',
          ...outcome.error?.toTrouble(),
          kind: 'unreachable',
        });
      if (error.kind === 'unreachable') return task.lose(error);
      this.#recap?.noteRefusal(host);
    }
    if (this.#job.check && message.isReal && message.result['changed'] === true)
      this.#job.warn(`"${message.title}" ran and reported a change, because it has check_mode: false`, host);
    for (const text of messagesOf(message)) task.show(text);
    await task.end(status === 'unreachable' && cause ? { ...outcome, error: cause } : outcome);
  }

  /** Fails the hosts that Ansible has stopped without a failure of their own. */
  stop(hosts: readonly string[], why: string, what = 'Ansible has stopped the role'): void {
    for (const host of hosts.filter((name) => !this.#at(name).hasFailed))
      this.#job.drop(host, failedError(what, { why }));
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
    return this.#positions.getOrInsertComputed(host, () => ({
      role: 0,
      title: '',
      lastHandlers: [],
      open: new Map(),
      hasFailed: false,
    }));
  }
}
