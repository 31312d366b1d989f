import type { RecapEvent, TaskEvent } from './state.ts';

const differs = ({ status }: TaskEvent): boolean => status === 'would change' || status === 'unknown';
const hostOf = ({ host, followUpFor = host }: TaskEvent): string => followUpFor;
const keyOf = (event: TaskEvent): string => JSON.stringify([hostOf(event), event.role]);

/** Separates the differences that `drift` finds from the restarts and reloads that they would cause. */
export class FollowUps {
  readonly #held: TaskEvent[] = [];
  readonly #edits: TaskEvent[] = [];

  /** Returns whether the event is held back until {@link settle}. */
  hold(event: TaskEvent): boolean {
    if (!differs(event)) return false;
    (event.followUpFor === undefined ? this.#edits : this.#held).push(event);
    return event.followUpFor !== undefined;
  }

  /** The follow-ups that no edit explains, such as a pending restart, and a recap that counts only these, for the hosts that need them. */
  settle(recap: RecapEvent): { readonly pending: readonly TaskEvent[]; readonly recap: RecapEvent } {
    const edited = new Set(this.#edits.map(keyOf));
    // The steps around a restart can belong to other roles than the restart.
    const explained = new Set(
      [...this.#edits, ...this.#held.filter(({ auxiliary }) => !auxiliary)].map(hostOf),
    );
    const pending = this.#held
      .filter((event) => (event.auxiliary ? !explained.has(hostOf(event)) : !edited.has(keyOf(event))))
      .map((event) => ({ ...event, host: hostOf(event) }));
    const hosts = { ...recap.hosts };
    const count = ({ host, status }: TaskEvent, amount: number) => {
      const [counts, key] = [hosts[host], status === 'unknown' ? 'unknown' : 'changed'] as const;
      if (counts) hosts[host] = { ...counts, [key]: counts[key] + amount };
    };
    for (const event of this.#held) count(event, -1);
    for (const event of pending) count(event, 1);
    return { pending, recap: { ...recap, hosts } };
  }
}
