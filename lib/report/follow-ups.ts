import type { RecapEvent, TaskEvent } from './state.ts';

const differs = ({ status }: TaskEvent): boolean => status === 'would change' || status === 'unknown';
const keyOf = ({ host, followUpFor = host, role }: TaskEvent): string => JSON.stringify([followUpFor, role]);

/** Separates the differences that `drift` finds from the restarts and reloads that they would cause. */
export class FollowUps {
  readonly #held: TaskEvent[] = [];
  readonly #edited = new Set<string>();

  /** Returns whether the event is held back until {@link settle}. */
  hold(event: TaskEvent): boolean {
    if (!differs(event)) return false;
    if (event.followUpFor === undefined) this.#edited.add(keyOf(event));
    else this.#held.push(event);
    return event.followUpFor !== undefined;
  }

  /** The follow-ups that no edit explains, such as a pending restart, and a recap that counts only these, for the hosts that need them. */
  settle(recap: RecapEvent): { readonly pending: readonly TaskEvent[]; readonly recap: RecapEvent } {
    const unexplained = this.#held.filter((event) => !this.#edited.has(keyOf(event)));
    const withMainTask = new Set(unexplained.filter(({ auxiliary }) => !auxiliary).map(keyOf));
    const pending = unexplained
      .filter((event) => !event.auxiliary || !withMainTask.has(keyOf(event)))
      .map((event) => ({ ...event, host: event.followUpFor ?? event.host }));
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
