import { onceRole } from '../model/flow/once.ts';
import { type Play, undoName } from '../model/play.ts';
import {
  FINISHED_ONCE,
  ONCE_HOST,
  PERFORMED_ONCE,
  type RunEvent,
  type TaskRef,
} from '../model/results/events.ts';

/** The result of a task that has changed its host. */
type Changed = Pick<Extract<RunEvent, { type: 'task' }>, 'play' | 'stateId' | 'changes'>;

/** What a run has finished, from its events. */
export class Progress {
  #plays: readonly { readonly play: string; readonly hosts: readonly string[] }[] = [];
  /** How often a role has ended well on a host, by play. A play can use a role several times. */
  readonly #finished = new Map<string, number>();
  /** The identities of the changes that a role has made on a host, by play. */
  readonly #made = new Map<string, ReadonlySet<string>>();
  /** The hosts that worked on a play. */
  readonly #begun = new Map<string, Set<string>>();
  readonly #ended = new Set<string>();
  readonly #stopped = new Set<string>();
  readonly #failed = new Set<string>();
  /** By play, the hosts on which it has cleaned up after a failure. It must run there again after the failed work is repeated. */
  readonly #cleanupHosts = new Map<string, ReadonlySet<string>>();
  readonly #afterFailure = new Set<string>();
  /** Hosts that were stopped or reverted because others failed. */
  readonly #incomplete = new Set<string>();
  /** The roles that have not ended on a host which has run their tasks with `once`. */
  readonly #withOnce = new Set<string>();
  /** By play, the host that has finished tasks with `once`. */
  readonly #onceHosts = new Map<string, string>();
  /** The roles in which a host has not skipped its tasks with `once`. */
  readonly #ranOnce = new Set<string>();
  /** All changes except those of handlers. */
  readonly #changes: Changed[] = [];
  /** Ansible's handlers that have not run, for each play and host. */
  readonly pending = new Map<string, { play: string; host: string; pending: readonly string[] }>();

