import type { Script } from '../../util/sh.ts';
import type { Reply } from '../../util/shell/reply.ts';

/** What a server knows about the resources of one `pruned` block. */
export interface ServerListState {
  /** The texts that `write` has stored, by `localId`. */
  readonly entries: ReadonlyMap<string, string>;
  /** Identifies the server. It changes when a copy replaces the server, as after a promotion or a restore. */
  readonly instance: string;
  /** Each `instance` of which the server is a standby or a promoted standby. Their hosts no longer need the block. Default: none. */
  readonly predecessors?: readonly string[] | undefined;
  /** Whether the server's standbys get a resource. Default: they get none. */
  isReplicated?(kind: string | undefined, localId: string): boolean;
  /** Whether `write` can't run, as on a standby. */
  readonly isReadOnly: boolean;
  /** Undefined if the resource does not exist. `canRemove` is false if the removal would only lock it. */
  statusOf(localId: string): { readonly isLocked: boolean; readonly canRemove: boolean } | undefined;
}

/**
 * Keeps the list of a `pruned` block on a server, so that a host without records finds what has left the block. `key` has 16
 * hexadecimal digits, and identifies the block and its playbook.
 * @typeParam Task a task
 */
export interface ServerList<Task> {
  /** Whether the server runs on the task's host. */
  readonly isLocal: boolean;
  /** Parses the output of the task's own fact, which must include all lists. */
  read(reply: Reply, key: string): ServerListState;
  /** Stores these texts by `localId`, deletes the entries whose text is undefined, and keeps all others. */
  write(key: string, changes: ReadonlyMap<string, string | undefined>): Script;
  /** A task for another resource on the same server. The block uses only its title, `resources` and `removal`. */
  task(localId: string): Task;
}