  take(event: RunEvent): void {
    const { play = '', host = '', pending } = 'pending' in event ? event : {};
    if (pending) this.pending.set(keyOf(play, host, ''), { play, host, pending });
    switch (event.type) {
      case 'run':
        this.#plays = event.plays;
        break;
      case 'play':
        if (this.#hasFailure) this.#afterFailure.add(event.play);
        this.#cleanupHosts.set(
          event.play,
          new Set(event.always && this.#hasFailure ? event.hosts : this.#failed),
        );
        this.#forget(event.play, event.hosts);
        break;
      case 'task':
        if (event.once) this.#withOnce.add(keyOf(event.play, event.host, event.role));
        if (event.once && event.status !== 'skipped')
          this.#ranOnce.add(keyOf(event.play, event.host, event.role));
        if (event.status === 'changed' && event.stateId !== '')
          this.#changes.push({ play: event.play, stateId: event.stateId, changes: event.changes });
        if (event.once) this.#takeOnce(event);
        if (event.reason === FINISHED_ONCE) this.#finishOnce(event);
        break;
      case 'role-end':
        this.#endRole(event);
        break;
      case 'unreachable':
      case 'host-failed':
        this.#failed.add(event.host);
        break;
      case 'gate':
        if (event.reasons.length > 0) this.#stopped.add(event.play);
        break;
      case 'play-end':
        this.#ended.add(event.play);
        for (const host of event.unfinished ?? []) this.#incomplete.add(host);
        break;
    }
  }

  /** How many uses of a role in a play ended well on a host. */
  finished(play: string, host: string, role: string): number {
    return this.#finished.get(keyOf(play, host, role)) ?? 0;
  }

  /** The identities of a role's changes on a host. Undefined if the run did not record them. */
  made(play: string, host: string, role: string): ReadonlySet<string> | undefined {
    return this.#made.get(keyOf(play, host, role));
  }

  /** Whether another host has finished the role's tasks with `once`. */
  hasOnceElsewhere(play: string, host: string, role: string): boolean {
    return this.finished(play, ONCE_HOST, role) > 0 && !this.#ranOnce.has(keyOf(play, host, role));
  }

  /** The roles of a play whose tasks with `once` have finished, and the {@link onceRole} of each such task that has made a change. */
  onceRoles(play: string): readonly string[] {
    const prefix = keyOf(play, ONCE_HOST, '');
    return [...this.#finished.keys()].flatMap((key) =>
      key.startsWith(prefix) ? key.slice(prefix.length) : [],
    );
  }

  #takeOnce(event: Extract<RunEvent, { type: 'task' }>): void {
    const { play, host, status, reason } = event;
    if ((status !== 'changed' && reason !== PERFORMED_ONCE) || this.#cleanupHosts.get(play)?.has(host))
      return;
    this.#finished.set(keyOf(play, ONCE_HOST, onceRole(event.role, event.step, event.task)), 1);
    this.#onceHosts.set(play, host);
  }

  /** The hosts of a play, in their order. */
  hostsOf(name: string): readonly string[] {
    return [...new Set(this.#plays.flatMap(({ play, hosts }) => (play === name ? hosts : [])))];
  }

  /** Forgets the plays that a play with `always` has reverted after the failure. @returns warnings where that is unclear */
  forgetReverted(plays: readonly Play[]): readonly string[] {
    const keysOf = (play: string) => [...this.#finished.keys()].filter((key) => key.startsWith(`${play}\n`));
    const names = plays.map(({ name }, at) => name || `play ${at + 1}`);
    // Only a declaration may repeat an action.
    const isRepeatable = (play: string) => this.#changes.every((each) => each.play !== play || each.stateId);
    return plays.flatMap(({ always, reverts, allow }, at) => {
      const name = names[at] ?? '';
      if (!always || !this.#afterFailure.has(name)) return [];
      if (!reverts && allow?.includes('reverted-play')) return [];
      const found = revertedBy(name, this.#changes);
      for (const key of (reverts ?? found.plays.filter(isRepeatable)).flatMap(keysOf))
        this.#finished.delete(key);
      const unclear = names
        .slice(0, at)
        .filter((play) => keysOf(play).length > 0 && (!found.isComplete || found.plays.includes(play)));
      if (reverts || unclear.length === 0) return [];
      return `play "${name}" ran after the failure, and may have reverted finished work of "${unclear.join('", "')}", which a resumed run skips`;
    });
  }

  /** The hosts that failed, were unreachable, or did not finish all their plays, in the order of the plays. */
  get unfinishedHosts(): readonly string[] {
    const open = this.#plays.flatMap(({ play, hosts }) => {
      // A play of gates alone has no roles on any host.
      const begun = this.#begun.get(play) ?? new Set(hosts);
      const isOver = this.#ended.has(play) && !this.#stopped.has(play);
      const isOpen = (host: string) =>
        this.#failed.has(host) || this.#incomplete.has(host) || !begun.has(host);
      return isOver ? hosts.filter(isOpen) : hosts;
    });
    return [...new Set(open)];
  }

  #endRole(event: Extract<RunEvent, { type: 'role-end' }>): void {
    const { play, host, role, ok } = event;
    const key = keyOf(play, host, role);
    const hasOnce = this.#withOnce.delete(key);
    if (event.made) this.#made.set(key, new Set([...(this.#made.get(key) ?? []), ...event.made]));
    this.#begun.getOrInsertComputed(play, () => new Set()).add(host);
    if (!ok) this.#failed.add(host);
    else if (!this.#cleanupHosts.get(play)?.has(host)) {
      if (hasOnce) this.#finishOnce(event);
      this.#finished.set(key, this.finished(play, host, role) + 1);
    }
  }

  /** Records the tasks with `once` of the host's current use of a role. A resumed run may have another first host. */
  #finishOnce({ play, host, role }: Pick<TaskRef, 'play' | 'host' | 'role'>): void {
    this.#finished.set(keyOf(play, ONCE_HOST, role), this.finished(play, host, role) + 1);
    this.#onceHosts.set(play, host);
  }

  get #hasFailure(): boolean {
    return this.#failed.size > 0 || this.#stopped.size > 0;
  }

  /** The tasks of `undo` have reverted the roles of these hosts. */
  #forget(name: string, hosts: readonly string[]): void {
    const undone = this.#plays.find(({ play }) => undoName(play) === name);
    if (undone === undefined) return;
    for (const host of hosts) this.#incomplete.add(host);
    const reverted = hosts.flatMap((host) =>
      host === this.#onceHosts.get(undone.play) ? [host, ONCE_HOST] : host,
    );
    for (const key of this.#finished.keys())
      if (reverted.some((host) => key.startsWith(keyOf(undone.play, host, '')))) this.#finished.delete(key);
  }
}

function keyOf(play: string, host: string, role: string): string {
  return [play, host, role].join('\n');
}

/**
 * The plays whose states a play with `always` has changed to something else. The list is incomplete if one of its changes
 * matches no earlier change, as for an action.
 */
function revertedBy(cleanup: string, all: readonly Changed[]): { plays: string[]; isComplete: boolean } {
  const earlier = all.slice(
    0,
    all.findIndex(({ play }) => play === cleanup),
  );
  const found = { plays: [] as string[], isComplete: true };
  for (const { stateId, changes } of all.filter(({ play }) => play === cleanup)) {
    const last = stateId && earlier.findLast((each) => each.stateId === stateId);
    if (!last) found.isComplete = false;
    else if (
      !changes.every(
        ({ what, to }) => to && last.changes.some((each) => each.what === what && each.to === to),
      )
    )
      found.plays.push(last.play);
  }
  return found;
}
